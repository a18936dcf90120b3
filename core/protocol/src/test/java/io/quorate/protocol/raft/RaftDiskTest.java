package io.quorate.protocol.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import java.util.List;
import org.junit.jupiter.api.Test;

class RaftDiskTest {
  @Test
  void a_log_that_is_cut_while_a_received_snapshot_is_not_installed_is_void_after_a_crash() {
    NodeId self = new NodeId(1);
    Configuration members = Configuration.of(List.of(self, new NodeId(2)));
    RaftDisk disk = RaftDisk.prepared(self, members, List.of(), List.of("log=1/1", "1/2", "1/3"));
    disk.snapshot(new SnapshotHead(1, 2, members));
    disk.snapshot(new SnapshotHead(1, 9, members));
    disk.drop(new EntryId(1, 1));

    assertThat(disk.start().log().last()).isEqualTo(new EntryId(1, 9));
  }
}
