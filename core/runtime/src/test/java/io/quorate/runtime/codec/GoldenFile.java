package io.quorate.runtime.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/// Compares encoded bytes with those in a file under `src/test/resources/formats`. Existing logs,
/// snapshots and peers contain these bytes, so a format may be extended but not changed.
///
/// With `-Dquorate.rewrite=true` the file is written instead.
public final class GoldenFile {
  private GoldenFile() {}

  static Bytes bytes(Parcel parcel) {
    ByteBuffer encoded = ByteBuffer.allocate(parcel.encodedLength());
    parcel.encode(encoded);
    return Bytes.wrap(encoded.array());
  }

  public static void assertUnchanged(String file, List<Bytes> encoded) throws IOException {
    Path path = Path.of("src/test/resources/formats", file);
    List<String> lines =
        encoded.stream().map(each -> HexFormat.of().formatHex(each.toArray())).toList();
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.createDirectories(path.getParent());
      Files.write(path, lines);
    }
    assertThat(lines).isEqualTo(Files.readAllLines(path));
  }
}
