/// The commands that measure servers, and compare them with etcd and ZooKeeper.
@org.jspecify.annotations.NullMarked
module io.quorate.bench {
  requires static transitive org.jspecify;
  requires transitive io.quorate.cli;
  requires io.quorate.zookeeper;

  exports io.quorate.bench to
      io.quorate.app;

  opens io.quorate.bench to
      info.picocli,
      tools.jackson.databind;
}
