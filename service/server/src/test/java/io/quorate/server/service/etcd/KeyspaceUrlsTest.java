package io.quorate.server.service.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.Account;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.LoneNode;
import io.quorate.transaction.NodeScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyspaceUrlsTest {
  private static MemberVersion member(long id, Optional<ClusterVersion> release) {
    return new MemberVersion(new NodeId(id), release, Optional.empty(), false);
  }

  @Test
  void only_a_member_that_is_known_to_run_an_earlier_release_is_not_asked(@TempDir Path folder) {
    try (LiveNode node = LiveNode.open(LoneNode.settings(folder))) {
      MemberCalls calls =
          MemberCalls.over(
              node.host(1, new ClusterState()),
              new NodeScheduler(node),
              Duration.ofSeconds(1),
              new Account(1 << 20));
      List<MemberVersion> versions =
          List.of(
              member(1, Optional.of(ClusterVersion.LATEST)),
              member(2, Optional.of(ClusterVersion.INITIAL)),
              member(3, Optional.empty()));
      KeyspaceUrls urls =
          new KeyspaceUrls(ServerOptions.parse(List.of()).addresses(), calls, () -> versions);

      assertThat(List.of(1L, 2L, 3L, 4L)).filteredOn(urls::canBeAsked).containsExactly(1L, 3L, 4L);
    }
  }
}
