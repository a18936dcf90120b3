package io.quorate.app.console;

import io.quorate.bytes.system.Child;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;

/// The browser of the user, on this machine.
final class Browser {
  private Browser() {}

  /// Whether the user sees the windows of this machine.
  private static boolean exists() {
    return isMac() || System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null;
  }

  private static boolean isMac() {
    return System.getProperty("os.name", "").toLowerCase(Locale.ROOT).startsWith("mac");
  }

  /// Opens an address.
  ///
  /// @return false if there is no browser
  static boolean open(URI address) {
    if (!exists()) {
      return false;
    }
    try {
      Child.of(isMac() ? "open" : "xdg-open", address.toString())
          .outputTo(Redirect.DISCARD)
          .start();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// How the user reaches this machine, if that is over SSH: `NAME@ADDRESS`.
  static Optional<String> sshTarget() {
    return Optional.ofNullable(System.getenv("SSH_CONNECTION"))
        .map(connection -> connection.split(" ", -1))
        .filter(parts -> parts.length == 4)
        .map(parts -> System.getProperty("user.name") + "@" + parts[2]);
  }
}
