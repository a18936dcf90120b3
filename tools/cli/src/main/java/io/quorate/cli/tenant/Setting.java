package io.quorate.cli.tenant;

import io.quorate.cli.keyspace.SettingText;
import io.quorate.client.KeyspaceDetails;
import io.quorate.client.KeyspaceOptions;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The settings of a tenant's keyspace that can change. Values are texts in a normal form, so that
/// those of a file and of the cluster can be compared and printed.
enum Setting {
  QUOTA("quotaBytes"),
  REPLICAS("replicas"),
  RETENTION("retention"),
  REQUEST_RATE("requestsPerSecond"),
  BYTE_RATE("bytesPerSecond");

  private static final Pattern SIZE = Pattern.compile("([0-9]{1,6}) ?([KMGT])iB?");
  private static final String DEFAULT_QUOTA = "2Gi";

  private final String key;

  Setting(String key) {
    this.key = key;
  }

  String key() {
    return key;
  }

  /// @throws IllegalArgumentException if the text is invalid
  String normalize(String text) {
    return switch (this) {
      case QUOTA -> text.equals("-1") ? text : bytes(text.equals("0") ? DEFAULT_QUOTA : text);
      case REPLICAS -> SettingText.replicas(SettingText.parseReplicas(text));
      case RETENTION -> SettingText.normalRetention(text);
      case REQUEST_RATE -> number(text, "use a whole number, or 0 for no limit");
      case BYTE_RATE -> bytes(text);
    };
  }

  String valueIn(KeyspaceDetails details) {
    return switch (this) {
      case QUOTA -> Long.toString(details.keyspace().quotaBytes());
      case REPLICAS -> SettingText.replicas(details.replicas());
      case RETENTION -> SettingText.retention(details);
      case REQUEST_RATE -> Long.toString(details.requestsPerSecond());
      case BYTE_RATE -> Long.toString(details.bytesPerSecond());
    };
  }

  static KeyspaceOptions options(Map<Setting, String> settings) {
    KeyspaceOptions options = KeyspaceOptions.NONE;
    for (Map.Entry<Setting, String> each : settings.entrySet()) {
      String value = each.getValue();
      options =
          switch (each.getKey()) {
            case QUOTA -> options.withQuotaBytes(Long.parseLong(value));
            case REPLICAS -> options.withReplicas(SettingText.parseReplicas(value));
            case RETENTION -> SettingText.withRetention(options, value);
            case REQUEST_RATE -> options.withRequestsPerSecond(Long.parseLong(value));
            case BYTE_RATE -> options.withBytesPerSecond(Long.parseLong(value));
          };
    }
    return options;
  }

  private static String bytes(String text) {
    Matcher size = SIZE.matcher(text);
    return size.matches()
        ? Long.toString(Long.parseLong(size.group(1)) << (10 * (1 + "KMGT".indexOf(size.group(2)))))
        : number(text, "use a whole number of bytes, or of Ki, Mi, Gi or Ti, such as 500Mi");
  }

  /// In YAML, a leading zero may mean an octal number.
  private static String number(String text, String advice) {
    if (!text.matches("0|[1-9][0-9]{0,17}")) {
      throw new IllegalArgumentException(advice);
    }
    return text;
  }
}
