/// The web console: its pages, and the server that they talk to.
@org.jspecify.annotations.NullMarked
module io.quorate.console {
  requires static transitive org.jspecify;
  requires transitive io.quorate.bytes;
  requires transitive io.quorate.cli;
  requires io.quorate.simulator;
  requires jdk.httpserver;
  requires org.slf4j;

  exports io.quorate.console to
      io.quorate.app,
      io.quorate.check,
      io.quorate.simulate;
}
