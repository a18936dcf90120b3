/// The port for ZooKeeper's clients.
///
/// A [io.quorate.zookeeper.ZooKeeperPort] accepts connections. The
/// [io.quorate.zookeeper.wire.FrameDecoder] splits what arrives into frames, and the
/// [io.quorate.zookeeper.wire.Handshake] attaches the connection to a session. From then on a
/// [io.quorate.zookeeper.session.ClientConnection] executes the requests in order.
/// [io.quorate.zookeeper.session.TreeClients] knows all connections, on the node's thread: it sends
/// the events of their watches and renews their sessions.
///
/// The nodes are keys of the keyspace `zookeeper`. Their rules are in [io.quorate.kv.tree].
package io.quorate.zookeeper;
