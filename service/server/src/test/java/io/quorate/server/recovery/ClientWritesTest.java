package io.quorate.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.ArchiveCommand;
import io.quorate.server.cluster.ArchiveList;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.Quota;
import io.quorate.server.cluster.TaggedSettings;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.store.KvGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ClientWritesTest {
  private static final long GROUP = 1000;

  private final ClientWrites filter = new ClientWrites();

  @Test
  void the_commands_of_the_planner_and_the_archiver_are_no_writes() {
    var archive =
        new ArchiveList.Entry("archive", Instant.EPOCH, Duration.ZERO, List.of(), Bytes.EMPTY);
    assertThat(
            List.<ClusterCommand>of(
                new KeyspaceCommand.Move(GROUP, 1, new TreeSet<>()),
                new KeyspaceCommand.Settle(GROUP, 1, 1),
                new PlacementCommand.SetVoters(new TreeSet<>()),
                new ArchiveCommand.Report(archive, new ArchiveList.ReportedPoint(1, 1))))
        .noneMatch(this::isWrite);
  }

  @Test
  void the_commands_of_an_operator_are_writes() {
    assertThat(
            List.<ClusterCommand>of(
                new KeyspaceCommand.Update(2, TaggedSettings.of(Quota.NONE)),
                new KeyspaceCommand.EndRestore(GROUP),
                new PlacementCommand.SetDraining(new NodeId(1), true),
                new ArchiveCommand.Forget("archive")))
        .allMatch(this::isWrite);
  }

  @Test
  void restored_keys_are_writes_and_skipped_revisions_are_not() {
    assertThat(filter.isWrite(GROUP, KvGroup.encode(new Command.RestoreKeys(1, 2, List.of()))))
        .isTrue();
    assertThat(filter.isWrite(GROUP, KvGroup.encode(new Command.SkipRevisions(9)))).isFalse();
  }

  @Test
  void an_unreadable_command_is_a_write() {
    assertThat(filter.isWrite(Keyspaces.CLUSTER_GROUP, Bytes.utf8("?"))).isTrue();
  }

  private boolean isWrite(ClusterCommand command) {
    return filter.isWrite(Keyspaces.CLUSTER_GROUP, command.encode());
  }
}
