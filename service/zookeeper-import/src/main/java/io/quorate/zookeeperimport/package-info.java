/// Loads ZooKeeper's newest snapshot, replays its transaction logs ([Database]), and turns the
/// result into a backup of a keyspace ([DirectoryReader]). Nothing here writes to ZooKeeper's
/// directories.
package io.quorate.zookeeperimport;
