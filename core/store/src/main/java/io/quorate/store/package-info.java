/// The key-value store of a keyspace, with its values in files of the node.
///
/// `io.quorate.kv` decides what a command does, and has the keys in memory. This package has its
/// [log of changes][io.quorate.store.StoredChangeLog]: pages of a few kilobytes, the newest in
/// memory, the others in files that are written in the background. Snapshots name these files.
/// Start at [io.quorate.store.KvStateMachine].
///
/// The node's thread never waits for a disk here. Invariants:
///
/// - A page leaves memory only when it is durable in a file.
/// - A snapshot names only what is durable.
/// - A file is released only when everything in it that the keys still need is durable in another.
package io.quorate.store;
