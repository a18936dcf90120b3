package io.quorate.server.flags;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The address of a Unix socket in etcd's flags: `unix:///run/quorate.sock`. A path without a slash
/// at its beginning is relative to the working directory.
///
/// @param tls true for `unixs`
/// @param path the file of the socket
public record UnixUrl(boolean tls, String path) implements ServerUrl {
  private static final Pattern FORM = Pattern.compile("(?i:unix(s?))://([^?#%]+)");

  /// Linux's limit. Netty would shorten a longer path.
  private static final int PATH_BYTES_MAX = 107;

  static boolean isUnix(String text) {
    return text.regionMatches(true, 0, "unix", 0, "unix".length());
  }

  /// @param source name of the flag, for error messages
  static UnixUrl parse(String text, String source) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw HttpUrl.refused(text, source, "use unix://path, or unixs://path for TLS");
    }
    String path = parts.group(2);
    if (path.getBytes(UTF_8).length > PATH_BYTES_MAX) {
      throw HttpUrl.refused(
          text, source, "the path of a socket can have at most %d bytes".formatted(PATH_BYTES_MAX));
    }
    return new UnixUrl(!parts.group(1).isEmpty(), LogOptions.path(path, source).toString());
  }

  /// The file of the socket.
  public Path file() {
    return Path.of(path);
  }

  @Override
  public String host() {
    return "localhost";
  }

  @Override
  public UnixUrl withoutTls() {
    return new UnixUrl(false, path);
  }

  @Override
  public String toString() {
    return (tls ? "unixs://" : "unix://") + path;
  }
}
