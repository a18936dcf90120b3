package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import java.io.IOException;

/// Activates or deactivates an alarm. May be submitted only if all members know
/// [io.quorate.runtime.codec.PeerMessage.Version#USERS].
public record AlarmCommand(AlarmList.Alarm alarm, boolean active) implements ClusterCommand {
  /// Smallest number of these commands in the log.
  static final int FIRST_KIND = 96;

  private static final int DEACTIVATE = FIRST_KIND;
  private static final int ACTIVATE = FIRST_KIND + 1;

  @Override
  public Bytes encode() {
    return AlarmList.write(alarm, ClusterCommand.begin(active ? ACTIVATE : DEACTIVATE)).toBytes();
  }

  /// @throws IOException if the bytes are not a valid command of this kind
  static AlarmCommand decode(int kind, Decoder<IOException> in) throws IOException {
    return switch (kind) {
      case DEACTIVATE -> new AlarmCommand(AlarmList.readAlarm(in), false);
      case ACTIVATE -> new AlarmCommand(AlarmList.readAlarm(in), true);
      default -> throw new IOException("kind %d of command is unknown".formatted(kind));
    };
  }
}
