package io.quorate.testkit;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The command line of a server.
///
/// In a command, `{name}` stands for the value of etcd's flag `--name`, and so on, and
/// `{client-port}` and `{peer-port}` for the ports. A command without any of them gets all flags.
final class CommandTemplate {
  private static final String DASHES = "--";
  private static final Pattern PLACE = Pattern.compile("\\{([a-z-]+)}");

  private CommandTemplate() {}

  static List<String> fill(List<String> command, List<String> flags) {
    Map<String, String> values = values(flags);
    List<String> filled = command.stream().map(word -> fill(word, values)).toList();
    return filled.equals(command)
        ? Stream.concat(command.stream(), flags.stream()).toList()
        : filled;
  }

  /// Braces with another content belong to the command.
  private static String fill(String word, Map<String, String> values) {
    return PLACE
        .matcher(word)
        .replaceAll(
            place -> Matcher.quoteReplacement(values.getOrDefault(place.group(1), place.group())));
  }

  /// @param flags as `--name`, `value` or as `--name=value`; some have no value
  private static Map<String, String> values(List<String> flags) {
    Map<String, String> values = new HashMap<>(Map.of("initial-cluster-state", "new"));
    String flag = "";
    for (String word : flags) {
      if (word.startsWith(DASHES)) {
        String[] parts = word.substring(DASHES.length()).split("=", 2);
        flag = parts[0];
        values.put(flag, parts.length == 2 ? parts[1] : "");
      } else {
        values.put(flag, word);
      }
    }
    values.put("client-port", port(values, "listen-client-urls"));
    values.put("peer-port", port(values, "listen-peer-urls"));
    return values;
  }

  private static String port(Map<String, String> values, String flag) {
    return String.valueOf(URI.create(values.get(flag)).getPort());
  }
}
