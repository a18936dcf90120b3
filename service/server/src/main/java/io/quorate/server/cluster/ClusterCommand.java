package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;

/// A command to [ClusterState].
public sealed interface ClusterCommand
    permits MemberCommand,
        KeyspaceCommand,
        AuthCommand,
        AlarmCommand,
        PlacementCommand,
        TimelineCommand,
        ArchiveCommand {
  /// The command as stored in the log.
  Bytes encode();

  /// Begins the encoding of a command.
  ///
  /// @param kind identifies the command and its fields
  static Encoder begin(int kind) {
    return new Encoder().u8(MemberFormat.VERSION).u8(kind);
  }

  /// @throws IOException if the bytes are not a valid command
  static ClusterCommand decode(Bytes command) throws IOException {
    Decoder<IOException> in = Decoder.of(command, IOException::new);
    MemberFormat.requireVersion(in);
    int kind = in.u8();
    if (kind < KeyspaceCommand.FIRST_KIND) {
      return MemberCommand.decode(kind, in);
    } else if (kind < AuthCommand.FIRST_KIND) {
      return KeyspaceCommand.decode(kind, in);
    } else if (kind < AlarmCommand.FIRST_KIND) {
      return AuthCommand.decode(kind, in);
    } else if (kind < PlacementCommand.FIRST_KIND) {
      return AlarmCommand.decode(kind, in);
    } else if (kind < TimelineCommand.FIRST_KIND) {
      return PlacementCommand.decode(kind, in);
    } else if (kind < ArchiveCommand.FIRST_KIND) {
      return TimelineCommand.decode(kind, in);
    }
    return ArchiveCommand.decode(kind, in);
  }
}
