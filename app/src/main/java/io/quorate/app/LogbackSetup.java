package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.FilterReply;
import io.quorate.bytes.JsonText;
import io.quorate.cli.LineWriter;
import io.quorate.server.base.process.LogQueue;
import io.quorate.server.flags.AuditOptions;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.LogOptions;
import io.quorate.server.flags.LogOutput;
import io.quorate.server.flags.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.slf4j.event.KeyValuePair;

/// Configures logback in code, because parsing XML would slow down the start of a server.
final class LogbackSetup {
  /// A reference keeps the logger and its level from being garbage collected.
  private static final java.util.logging.Logger GRPC =
      java.util.logging.Logger.getLogger("io.grpc");

  private LogbackSetup() {}

  /// For a command: a line is written at once, in order with what the command prints.
  static void configure(LogOptions options) {
    install(options, output -> logAppender(output, options, layout(options.format())));
  }

  /// For a service: no thread that logs waits for an output. The audit log has a queue of its own.
  /// A shutdown hook that logs must call [LogQueue#flushAll] itself, as must code that halts.
  static void configureQueued(LogOptions options) {
    install(options, output -> queued(output, options));
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(LogQueue::flushAll));
  }

  private static void install(
      LogOptions options, Function<LogOutput, Appender<ILoggingEvent>> appenders) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(level(options.level()));
    options.outputs().forEach(output -> root.addAppender(appenders.apply(output)));
    options
        .audit()
        .ifPresent(given -> {
          Logger audit = context.getLogger(LogOptions.AUDIT);
          audit.setAdditive(false);
          audit.setLevel(Level.INFO);
          audit.addAppender(auditAppender(given, options.format()));
        });
    // gRPC logs each broken connection, by the JDK's logging.
    GRPC.setLevel(java.util.logging.Level.SEVERE);
    if (!SLF4JBridgeHandler.isInstalled()) {
      SLF4JBridgeHandler.removeHandlersForRootLogger();
      SLF4JBridgeHandler.install();
    }
    context.getLogger("io.netty").setLevel(Level.WARN);
    context.getLogger("io.grpc").setLevel(Level.WARN);
    // An import reports damaged files itself.
    context.getLogger("org.apache.zookeeper").setLevel(Level.OFF);
    // Without a network Netty takes random bytes in place of a hardware address, which is as good.
    context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
  }

  /// Goes on in new files if the current ones were renamed or deleted. No line is lost: a file that
  /// cannot be opened again stays in use.
  static void reopenFiles() {
    org.slf4j.Logger log = LoggerFactory.getLogger(LogbackSetup.class);
    Logger root =
        ((LoggerContext) LoggerFactory.getILoggerFactory())
            .getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    Stream.of(root, root.getLoggerContext().getLogger(LogOptions.AUDIT))
        .forEach(logger -> logger.iteratorForAppenders().forEachRemaining(LogbackSetup::reopen));
    log.info("received SIGHUP; opened the log files again");
  }

  static void reopen(Appender<ILoggingEvent> appender) {
    try {
      switch (appender) {
        case QueuedAppender queued -> queued.reopen();
        case FileAppender<?> file -> file.openFile(file.getFile());
        case AuditFileAppender audit -> audit.reopen();
        default -> {} // the console
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(LogbackSetup.class)
          .error("cannot open the log file again: {}", Reason.text(e));
    }
  }

  /// Why the log cannot be written. Logback does not tell.
  private static String problem(LogOutput output) {
    if (output instanceof LogOutput.AppendTo(var file)) {
      try (OutputStream _ =
          Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        return file + " could not be opened";
      } catch (IOException e) {
        return Reason.text(e);
      }
    }
    return "the console could not be opened";
  }

  /// Calls the listener with each logged exception, before it is written, regardless of the level.
  static void onException(Consumer<Throwable> listener) {
    ((LoggerContext) LoggerFactory.getILoggerFactory())
        .addTurboFilter(
            new TurboFilter() {
              @Override
              public FilterReply decide(
                  @Nullable Marker marker,
                  Logger logger,
                  Level level,
                  @Nullable String format,
                  @Nullable Object @Nullable [] parameters,
                  @Nullable Throwable thrown) {
                Object last =
                    parameters == null || parameters.length == 0
                        ? thrown
                        : parameters[parameters.length - 1];
                if (thrown != null) {
                  listener.accept(thrown);
                } else if (last instanceof Throwable exception) {
                  listener.accept(exception);
                }
                return FilterReply.NEUTRAL;
              }
            });
  }

  private static Appender<ILoggingEvent> queued(LogOutput output, LogOptions options) {
    Appender<ILoggingEvent> target = logAppender(output, options, new QueuedAppender.Verbatim());
    QueuedAppender queued = new QueuedAppender(layout(options.format()), target);
    queued.setContext(target.getContext());
    queued.start();
    return queued;
  }

  private static Appender<ILoggingEvent> logAppender(
      LogOutput output, LogOptions options, LayoutBase<ILoggingEvent> layout) {
    Function<Path, FileAppender<ILoggingEvent>> files =
        file ->
            options
                .rotation()
                .<FileAppender<ILoggingEvent>>map(rotation -> new RotatingAppender(file, rotation))
                .orElseGet(FileAppender::new);
    return started(output, files, layout, "--log-outputs");
  }

  private static OutputStreamAppender<ILoggingEvent> started(
      LogOutput output,
      Function<Path, FileAppender<ILoggingEvent>> files,
      LayoutBase<ILoggingEvent> layout,
      String flag) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    layout.setContext(context);
    layout.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setLayout(layout);
    encoder.start();
    OutputStreamAppender<ILoggingEvent> appender = appender(output, files);
    appender.setContext(context);
    appender.setEncoder(encoder);
    appender.start();
    if (!appender.isStarted()) {
      throw new FlagException("cannot use %s: %s".formatted(flag, problem(output)));
    }
    return appender;
  }

  private static Appender<ILoggingEvent> auditAppender(
      AuditOptions audit, LogOptions.Format format) {
    try {
      return audit.output() instanceof LogOutput.AppendTo(var file)
          ? new AuditFileAppender(file, layout(format))
          : started(audit.output(), _ -> new FileAppender<>(), layout(format), audit.flag());
    } catch (IOException e) {
      throw new FlagException("cannot use %s: %s".formatted(audit.flag(), Reason.text(e)));
    }
  }

  private static LayoutBase<ILoggingEvent> layout(LogOptions.Format format) {
    return format == LogOptions.Format.JSON ? new Json() : new Console();
  }

  private static Level level(LogOptions.Level level) {
    return switch (level) {
      case DEBUG -> Level.DEBUG;
      case INFO -> Level.INFO;
      case WARN -> Level.WARN;
      case ERROR, PANIC, FATAL -> Level.ERROR;
    };
  }

  /// Stopping an appender closes its stream, but never that of the console: the log may be
  /// configured again, and commands print there, too.
  private static OutputStreamAppender<ILoggingEvent> appender(
      LogOutput output, Function<Path, FileAppender<ILoggingEvent>> files) {
    return switch (output) {
      case LogOutput.StandardError _ -> console(ConsoleTarget.SystemErr);
      case LogOutput.StandardOutput _ -> console(ConsoleTarget.SystemOut);
      case LogOutput.AppendTo(var file) -> {
        FileAppender<ILoggingEvent> appender = files.apply(file);
        appender.setFile(file.toString());
        yield appender;
      }
    };
  }

  private static OutputStreamAppender<ILoggingEvent> console(ConsoleTarget target) {
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setTarget(target.getName());
    return appender;
  }

  /// One JSON object per line, with the field names of etcd's log.
  private static final class Json extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
      JsonText line =
          JsonText.object()
              .with("level", event.getLevel().toString().toLowerCase(Locale.ROOT))
              .with("ts", event.getInstant())
              .with("logger", simpleName(event))
              .with("msg", event.getFormattedMessage());
      for (KeyValuePair field : fields(event)) {
        // Strict parsers refuse the whole line if a name has half a surrogate pair.
        String name = new String(field.key.getBytes(UTF_8), UTF_8);
        line.with(name, field.value instanceof Number ? field.value : String.valueOf(field.value));
      }
      if (event.getThrowableProxy() != null) {
        line.with("stacktrace", ThrowableProxyUtil.asString(event.getThrowableProxy()));
      }
      return line + "\n";
    }
  }

  private static final class Console extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
      String fields =
          fields(event).stream()
              .map(field -> " %s=%s".formatted(field.key, quoteIfNeeded(field.value)))
              .collect(Collectors.joining());
      StringWriter text = new StringWriter();
      LineWriter lines = new LineWriter(text);
      lines.printf(
          "%s\t%s\t%s\t%s%s%n",
          event.getInstant(),
          event.getLevel().toString().toLowerCase(Locale.ROOT),
          simpleName(event),
          event.getFormattedMessage(),
          fields);
      if (event.getThrowableProxy() instanceof ThrowableProxy thrown) {
        thrown.getThrowable().printStackTrace(lines);
      }
      return text.toString();
    }
  }

  /// Without quotes, a name such as `ann result=success` would forge a field.
  private static Object quoteIfNeeded(Object value) {
    return value instanceof String text
            && text.chars().anyMatch(each -> each == '"' || Character.isSpaceChar(each))
        ? JsonText.quote(text)
        : value;
  }

  private static List<KeyValuePair> fields(ILoggingEvent event) {
    return event.getKeyValuePairs() == null ? List.of() : event.getKeyValuePairs();
  }

  private static String simpleName(ILoggingEvent event) {
    String name = event.getLoggerName();
    return name.substring(name.lastIndexOf('.') + 1);
  }
}
