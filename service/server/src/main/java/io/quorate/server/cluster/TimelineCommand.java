package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import java.io.IOException;

/// A command that changes the [timeline][ClusterState#timeline] or the [UsedRevisions]. It may be
/// submitted only if [ClusterState#supportsTimelines].
public sealed interface TimelineCommand extends ClusterCommand {
  /// Begins a timeline. It has no effect if another one has begun since `former`.
  ///
  /// @param former 0 if the cluster has none
  /// @param next a random number above 0
  /// @param lostRevisions how many revisions each name may have used that the cluster has lost
  /// @param raisesFloors whether all keyspaces continue above these revisions. Otherwise the sender
  ///   takes care of that
  record Begin(long former, long next, long lostRevisions, boolean raisesFloors)
      implements TimelineCommand {}

  /// A keyspace has reached a revision.
  record Report(long group, long revision) implements TimelineCommand {}

  /// Sets the [floor][UsedRevisions#floorOf] of a keyspace.
  record SetFloor(long group, long revision) implements TimelineCommand {}

  /// Smallest number of these commands in the log.
  int FIRST_KIND = 160;

  int BEGIN = FIRST_KIND;
  int REPORT = FIRST_KIND + 1;
  int SET_FLOOR = FIRST_KIND + 2;

  @Override
  default Bytes encode() {
    return switch (this) {
      case Begin(var former, var next, var lost, var raisesFloors) ->
          ClusterCommand.begin(BEGIN).u64(former).u64(next).u64(lost).flag(raisesFloors).toBytes();
      case Report(var group, var revision) ->
          ClusterCommand.begin(REPORT).u64(group).u64(revision).toBytes();
      case SetFloor(var group, var revision) ->
          ClusterCommand.begin(SET_FLOOR).u64(group).u64(revision).toBytes();
    };
  }

  /// @throws IOException if the bytes are not a valid command of this kind
  static TimelineCommand decode(int kind, Decoder<IOException> in) throws IOException {
    return switch (kind) {
      case BEGIN -> new Begin(in.u64(), in.u64(), in.u64(), in.flag());
      case REPORT -> new Report(in.u64(), in.u64());
      case SET_FLOOR -> new SetFloor(in.u64(), in.u64());
      default -> throw new IOException("kind %d of command is unknown".formatted(kind));
    };
  }
}
