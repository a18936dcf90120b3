package io.quorate.server.cluster;

import io.quorate.api.keyspace.Retention;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.flags.AutoCompaction;
import java.io.IOException;

/// The formats in which releases 0.5 and 0.6 store [TaggedSettings]. They get no further setting.
@SuppressWarnings("exports") // only this module uses the encoding
public final class UntaggedSettings {
  private UntaggedSettings() {}

  /// Whether these formats have a place for all of the settings.
  public static boolean canHold(TaggedSettings settings) {
    return settings.fields().toBuilder()
            .clearQuotaBytes()
            .clearReplicas()
            .clearRetention()
            .clearRequestsPerSecond()
            .clearBytesPerSecond()
            .build()
            .getSerializedSize()
        == 0;
  }

  /// Writes the retention and the rates.
  public static void writeLimits(TaggedSettings settings, Encoder out) {
    writeRetention(settings, out);
    out.u64(settings.requestsPerSecond()).u64(settings.bytesPerSecond());
  }

  public static TaggedSettings readLimits(Decoder<IOException> in) throws IOException {
    return TaggedSettings.NONE.after(
        new TaggedSettings(
            UpdateKeyspaceRequest.newBuilder()
                .setRetention(readRetention(in))
                .setRequestsPerSecond(in.u64())
                .setBytesPerSecond(in.u64())
                .build()));
  }

  static void writeChange(TaggedSettings change, Encoder out) {
    UpdateKeyspaceRequest fields = change.fields();
    out.u8(fields.getAllFields().size());
    if (fields.hasQuotaBytes()) {
      out.u8(1).u64(fields.getQuotaBytes());
    }
    if (fields.hasRetention()) {
      writeRetention(change, out.u8(2));
    }
    if (fields.hasRequestsPerSecond()) {
      out.u8(3).u64(fields.getRequestsPerSecond());
    }
    if (fields.hasBytesPerSecond()) {
      out.u8(4).u64(fields.getBytesPerSecond());
    }
    if (fields.hasReplicas()) {
      out.u8(5).u32(fields.getReplicas());
    }
  }

  static TaggedSettings readChange(Decoder<IOException> in) throws IOException {
    UpdateKeyspaceRequest.Builder fields = UpdateKeyspaceRequest.newBuilder();
    for (int count = in.u8(); count > 0; count--) {
      int kind = in.u8();
      switch (kind) {
        case 1 -> fields.setQuotaBytes(in.u64());
        case 2 -> fields.setRetention(readRetention(in));
        case 3 -> fields.setRequestsPerSecond(in.u64());
        case 4 -> fields.setBytesPerSecond(in.u64());
        case 5 -> fields.setReplicas(in.u32());
        default -> throw new IOException("kind %d of setting is unknown".formatted(kind));
      }
    }
    return new TaggedSettings(fields.build());
  }

  private static void writeRetention(TaggedSettings settings, Encoder out) {
    if (settings.retention().isEmpty()) {
      out.u8(0);
      return;
    }
    switch (settings.retention().get()) {
      case AutoCompaction.Off() -> out.u8(1);
      case AutoCompaction.Periodic(var period) -> out.u8(2).u64(period.toMillis());
      case AutoCompaction.Revisions(var count) -> out.u8(3).u64(count);
    }
  }

  private static Retention.Builder readRetention(Decoder<IOException> in) throws IOException {
    int kind = in.u8();
    return switch (kind) {
      case 0 -> Retention.newBuilder();
      case 1 -> Retention.newBuilder().setRevisions(0);
      case 2 -> Retention.newBuilder().setPeriodMillis(in.u64());
      case 3 -> Retention.newBuilder().setRevisions(in.u64());
      default -> throw new IOException("kind %d of retention is unknown".formatted(kind));
    };
  }
}
