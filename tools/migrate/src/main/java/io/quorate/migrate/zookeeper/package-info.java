/// Copies the nodes of a running ZooKeeper to another one, by the protocol of its clients, so each
/// side can be ZooKeeper or Quorate.
///
/// The entry type is [io.quorate.migrate.zookeeper.TreeMigration]. A
/// [io.quorate.migrate.zookeeper.NodeCopy] reads nodes on both sides and writes the differences. So
/// a copy can begin anywhere, and any step can be repeated.
@org.jspecify.annotations.NullMarked
package io.quorate.migrate.zookeeper;
