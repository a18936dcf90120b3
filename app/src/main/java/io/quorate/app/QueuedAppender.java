package io.quorate.app;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.quorate.server.base.process.LogQueue;
import java.time.Instant;
import java.util.Map;
import org.slf4j.event.KeyValuePair;

/// Formats a line on the thread that logs, and passes it to another appender through a [LogQueue].
/// Logback's own queue does not count what it drops, and keeps events with arguments of any size.
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private final Layout<ILoggingEvent> layout;
  private final LogQueue queue;

  /// @param target has the layout [Verbatim]
  QueuedAppender(Layout<ILoggingEvent> layout, Appender<ILoggingEvent> target) {
    this.layout = layout;
    this.queue = LogQueue.start(new Output(layout, target));
  }

  @Override
  protected void append(ILoggingEvent event) {
    queue.add(layout.doLayout(event));
  }

  void reopen() {
    queue.reopen();
  }

  @Override
  public void stop() {
    super.stop();
    queue.close();
  }

  /// The layout for events whose message is a formatted line.
  static final class Verbatim extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
      return event.getMessage();
    }
  }

  private record Output(Layout<ILoggingEvent> layout, Appender<ILoggingEvent> target)
      implements LogQueue.Output {
    @Override
    public void write(String line) {
      target.doAppend(event(line));
    }

    @Override
    public void reportDropped(long lines) {
      LoggingEvent report = event("dropped log lines, because this output was too slow");
      report.addKeyValuePair(new KeyValuePair("dropped", lines));
      write(layout.doLayout(report));
    }

    @Override
    public void reopen() {
      LogbackSetup.reopen(target);
    }

    @Override
    public void close() {
      target.stop();
    }

    private static LoggingEvent event(String message) {
      LoggingEvent event = new LoggingEvent();
      event.setLevel(Level.WARN);
      event.setLoggerName(LogQueue.class.getName());
      event.setInstant(Instant.now());
      event.setMDCPropertyMap(Map.of());
      event.setMessage(message);
      return event;
    }
  }
}
