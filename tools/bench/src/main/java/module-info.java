/// The commands that measure servers, and compare them with etcd and ZooKeeper.
@org.jspecify.annotations.NullMarked
module io.quorate.bench {
  requires static transitive org.jspecify;
  requires transitive io.quorate.cli;
  requires io.quorate.testkit;
  requires io.quorate.zookeeper;

  exports io.quorate.bench to
      io.quorate.app;
  exports io.quorate.bench.load to
      io.quorate.app;

  opens io.quorate.bench to
      info.picocli,
      tools.jackson.databind;
  opens io.quorate.bench.load to
      info.picocli,
      tools.jackson.databind;
  opens io.quorate.bench.compare to
      info.picocli,
      tools.jackson.databind;
  opens io.quorate.bench.experiment to
      info.picocli,
      tools.jackson.databind;
  opens io.quorate.bench.histories to
      info.picocli,
      tools.jackson.databind;
}
