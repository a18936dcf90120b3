package io.quorate.server.cluster;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.flags.AutoCompaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A new value for one setting of a keyspace. An update names only the settings that it changes, so
/// concurrent updates of different settings do not undo each other.
@SuppressWarnings("exports") // only this module uses the retention and the encoding
public sealed interface KeyspaceSetting {
  record Space(Quota quota) implements KeyspaceSetting {}

  /// @param retention empty if the flags of the keyspace's leader decide
  record Retention(Optional<AutoCompaction> retention) implements KeyspaceSetting {}

  /// @param perSecond 0 for no limit
  record RequestRate(long perSecond) implements KeyspaceSetting {}

  /// @param perSecond 0 for no limit
  record ByteRate(long perSecond) implements KeyspaceSetting {}

  /// @param count 0 for a replica on every member
  record Replicas(int count) implements KeyspaceSetting {}

  default KeyspaceEntry applyTo(KeyspaceEntry entry) {
    KeyspaceLimits old = entry.limits();
    return switch (this) {
      case Space(var quota) -> entry.withQuota(quota);
      case Retention(var retention) ->
          entry.withLimits(
              new KeyspaceLimits(retention, old.requestsPerSecond(), old.bytesPerSecond()));
      case RequestRate(var rate) ->
          entry.withLimits(new KeyspaceLimits(old.retention(), rate, old.bytesPerSecond()));
      case ByteRate(var rate) ->
          entry.withLimits(new KeyspaceLimits(old.retention(), old.requestsPerSecond(), rate));
      case Replicas(var count) -> entry.withPlacement(entry.placement().withReplicas(count));
    };
  }

  static void write(List<KeyspaceSetting> settings, Encoder out) {
    out.u8(settings.size());
    for (KeyspaceSetting setting : settings) {
      switch (setting) {
        case Space(var quota) -> out.u8(1).u64(quota.number());
        case Retention(var retention) -> KeyspaceLimits.writeRetention(retention, out.u8(2));
        case RequestRate(var rate) -> out.u8(3).u64(rate);
        case ByteRate(var rate) -> out.u8(4).u64(rate);
        case Replicas(var count) -> out.u8(5).u32(count);
      }
    }
  }

  static List<KeyspaceSetting> read(Decoder<IOException> in) throws IOException {
    List<KeyspaceSetting> settings = new ArrayList<>();
    for (int count = in.u8(); count > 0; count--) {
      int kind = in.u8();
      settings.add(
          switch (kind) {
            case 1 -> new Space(Quota.of(in.u64()));
            case 2 -> new Retention(KeyspaceLimits.readRetention(in));
            case 3 -> new RequestRate(in.u64());
            case 4 -> new ByteRate(in.u64());
            case 5 -> new Replicas(in.u32());
            default -> throw new IOException("kind %d of setting is unknown".formatted(kind));
          });
    }
    return settings;
  }
}
