package io.quorate.cli;

import java.util.LinkedHashMap;
import java.util.Map;

/// What a user can do about a common failure of a request.
public final class Advice {
  /// By the words of the failure.
  private static final Map<String, String> KNOWN = new LinkedHashMap<>();

  static {
    KNOWN.put("user name is empty", "see --user");
    KNOWN.put(
        "Connection refused",
        "no server listens there: start 'quorate server', or name another one with --endpoints");
    String port = "is this the port for clients, and do they need https:// there?";
    KNOWN.put("Connection reset by peer", port);
    KNOWN.put("Network closed for unknown reason", port);
    KNOWN.put("not signed by a trusted authority", "name its authority with --cacert");
    KNOWN.put("does not speak TLS", "use http:// in --endpoints");
  }

  private Advice() {}

  /// The reason of a failure, with advice if there is any.
  public static String addTo(String why) {
    return KNOWN.entrySet().stream()
        .filter(known -> why.contains(known.getKey()))
        .findFirst()
        .map(known -> "%s (%s)".formatted(why, known.getValue()))
        .orElse(why);
  }
}
