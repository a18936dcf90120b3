package io.quorate.net;

import java.util.Map;
import java.util.regex.Pattern;

/// The messages of failed socket operations.
public final class SocketError {
  /// Netty's name and number of the failed system call, before the reason.
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ");

  /// What an operator can do if a port cannot be opened, by the words of the system.
  private static final Map<String, String> ADVICE =
      Map.of(
          "Address already in use", "stop the process that uses this port, or choose another port",
          "Permission denied", "ports below 1024 need a privilege",
          "Cannot assign requested address", "this machine does not have this address");

  private SocketError() {}

  /// The reason why a port cannot be opened, with advice.
  public static String ofListening(String message) {
    String reason = withoutSystemCall(message);
    return ADVICE.entrySet().stream()
        .filter(known -> reason.contains(known.getKey()))
        .map(known -> "%s (%s)".formatted(reason, known.getValue()))
        .findFirst()
        .orElse(reason);
  }

  /// The message without the system call, if it names one.
  public static String withoutSystemCall(String message) {
    return SYSTEM_CALL.matcher(message).replaceFirst("");
  }
}
