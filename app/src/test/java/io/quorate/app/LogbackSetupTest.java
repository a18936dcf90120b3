package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import io.quorate.server.flags.AuditOptions;
import io.quorate.server.flags.AuditOptions.Topic;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.LogOptions;
import io.quorate.server.flags.LogOutput;
import io.quorate.server.flags.ServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// What a line is about stands in fields of its own. There is one log for all tests, so no other
/// one may run meanwhile.
@Isolated
class LogbackSetupTest {
  /// One of each kind of character that is escaped, in a text that looks like a line of its own.
  private static final String HOSTILE =
      "a\nb\r\tc\u0000\u001b[2J\u007f\u009b1m\u061c\u202e\u2028\u2029\ud800z";

  @TempDir private Path folder;

  @AfterEach
  void restore() throws JoranException {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    new ContextInitializer(context).autoConfig();
  }

  private String logged(LogOptions.Format format) throws IOException {
    return logged(
        format,
        log ->
            log.atInfo()
                .addKeyValue("group", 2)
                .addKeyValue("leader", "\"a1\"")
                .log("leader elected"));
  }

  private String logged(LogOptions.Format format, Consumer<Logger> what) throws IOException {
    Path file = folder.resolve("log");
    LogbackSetup.configure(
        new LogOptions(LogOptions.Level.INFO, format, List.of(new LogOutput.AppendTo(file))));
    what.accept(LoggerFactory.getLogger(LogbackSetupTest.class));
    return Files.readString(file).strip();
  }

  @Test
  void a_json_line_has_key_value_pairs_as_fields() throws IOException {
    assertThat(logged(LogOptions.Format.JSON))
        .endsWith("\"msg\":\"leader elected\",\"group\":2,\"leader\":\"\\\"a1\\\"\"}");
  }

  @Test
  void a_text_line_ends_with_its_key_value_pairs() throws IOException {
    assertThat(logged(LogOptions.Format.CONSOLE))
        .endsWith("leader elected group=2 leader=\"\\\"a1\\\"\"");
  }

  @Test
  void a_name_cannot_forge_a_field_of_a_text_line() throws IOException {
    String line =
        logged(
            LogOptions.Format.CONSOLE,
            log ->
                log.atWarn()
                    .addKeyValue("user", "ann result=success")
                    .addKeyValue("result", "failure")
                    .log("audit"));

    assertThat(line).endsWith("audit user=\"ann result=success\" result=failure");
  }

  /// Such as a container that reaches only itself.
  @Test
  void a_machine_without_a_network_gets_no_warnings_from_netty() throws IOException {
    LogbackSetup.configure(
        new LogOptions(LogOptions.Level.INFO, LogOptions.Format.CONSOLE, List.of()));
    assertThat(LoggerFactory.getLogger("io.netty.util.internal.MacAddressUtil").isWarnEnabled())
        .isFalse();
    assertThat(LoggerFactory.getLogger("io.netty.channel").isWarnEnabled()).isTrue();
  }

  private static Logger auditTo(Path file) {
    AuditOptions audit =
        new AuditOptions(new LogOutput.AppendTo(file), Set.of(Topic.ADMINISTRATION));
    LogbackSetup.configure(
        new LogOptions(
            LogOptions.Level.ERROR,
            LogOptions.Format.JSON,
            List.of(),
            Optional.of(audit),
            Optional.empty()));
    return LoggerFactory.getLogger(LogOptions.AUDIT);
  }

