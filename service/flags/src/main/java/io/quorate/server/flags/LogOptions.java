package io.quorate.server.flags;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Settings for the server's log.
///
/// @param outputs one or more destinations without duplicates
/// @param audit what the logger [#AUDIT] writes, whatever the level is
/// @param rotation applies to the files among the outputs, not to the audit log
public record LogOptions(
    Level level,
    Format format,
    List<LogOutput> outputs,
    Optional<AuditOptions> audit,
    Optional<LogRotation> rotation) {
  /// The name of the logger for the audit log.
  public static final String AUDIT = "audit";

  /// The levels of etcd. A message at [#PANIC] or [#FATAL] is followed by the end of the process.
  public enum Level {
    DEBUG,
    INFO,
    WARN,
    ERROR,
    PANIC,
    FATAL
  }

  public enum Format {
    JSON,
    CONSOLE
  }

  public LogOptions {
    outputs = List.copyOf(outputs);
  }

  /// Without an audit log and rotation.
  public LogOptions(Level level, Format format, List<LogOutput> outputs) {
    this(level, format, outputs, Optional.empty(), Optional.empty());
  }

  static LogOptions from(ServerFlags flags) {
    List<String> targets = flags.list(EtcdFlag.LOG_OUTPUTS);
    if (targets.isEmpty()) {
      throw new FlagException("--log-outputs is empty: use default, stderr, stdout or file names");
    }
    if (targets.size() > 1 && targets.contains("default")) {
      throw new FlagException(
          "--log-outputs: default cannot be combined with others; use stderr instead");
    }
    return new LogOptions(
        Level.valueOf(flags.text(EtcdFlag.LOG_LEVEL).toUpperCase(Locale.ROOT)),
        Format.valueOf(flags.text(EtcdFlag.LOG_FORMAT).toUpperCase(Locale.ROOT)),
        targets.stream().map(LogOptions::output).distinct().toList(),
        AuditOptions.from(flags),
        flags.bool(EtcdFlag.ENABLE_LOG_ROTATION)
            ? Optional.of(LogRotation.parse(flags.text(EtcdFlag.LOG_ROTATION_CONFIG_JSON)))
            : Optional.empty());
  }

  static LogOutput output(String target) {
    return switch (target) {
      // systemd writes the standard error of a service to its journal.
      case "default", "stderr", "systemd/journal" -> new LogOutput.StandardError();
      case "stdout" -> new LogOutput.StandardOutput();
      default -> new LogOutput.AppendTo(path(target, "--log-outputs"));
    };
  }

  static Path path(String text, String source) {
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw new FlagException(
          "invalid value %s for %s: use a valid path".formatted(FlagParser.quote(text), source));
    }
  }
}
