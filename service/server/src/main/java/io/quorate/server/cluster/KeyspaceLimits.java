package io.quorate.server.cluster;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.flags.AutoCompaction;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// The limits of a keyspace other than its [Quota].
///
/// @param retention how much history the keyspace keeps; empty if the flags of its leader decide
/// @param requestsPerSecond 0 for no limit
/// @param bytesPerSecond 0 for no limit
@SuppressWarnings("exports") // only this module uses the retention and the encoding
public record KeyspaceLimits(
    Optional<AutoCompaction> retention, long requestsPerSecond, long bytesPerSecond) {
  public static final KeyspaceLimits NONE = new KeyspaceLimits(Optional.empty(), 0, 0);

  public void writeTo(Encoder out) {
    writeRetention(retention, out);
    out.u64(requestsPerSecond).u64(bytesPerSecond);
  }

  public static KeyspaceLimits read(Decoder<IOException> in) throws IOException {
    return new KeyspaceLimits(readRetention(in), in.u64(), in.u64());
  }

  static void writeRetention(Optional<AutoCompaction> retention, Encoder out) {
    if (retention.isEmpty()) {
      out.u8(0);
      return;
    }
    switch (retention.get()) {
      case AutoCompaction.Off() -> out.u8(1);
      case AutoCompaction.Periodic(var period) -> out.u8(2).u64(period.toMillis());
      case AutoCompaction.Revisions(var count) -> out.u8(3).u64(count);
    }
  }

  static Optional<AutoCompaction> readRetention(Decoder<IOException> in) throws IOException {
    int kind = in.u8();
    return switch (kind) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(new AutoCompaction.Off());
      case 2 -> Optional.of(new AutoCompaction.Periodic(Duration.ofMillis(in.u64())));
      case 3 -> Optional.of(new AutoCompaction.Revisions(in.u64()));
      default -> throw new IOException("kind %d of retention is unknown".formatted(kind));
    };
  }
}
