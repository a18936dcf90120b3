package io.quorate.cli.keyspace;

import io.quorate.cli.DurationText;
import io.quorate.client.KeyspaceDetails;
import io.quorate.client.KeyspaceOptions;
import java.time.Duration;
import java.util.Locale;

/// Numbers of replicas and retentions, in the form that options take and reports show.
public final class SettingText {
  /// The retention of a keyspace that follows the flags of the servers.
  static final String SERVER = "server";

  private static final String OFF = "off";
  private static final String ALL = "all";
  private static final String REVISIONS = "rev";

  private SettingText() {}

  public static String replicas(int count) {
    return count == 0 ? ALL : Integer.toString(count);
  }

  /// @throws IllegalArgumentException if the text is invalid
  public static int parseReplicas(String text) {
    if (text.equals(ALL)) {
      return 0;
    } else if (text.matches("[1-9][0-9]{0,8}")) {
      return Integer.parseInt(text);
    }
    throw new IllegalArgumentException("use a positive number, or 'all'");
  }

  public static String retention(KeyspaceDetails keyspace) {
    if (keyspace.retainedRevisions().isPresent()) {
      long count = keyspace.retainedRevisions().getAsLong();
      return count == 0 ? OFF : count + REVISIONS;
    }
    return keyspace.retention().map(SettingText::duration).orElse(SERVER);
  }

  /// A number needs a unit, because etcd's flag reads a bare one as hours or as revisions.
  ///
  /// @throws IllegalArgumentException if the text is invalid
  public static KeyspaceOptions withRetention(KeyspaceOptions options, String text) {
    if (text.equals(SERVER)) {
      return options.withServerRetention();
    } else if (text.equals(OFF)) {
      return options.withRetainedRevisions(0);
    } else if (text.matches("[0-9]{1,18}" + REVISIONS)) {
      return options.withRetainedRevisions(Long.parseLong(text.replace(REVISIONS, "")));
    }
    try {
      return options.withRetention(DurationText.parse(text));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "use a period such as 1h, revisions such as 1000rev, 'off' or 'server'", e);
    }
  }

  /// The text that [#retention] returns for a keyspace with this retention.
  ///
  /// @throws IllegalArgumentException if the text is invalid
  public static String normalRetention(String text) {
    var _ = withRetention(KeyspaceOptions.NONE, text);
    if (text.equals(SERVER) || text.equals(OFF)) {
      return text;
    } else if (text.endsWith(REVISIONS)) {
      long count = Long.parseLong(text.replace(REVISIONS, ""));
      return count == 0 ? OFF : count + REVISIONS;
    }
    Duration period = DurationText.parse(text);
    return period.isZero() ? OFF : duration(period);
  }

  /// Such as `1h30m`.
  static String duration(Duration duration) {
    return duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }
}
