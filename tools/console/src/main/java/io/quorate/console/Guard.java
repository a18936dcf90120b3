package io.quorate.console;

import com.sun.net.httpserver.Headers;
import io.quorate.cli.route.Route;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Decides which requests the server answers.
///
/// Any page that a browser shows can send requests to this machine, also under a name of its own
/// that resolves to 127.0.0.1, and so can other users of the machine. So the server checks the host
/// name and the origin, and data need a key that only the user of the console knows.
final class Guard {
  static final String KEY_HEADER = "Quorate-Key";

  private static final int KEY_BYTES = 16;

  /// With any port, because an SSH tunnel may begin at another one.
  private static final Pattern OWN_HOST =
      Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d{1,5})?", Pattern.CASE_INSENSITIVE);

  private final String key = randomText();

  Guard() {}

  /// A text that nobody can guess.
  static String randomText() {
    byte[] random = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  String key() {
    return key;
  }

  /// Why a request is not answered, whatever it asks for; empty if it may be.
  Optional<String> refusal(Headers request) {
    List<String> hosts = request.getOrDefault("Host", List.of());
    if (hosts.size() != 1 || !OWN_HOST.matcher(hosts.getFirst()).matches()) {
      return Optional.of("the console answers only at 127.0.0.1 and localhost");
    }
    List<String> origins = request.getOrDefault("Origin", List.of());
    boolean isOwn = origins.stream().allMatch(("http://" + hosts.getFirst())::equalsIgnoreCase);
    return isOwn ? Optional.empty() : Optional.of("the request comes from another page");
  }

  /// Whether the sender may see data.
  boolean hasKey(Headers request) {
    String given = Optional.ofNullable(request.getFirst(KEY_HEADER)).orElse("");
    return MessageDigest.isEqual(
        given.getBytes(StandardCharsets.UTF_8), key.getBytes(StandardCharsets.UTF_8));
  }

  /// Whether the body is what the route expects. Forms of other pages can send only a few types.
  static boolean hasType(Headers request, Route route) {
    String given = Optional.ofNullable(request.getFirst("Content-Type")).orElse("");
    return route.bodyType().isEmpty()
        || given.replaceFirst("\\s*;.*", "").equalsIgnoreCase(route.bodyType());
  }
}
