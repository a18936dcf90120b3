package io.quorate.app;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.Layout;
import io.quorate.server.flags.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Appends to the audit file, and throws if that fails, so that the server can count what is lost.
/// Logback's own appender hides failures, and goes on dropping lines for a while after them.
final class AuditFileAppender extends AppenderBase<ILoggingEvent> {
  private final Path file;
  private final Layout<ILoggingEvent> layout;
  private OutputStream out;

  /// Whether a failed write may have left a part of a line.
  private boolean isInLine;

  AuditFileAppender(Path file, Layout<ILoggingEvent> layout) throws IOException {
    this.file = file;
    this.layout = layout;
    this.out = open(file);
  }

  private static OutputStream open(Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
    return Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /// After a failure, the open file stays in use.
  synchronized void reopen() throws IOException {
    OutputStream former = out;
    out = open(file);
    former.close();
  }

  /// The inherited method would catch the exception.
  @Override
  public synchronized void doAppend(ILoggingEvent event) {
    append(event);
  }

  @Override
  protected void append(ILoggingEvent event) {
    try {
      out.write(((isInLine ? "\n" : "") + layout.doLayout(event)).getBytes(StandardCharsets.UTF_8));
      isInLine = false;
    } catch (IOException e) {
      isInLine = true;
      throw new UncheckedIOException(Reason.of(file, e), e);
    }
  }

  @Override
  public synchronized void stop() {
    try {
      out.close();
    } catch (IOException e) {
      addError("cannot close " + file, e);
    }
  }
}
