package io.quorate.archive.store;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Opens the store that a user names.
public final class Locations {
  private static final Pattern URL = Pattern.compile("([a-zA-Z][a-zA-Z0-9+.-]*):/+(.*)");
  private static final Pattern BUCKET_AND_PREFIX =
      Pattern.compile("([a-zA-Z0-9][a-zA-Z0-9._-]+)(?:/+(.*?)/*)?");

  private static final Pattern MISTYPED_URL = Pattern.compile("(?i)\\s*s3(:|//)");

  private Locations() {}

  /// Whether the text names an archive, and not a file.
  public static boolean isArchive(String text) {
    return URL.matcher(text).matches() || Files.isDirectory(Path.of(text));
  }

  /// The [ObjectStore#location] for a text.
  ///
  /// @throws ArchiveException if it is neither a directory nor a bucket
  public static String normalize(String text) throws ArchiveException {
    Matcher url = URL.matcher(text);
    if (!url.matches() && !text.isBlank() && !MISTYPED_URL.matcher(text).lookingAt()) {
      return Path.of(text).toAbsolutePath().normalize().toString();
    }
    if (!url.matches()) {
      throw invalid();
    }
    if (url.group(1).equalsIgnoreCase("file")) {
      return normalize("/" + url.group(2));
    }
    if (url.group(2).startsWith("arn:")) {
      throw new ArchiveException(
          "an ARN cannot name an archive; use s3://BUCKET/PREFIX, with the alias of an access point as the bucket");
    }
    Matcher parts = BUCKET_AND_PREFIX.matcher(url.group(2));
    if (!url.group(1).equalsIgnoreCase("s3") || !parts.matches()) {
      throw invalid();
    }
    String prefix = Objects.requireNonNullElse(parts.group(2), "");
    return "s3://" + parts.group(1) + (prefix.isEmpty() ? "" : "/" + prefix);
  }

  private static ArchiveException invalid() {
    return new ArchiveException(
        "an archive is a directory or s3://BUCKET/PREFIX; --s3-endpoint names a store other than Amazon's");
  }

  /// @param endpoint of a store other than Amazon's
  public static ObjectStore open(String text, Optional<URI> endpoint) throws IOException {
    String location = normalize(text);
    if (!location.startsWith("s3://")) {
      return new DirectoryStore(Path.of(location));
    }
    String[] parts = location.substring("s3://".length()).split("/", 2);
    return ArchiveLibraries.load().s3(parts[0], parts.length > 1 ? parts[1] : "", endpoint);
  }
}
