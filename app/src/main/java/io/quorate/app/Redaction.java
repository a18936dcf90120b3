package io.quorate.app;

import io.quorate.server.flags.EtcdFlag;
import java.util.List;
import java.util.regex.Pattern;

/// Removes secrets from text that leaves the machine.
final class Redaction {
  static final String REMOVED = "(removed)";

  private static final String WORD = "(?:\"[^\"]*\"|'[^']*'|[^\\s\"',;&}]+)";

  /// Each keeps its first group and removes the rest.
  private static final List<Pattern> SECRETS =
      List.of(
          // The keys of slow requests and audit lines, in both log formats.
          Pattern.compile("(\"(?:key|range[-_]end|znode)\":\")(?:[^\"\\\\\\n]|\\\\.)*+"),
          Pattern.compile("( (?:key|range[-_]end|znode)=)(?:\"(?:[^\"\\\\\\n]|\\\\.)*+\"|\\S+)"),
          // A key may contain any text, so the last end counts.
          Pattern.compile(
              "(values of the keys ).*(?=; write them again|, and commands that need them wait)"),
          Pattern.compile("(://)[^/@\\s\"]+(?=@)"),
          Pattern.compile("(?i)((?:authorization|bearer)[\"']?\\s*[:= ]\\s*).*"),
          Pattern.compile(
              "(?i)((?:password|passwd|secret|token|digest)(?:[\"']?\\s*[=:]\\s*)|--[\\w-]*(?:password|token) )"
                  + WORD));

  private Redaction() {}

  static String of(String text) {
    String result = text;
    for (Pattern secret : SECRETS) {
      result = secret.matcher(result).replaceAll("$1" + REMOVED);
    }
    return result;
  }

  /// The value of a flag.
  static String of(EtcdFlag flag, String value) {
    return flag.isSecret() ? REMOVED : of(value);
  }
}
