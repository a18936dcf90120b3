package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import java.io.IOException;

/// A command that changes the [ArchiveList]. It may be submitted only if the cluster has a
/// [timeline][ClusterState#timeline].
public sealed interface ArchiveCommand extends ClusterCommand {
  /// Sets the status of an archive. An empty coverage keeps the present one.
  record Report(ArchiveList.Entry archive, ArchiveList.ReportedPoint point)
      implements ArchiveCommand {}

  record Forget(String location) implements ArchiveCommand {}

  /// Smallest number of these commands in the log.
  int FIRST_KIND = 192;

  int REPORT = FIRST_KIND;
  int FORGET = FIRST_KIND + 1;

  @Override
  default Bytes encode() {
    return switch (this) {
      case Report(var archive, var point) ->
          point.writeTo(archive.writeTo(ClusterCommand.begin(REPORT))).toBytes();
      case Forget(var location) -> ClusterCommand.begin(FORGET).text(location).toBytes();
    };
  }

  /// @throws IOException if the bytes are not a valid command of this kind
  static ArchiveCommand decode(int kind, Decoder<IOException> in) throws IOException {
    return switch (kind) {
      case REPORT -> new Report(ArchiveList.Entry.read(in), ArchiveList.ReportedPoint.read(in));
      case FORGET -> new Forget(in.text());
      default -> throw new IOException("kind %d of command is unknown".formatted(kind));
    };
  }
}