  @Test
  void the_audit_file_is_opened_again_after_a_rotation() throws IOException {
    Path file = folder.resolve("new/audit.log");
    Logger audit = auditTo(file);
    audit.atInfo().addKeyValue("user", HOSTILE).log("first");
    Path rotated = Files.move(file, folder.resolve("rotated"));
    LogbackSetup.reopenFiles();
    audit.info("second");

    assertThat(Files.readAllLines(rotated)).singleElement().asString().contains("first");
    assertThat(Files.readAllLines(file)).singleElement().asString().contains("second");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void the_server_learns_that_the_audit_file_is_full() {
    Logger audit = auditTo(Path.of("/dev/full"));
    assertThatThrownBy(() -> audit.atInfo().log("audit"))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("/dev/full");
  }

  @Test
  void a_file_that_cannot_be_written_is_reported_with_the_reason() {
    LogOptions options =
        new LogOptions(
            LogOptions.Level.INFO,
            LogOptions.Format.JSON,
            List.of(new LogOutput.AppendTo(folder))); // not a file
    assertThatThrownBy(() -> LogbackSetup.configure(options))
        .isInstanceOf(FlagException.class)
        .hasMessage("cannot use --log-outputs: " + folder + ": Is a directory");
  }

  @Test
  void a_log_file_that_cannot_be_opened_again_stays_in_use() throws IOException {
    Path file = folder.resolve("log");
    Path renamed = folder.resolve("log.1");
    logged(LogOptions.Format.CONSOLE);
    Files.move(file, renamed);
    Files.createDirectory(file);

    LogbackSetup.reopenFiles();
    LoggerFactory.getLogger(LogbackSetupTest.class).info("next");

    assertThat(renamed)
        .content()
        .contains("cannot open the log file again: " + file + " (Is a directory)", "next");
  }

  @ParameterizedTest
  @CsvSource({"0,0,3", "0,2,2", "30,0,1"})
  void a_full_file_is_rotated_and_old_ones_are_deleted(int days, int backups, int kept)
      throws Exception {
    Path file = Files.write(folder.resolve("n1.log"), new byte[1 << 20]);
    Path foreign = Files.createFile(folder.resolve("n1-notes.log"));
    Files.createFile(folder.resolve("n1-2001-01-01T00-00-00.000.log.gz"));
    Files.createFile(folder.resolve("n1-2002-01-01T00-00-00.000.log"));
    String json =
        "{\"maxsize\":1,\"maxage\":%d,\"maxbackups\":%d,\"compress\":true}"
            .formatted(days, backups);
    LogbackSetup.configure(
        ServerOptions.parse(
                List.of(
                    "--log-outputs=" + file,
                    "--enable-log-rotation",
                    "--log-rotation-config-json=" + json))
            .log());

    LoggerFactory.getLogger(LogbackSetupTest.class).info("first");
    LoggerFactory.getLogger(LogbackSetupTest.class).info("second");
    restore(); // waits for the compression

    assertThat(file).content().startsWith("{").contains("first", "second");
    assertThat(foreign).exists();
    try (Stream<Path> all = Files.list(folder)) {
      List<Path> rotated =
          all.filter(each -> !each.equals(file) && !each.equals(foreign)).sorted().toList();
      assertThat(rotated).hasSize(kept).allMatch(each -> each.toString().endsWith(".log.gz"));
      try (var newest = new GZIPInputStream(Files.newInputStream(rotated.getLast()))) {
        assertThat(newest.readAllBytes().length).isEqualTo(1 << 20);
      }
    }
  }

  @Test
  void messages_of_the_jdk_logger_are_logged() throws IOException {
    Path file = folder.resolve("log");
    LogbackSetup.configure(
        new LogOptions(
            LogOptions.Level.INFO, LogOptions.Format.JSON, List.of(new LogOutput.AppendTo(file))));

    java.util.logging.Logger.getLogger("io.grpc.internal.SerializingExecutor")
        .log(Level.SEVERE, "Exception while executing runnable", new IllegalStateException("x"));

    assertThat(Files.readAllLines(file))
        .singleElement()
        .asString()
        .startsWith("{\"level\":\"error\"")
        .contains("Exception while executing runnable", "\"stacktrace\"")
        .endsWith("}");
  }

  private static void hostile(Logger log) {
    log.atError()
        .addKeyValue(HOSTILE, HOSTILE)
        .setCause(new IllegalStateException(HOSTILE))
        .log("{}", HOSTILE);
  }

  @Test
  void a_text_line_escapes_control_characters() throws IOException {
    String text = logged(LogOptions.Format.CONSOLE, LogbackSetupTest::hostile);
    assertThat(text).matches("[\\p{Print}\t\n]*");
    assertThat(text.lines())
        .filteredOn(line -> !line.startsWith("\tat "))
        .hasSize(2)
        .last(STRING)
        .startsWith("java.lang.IllegalStateException: a\\nb");
  }

  @Test
  void a_json_line_preserves_control_characters_as_escapes() throws IOException {
    String text = logged(LogOptions.Format.JSON, LogbackSetupTest::hostile);
    assertThat(text).matches("\\p{Print}*");
    JsonNode line = JsonMapper.builder().build().readTree(text);
    assertThat(line.get("msg").stringValue()).isEqualTo(HOSTILE);
    assertThat(line.get(HOSTILE.replace('\ud800', '?')).stringValue()).isEqualTo(HOSTILE);
    assertThat(line.get("stacktrace").stringValue()).contains(HOSTILE);
  }
}
