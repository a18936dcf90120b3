/// The command that checks recorded histories, and the formats of their files.
@org.jspecify.annotations.NullMarked
module io.quorate.check {
  requires static transitive org.jspecify;
  requires transitive io.quorate.checker;
  requires transitive io.quorate.cli;
  requires io.quorate.flags;

  exports io.quorate.check to
      io.quorate.app,
      io.quorate.verify;

  opens io.quorate.check to
      info.picocli;
}
