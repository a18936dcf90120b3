/// etcd's key-value semantics as a pure, deterministic, single-writer state machine.
@org.jspecify.annotations.NullMarked
module io.quorate.kv {
  requires static transitive org.jspecify;
  requires transitive io.quorate.bytes;

  exports io.quorate.kv;
  exports io.quorate.kv.session;
  exports io.quorate.kv.tree;
  exports io.quorate.kv.watch;

  // For the module that keeps the change log in files.
  exports io.quorate.kv.mvcc to
      io.quorate.store;
}
