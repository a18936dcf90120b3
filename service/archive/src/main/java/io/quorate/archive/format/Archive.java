package io.quorate.archive.format;

import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.ObjectStore;
import io.quorate.archive.store.ScratchFile;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A store with its key. An object in the folder `timelines` announces each timeline, and says in
/// plain text which format it has and whether it is encrypted.
public record Archive(ObjectStore store, Cipher cipher) {
  public static final int VERSION = 1;

  private static final String TIMELINES = "timelines";
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
  private static final Pattern ANNOUNCEMENT =
      Pattern.compile("Quorate archive, format (\\d{1,9})(.*)\\n");
  private static final int ANNOUNCEMENT_BYTES_MAX = 200;

  /// The ids of the timelines, also of those whose announcement is lost. It is the oldest object,
  /// which a lifecycle rule would delete first.
  ///
  /// @throws ArchiveException if there is none
  public List<Long> timelines() throws IOException {
    List<Long> ids =
        Stream.concat(
                store.list(TIMELINES, Integer.MAX_VALUE).stream().map(ObjectStore.Listed::name),
                store.folders().stream())
            .distinct()
            .filter(ID.asMatchPredicate())
            .map(name -> Long.parseUnsignedLong(name, 16))
            .toList();
    if (ids.isEmpty()) {
      throw new ArchiveException(
          "%s holds no archive; give the location that 'quorate archive run --to' has"
              .formatted(store.location()));
    }
    return ids;
  }

  /// @throws ArchiveException if the timeline cannot be read with this release or cipher
  public Timeline open(long id) throws IOException {
    try {
      return openAnnounced(id);
    } catch (NoSuchFileException _) {
      return new Timeline(this, id, store);
    }
  }

  private Timeline openAnnounced(long id) throws IOException {
    String name = nameOf(id);
    String text = store.read(name, 0, ANNOUNCEMENT_BYTES_MAX).toUtf8();
    if (text.equals(announcement(isEncrypted()))) {
      return new Timeline(this, id, store);
    }
    String reason = "is damaged; delete it, because restores do not need it";
    Matcher announced = ANNOUNCEMENT.matcher(text);
    if (text.equals(announcement(!isEncrypted()))) {
      reason =
          isEncrypted()
              ? "says that the archive has no key; if that is right, leave out --key-file"
              : "says that the archive is encrypted; use --key-file";
    } else if (announced.matches() && Integer.parseInt(announced.group(1)) > VERSION) {
      reason = "has the format of a later release; use that release";
    }
    throw failure(name, reason);
  }

  /// Opens a timeline. It is announced only if it does not exist, so a full store is no obstacle.
  public Timeline create(long id) throws IOException {
    try {
      return openAnnounced(id);
    } catch (NoSuchFileException _) {
      try (ScratchFile file = new ScratchFile()) {
        file.append(Bytes.utf8(announcement(isEncrypted())));
        var _ = store.create(nameOf(id), file.channel());
      }
      return openAnnounced(id);
    }
  }

  private boolean isEncrypted() {
    return !cipher.equals(Cipher.NONE);
  }

  private static String announcement(boolean isEncrypted) {
    return "Quorate archive, format %d, %s\n"
        .formatted(VERSION, isEncrypted ? "encrypted" : "not encrypted");
  }

  private static String nameOf(long id) {
    return "%s/%016x".formatted(TIMELINES, id);
  }

  /// An error that names an object.
  public ArchiveException failure(String object, @Nullable String reason) {
    return new ArchiveException("%s/%s %s".formatted(store.location(), object, reason), object);
  }
}
