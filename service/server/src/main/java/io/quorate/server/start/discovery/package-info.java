/// Finds the first members of a new cluster by DNS or by keys in another cluster, as etcd does.
/// [FirstMembers] is the entry. The result has the form of `--initial-cluster`, so the rest of the
/// server does not know about discovery.
///
/// [ClientServices] finds the members of a running cluster for a gateway.
package io.quorate.server.start.discovery;
