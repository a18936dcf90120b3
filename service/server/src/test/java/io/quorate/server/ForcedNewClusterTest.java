package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.server.flags.FlagException;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForcedNewClusterTest {
  private static final String FORCE = "--force-new-cluster";

  private final List<Integer> peers = FreePorts.find(2);
  @TempDir private Path folder;

  private TestServer member(int index, String... flags) {
    return TestServer.member(index, peers, folder.resolve("member" + index), flags);
  }

  private static int members(TestServer server) {
    server.server().ready().join();
    return ClusterGrpc.newBlockingStub(server.channel())
        .memberList(MemberListRequest.getDefaultInstance())
        .getMembersCount();
  }

  @SlowTest
  @Test
  void the_flag_acts_once_until_a_start_without_it() {
    try (TestServer a = member(0);
        TestServer b = member(1)) {
      assertThat(members(b)).isEqualTo(2);
      a.await("a timeline", () -> a.server().core().clusterState().timeline() != 0);
      a.put("k", 1);
    }
    assertThatThrownBy(() ->
            TestServer.member(
                0,
                List.of(peers.getFirst()),
                folder.resolve("member0"),
                FORCE,
                "--initial-cluster-state=existing",
                "--wal-dir=" + folder.resolve("wrong")))
        .isInstanceOf(FlagException.class);
    try (TestServer _ = member(1)) {
      assertThatThrownBy(() -> member(0, FORCE))
          .isInstanceOf(FlagException.class)
          .hasMessageContaining("2 of 2 voters are reachable");
    }
    try (TestServer a = member(0, FORCE, "--bump-revision=500")) {
      assertThat(members(a)).isOne();
      var found = a.kv().range(RangeRequest.newBuilder().setKey(TestServer.bytes("k")).build());
      assertThat(found.getCount()).isOne();
      assertThat(found.getHeader().getRevision()).isEqualTo(a.revisionAfter(1) + 500);
      var _ =
          ClusterGrpc.newBlockingStub(a.channel())
              .memberAdd(
                  MemberAddRequest.newBuilder()
                      .addPeerURLs("http://127.0.0.1:" + peers.getLast())
                      .setIsLearner(true)
                      .build());
    }
    assertThat(folder.resolve("member0").resolve(QuorumRecovery.RECORD))
        .content()
        .contains(FORCE + " started", "is removed", "done");
    try (TestServer a = member(0, FORCE)) {
      assertThat(members(a)).as("with a forgotten flag").isEqualTo(2);
    }
    member(0).close();
    try (TestServer a = member(0, FORCE)) {
      assertThat(members(a)).isOne();
    }
  }
}
