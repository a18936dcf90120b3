/// Watches: passes the changes of keyspaces to clients.
///
/// The node's thread [publishes][io.quorate.server.keyspace.watch.ChangeFeed] what it has applied.
/// A [dispatcher][io.quorate.server.keyspace.watch.WatchDispatcher] of each keyspace delivers that
/// on worker threads, by the rules of [io.quorate.kv.watch.Watchers]. A `WatchCall` is the stream
/// of one client.
@org.jspecify.annotations.NullMarked
package io.quorate.server.keyspace.watch;
