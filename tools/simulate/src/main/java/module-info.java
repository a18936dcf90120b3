/// The commands that run simulations, and their reports.
@org.jspecify.annotations.NullMarked
module io.quorate.simulate {
  requires static transitive org.jspecify;
  requires transitive io.quorate.cli;
  requires io.quorate.console;
  requires io.quorate.serversimulator;
  requires io.quorate.simulator;

  exports io.quorate.simulate to
      io.quorate.app;

  opens io.quorate.simulate to
      info.picocli,
      tools.jackson.databind;
}
