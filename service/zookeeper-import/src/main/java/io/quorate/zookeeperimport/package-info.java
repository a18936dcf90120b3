/// Loads ZooKeeper's newest snapshot, replays its transaction logs ([Database]), and turns the
/// result into a backup of a keyspace ([DirectoryReader]). [DirectoryWriter] does the reverse.
/// Nothing here changes a file that ZooKeeper has written.
package io.quorate.zookeeperimport;
