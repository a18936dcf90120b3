/// A small client of etcd's v3 API ([io.quorate.client.EtcdClient]) and a load generator for any
/// etcd cluster ([io.quorate.client.LoadGenerator]).
///
/// A write ends with one of three [outcomes][io.quorate.client.Outcome]: done, failed, or unknown.
/// It is `Failed` only if it has had no effect and never will. If an `Unknown` write is repeated,
/// it may be executed twice, unless it belongs to a [io.quorate.client.Session].
///
/// [Watches][io.quorate.client.Watch], [leases][io.quorate.client.Lease] and
/// [locks][io.quorate.client.Lock] outlive lost connections.
///
/// [io.quorate.client.EtcdClient] works with Quorate and etcd. Sessions, keyspaces and
/// [transactions over keyspaces][io.quorate.client.Transactions] need Quorate.
package io.quorate.client;
