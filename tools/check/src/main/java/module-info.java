/// The command that checks recorded histories.
@org.jspecify.annotations.NullMarked
module io.quorate.check {
  requires static transitive org.jspecify;
  requires transitive io.quorate.checker;
  requires transitive io.quorate.cli;
  requires io.quorate.console;
  requires io.quorate.histories;

  exports io.quorate.check to
      io.quorate.app;

  opens io.quorate.check to
      info.picocli;
}
