/// The key-value store of a keyspace, with its values in files of the node.
@org.jspecify.annotations.NullMarked
module io.quorate.store {
  requires static transitive org.jspecify;
  requires transitive io.quorate.kv;
  requires transitive io.quorate.runtime;
  requires org.slf4j;

  exports io.quorate.store to
      io.quorate.server,
      io.quorate.serversimulator,
      io.quorate.simulator,
      io.quorate.transaction,
      io.quorate.zookeeper;
}
