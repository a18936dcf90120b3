/// Trees of nodes as ZooKeeper defines them, kept as keys of a [io.quorate.kv.state.KvStore].
@org.jspecify.annotations.NullMarked
package io.quorate.kv.tree;
