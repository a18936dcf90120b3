package io.quorate.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/// Collects the fields of a logger's lines, instead of writing them.
final class LogCapture extends AppenderBase<ILoggingEvent> {
  final List<String> lines = new CopyOnWriteArrayList<>();
  final List<String> threadNames = new CopyOnWriteArrayList<>();
  private final Logger logger;

  LogCapture(String loggerName) {
    logger = (Logger) LoggerFactory.getLogger(loggerName);
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
    logger.addAppender(this);
    start();
  }

  @Override
  protected void append(ILoggingEvent event) {
    threadNames.add(event.getThreadName());
    lines.add(
        event.getKeyValuePairs().stream()
            .map(field -> field.key + "=" + field.value)
            .collect(Collectors.joining(" ")));
  }

  void detach() {
    logger.detachAppender(this);
    logger.setLevel(null);
    logger.setAdditive(true);
  }
}
