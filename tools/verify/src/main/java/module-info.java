/// The command that tests real servers while processes, networks and disks fail.
@org.jspecify.annotations.NullMarked
module io.quorate.verify {
  requires static transitive org.jspecify;
  requires transitive io.quorate.cli;
  requires io.quorate.checker;
  requires io.quorate.testkit;
  requires io.quorate.workloads;
  requires io.quorate.zookeeper;
  requires java.instrument;

  exports io.quorate.verify to
      io.quorate.app;

  opens io.quorate.verify to
      info.picocli,
      tools.jackson.databind;
}
