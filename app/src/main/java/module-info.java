/// The command `quorate`: its list of commands, the server process, and logging.
@org.jspecify.annotations.NullMarked
module io.quorate.app {
  requires static transitive org.jspecify;
  requires transitive io.quorate.cli;
  requires io.quorate.archive;
  requires io.quorate.bench;
  requires io.quorate.check;
  requires io.quorate.console;
  requires io.quorate.migrate;
  requires io.quorate.server;
  requires io.quorate.simulate;
  requires io.quorate.testkit;
  requires io.quorate.verify;
  requires ch.qos.logback.classic;
  requires ch.qos.logback.core;
  requires com.fasterxml.jackson.annotation;
  requires java.logging;
  requires jul.to.slf4j;
  requires org.slf4j;

  opens io.quorate.app to
      info.picocli,
      tools.jackson.databind;
  opens io.quorate.app.archive to
      info.picocli,
      tools.jackson.databind;
  opens io.quorate.app.backup to
      info.picocli,
      tools.jackson.databind;
  opens io.quorate.app.console to
      info.picocli,
      tools.jackson.databind;
}
