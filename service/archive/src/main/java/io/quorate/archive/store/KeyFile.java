package io.quorate.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.system.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/// The keys of an archive, as a Tink keyset in JSON.
public final class KeyFile {
  private static final int BYTES_MAX = 1 << 20;

  private final Path file;
  private final ArchiveLibraries libraries;

  public KeyFile(Path file, ArchiveLibraries libraries) {
    this.file = file;
    this.libraries = libraries;
  }

  /// Only the owner may read the new file.
  public void create() throws IOException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new ArchiveException(
          "%s exists, and an archive may need its keys; --rotate adds a key to it".formatted(file));
    }
    write(file, libraries.newKeys());
  }

  public void rotate() throws IOException {
    var _ = read();
    write(file.toRealPath(), libraries.rotate(text()));
  }

  private static void write(Path target, String keys) throws IOException {
    DurableFiles.replace(
        target, List.of(keys.strip()), DurableFiles.permissions(target, "rw-------"));
  }

  public Cipher read() throws IOException {
    String keys = text();
    try {
      return libraries.cipher(keys);
    } catch (ArchiveException e) {
      throw new ArchiveException("%s %s".formatted(file, e.getMessage()));
    }
  }

  /// Editors may have added a byte order mark, or have saved the file as UTF-16.
  private String text() throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new ArchiveException(
          Files.exists(file)
              ? "cannot read the key file " + file
              : "the key file %s does not exist; 'quorate archive key' writes one for a new archive"
                  .formatted(file));
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX);
      boolean isUtf16 = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
      return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : UTF_8).replace("\ufeff", "");
    }
  }
}
