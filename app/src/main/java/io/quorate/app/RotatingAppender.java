package io.quorate.app;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import io.quorate.server.flags.LogRotation;
import io.quorate.server.flags.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renames a full `n1.log` to `n1-2025-01-31T12-00-00.000.log`, as etcd does. Logback's own
/// policies limit either the age or the number of files, and use other names.
final class RotatingAppender extends FileAppender<ILoggingEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(RotatingAppender.class);
  private static final String GZIP = ".gz";
  private static final long RETRY_SECONDS = 60;

  private final Path file;
  private final LogRotation rotation;
  private final String stem;
  private final String extension;
  private final DateTimeFormatter times;

  /// Lines must not wait for compression.
  private final ExecutorService background =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("log-rotation").factory());

  private Instant notBefore = Instant.MIN;

  RotatingAppender(Path file, LogRotation rotation) {
    this.file = file.toAbsolutePath();
    this.rotation = rotation;
    String whole = String.valueOf(file.getFileName());
    this.stem = whole.replaceFirst("\\.[^.]*$", "");
    this.extension = whole.substring(stem.length());
    this.times =
        DateTimeFormatter.ofPattern("-uuuu-MM-dd'T'HH-mm-ss.SSS")
            .withZone(rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC);
  }

  /// A link, such as `/dev/stdout`, is never renamed.
  @Override
  protected synchronized void subAppend(ILoggingEvent event) {
    if (file.toFile().length() >= rotation.bytesMax()
        && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        && event.getInstant().isAfter(notBefore)) {
      rotate(event.getInstant());
    }
    super.subAppend(event);
  }

  @Override
  public void stop() {
    super.stop();
    background.close();
  }

  /// After a failure, the open file stays in use.
  private void rotate(Instant now) {
    try {
      Files.move(file, rotatedAt(now));
      openFile(getFile());
      background.execute(() -> cleanUp(now));
    } catch (IOException e) {
      notBefore = now.plusSeconds(RETRY_SECONDS);
      // Logback drops what an appender logs on the same thread.
      background.execute(() -> LOG.error("cannot rotate the log: {}", Reason.of(file, e)));
    }
  }

  private Path rotatedAt(Instant time) {
    return file.resolveSibling(stem + times.format(time) + extension);
  }

  private void cleanUp(Instant now) {
    Path oldest = rotatedAt(now.minus(rotation.ageMax()));
    try {
      int count = 0;
      for (Path plain : newestFirst()) {
        Path compressed = Path.of(plain + GZIP);
        count++;
        if ((rotation.filesMax() > 0 && count > rotation.filesMax())
            || (rotation.ageMax().isPositive() && plain.compareTo(oldest) < 0)) {
          Files.deleteIfExists(plain);
          Files.deleteIfExists(compressed);
        } else if (rotation.compress() && Files.exists(plain)) {
          try (OutputStream out = Files.newOutputStream(compressed);
              OutputStream gzip = new GZIPOutputStream(out)) {
            Files.copy(plain, gzip);
          }
          Files.delete(plain);
        }
      }
    } catch (IOException e) {
      LOG.error("cannot compress or delete old log files: {}", Reason.text(e));
    }
  }

  /// The rotated files by their names before compression.
  private List<Path> newestFirst() throws IOException {
    String form = Pattern.quote(stem) + "-[\\d-]{10}T[\\d-]{8}\\.\\d{3}" + Pattern.quote(extension);
    try (Stream<Path> all = Files.list(file.resolveSibling("."))) {
      return all.map(each -> String.valueOf(each.getFileName()).replaceFirst("\\.gz$", ""))
          .filter(each -> each.matches(form))
          .distinct()
          .sorted(Comparator.reverseOrder())
          .map(file::resolveSibling)
          .toList();
    }
  }
}
