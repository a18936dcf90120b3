package io.quorate.server;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.MalformedCommandException;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.Cleanup;
import io.quorate.runtime.recovery.WriteFilter;
import io.quorate.runtime.session.Sessions;
import io.quorate.server.cluster.AlarmCommand;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.TimelineCommand;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.transaction.DecisionLogMachine;
import java.io.IOException;

/// The commands of a server that count when copies are compared. A cluster submits the others by
/// itself, and does so again if they are lost. A command that cannot be read counts.
final class ClientWrites implements WriteFilter {
  @Override
  public boolean isWrite(long group, Bytes command) {
    try {
      if (group == Keyspaces.CLUSTER_GROUP) {
        return isWrite(ClusterCommand.decode(command));
      }
      if (group == Keyspaces.DECISIONS_GROUP) {
        return DecisionLogMachine.decides(command);
      }
      return Sessions.commandIn(command)
          .map(KvCodec::decode)
          .map(ClientWrites::isWrite)
          .orElse(false);
    } catch (IOException | MalformedCommandException _) {
      return true;
    }
  }

  private static boolean isWrite(ClusterCommand command) {
    return !(command instanceof MemberCommand.FoundCluster
        || command instanceof MemberCommand.Publish
        || command instanceof PlacementCommand.SetZone
        || command instanceof TimelineCommand
        || command instanceof AlarmCommand);
  }

  private static boolean isWrite(Command command) {
    return switch (command) {
      case Command.TakeOverLeases _,
          Command.ExpireLease _,
          Command.DeleteUnusedNodes _,
          Command.SkipRevisions _,
          Command.Compact _ ->
          false;
      case Command.EndTreeSession end -> end.takeover() == 0;
      default -> !Cleanup.onlyMakesRevision(command);
    };
  }
}
