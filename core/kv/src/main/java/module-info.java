/// etcd's key-value semantics as a pure, deterministic, single-writer state machine.
@org.jspecify.annotations.NullMarked
module io.quorate.kv {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;
  requires transitive io.quorate.bytes;

  exports io.quorate.kv;

  // Internal packages, for our own modules only.
  exports io.quorate.kv.session to
      io.quorate.server,
      io.quorate.serversimulator,
      io.quorate.simulator;
  exports io.quorate.kv.tree to
      io.quorate.bench,
      io.quorate.cli,
      io.quorate.migrate,
      io.quorate.server,
      io.quorate.serversimulator,
      io.quorate.simulator,
      io.quorate.workloads,
      io.quorate.zookeeper,
      io.quorate.zookeeperimport;
  exports io.quorate.kv.watch to
      io.quorate.server;
  exports io.quorate.kv.mvcc to
      io.quorate.store;
  exports io.quorate.kv.format to
      io.quorate.backup,
      io.quorate.server,
      io.quorate.simulator,
      io.quorate.store,
      io.quorate.transaction;
  exports io.quorate.kv.plan to
      io.quorate.server,
      io.quorate.transaction;
  exports io.quorate.kv.state to
      io.quorate.app,
      io.quorate.migrate,
      io.quorate.server,
      io.quorate.simulator,
      io.quorate.store,
      io.quorate.transaction,
      io.quorate.zookeeper;
}
