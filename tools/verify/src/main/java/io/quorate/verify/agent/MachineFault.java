package io.quorate.verify.agent;

import java.util.Locale;

/// What the agent lets happen to a server's disk or clock.
public enum MachineFault {
  NONE,
  /// Syncs take long.
  SLOW_SYNCS,
  /// Syncs fail.
  FAILED_SYNCS,
  /// Syncs do nothing.
  LOST_SYNCS,
  /// Files cannot grow.
  FULL_DISK,
  /// The time of day is another one.
  WRONG_TIME,
  /// The process ends, and its files lose what was not synced.
  POWER_LOSS;

  /// The content of the file that tells the agent.
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static MachineFault of(String word) {
    return valueOf(word.strip().toUpperCase(Locale.ROOT));
  }
}
