package io.quorate.server.members.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A member that was restored from `new.db` meets another founder.
class RestoredPeersTest {
  private static final RestoredFrom OWN = new RestoredFrom("new.db", "revision 9, checksum 1");
  private static final NodeId FOUNDER = new NodeId(2);

  private final RestoredPeers peers = new RestoredPeers(OWN, Map.of("n2", 2L), this::ask);

  /// Where the founder is now.
  private final HostPort moved = new HostPort("c", 1);

  private List<ClusterInfo> ask(List<HostPort> addresses) {
    return addresses.contains(moved) ? List.of(founder(Optional.of(OWN))) : List.of();
  }

  private static ClusterInfo founder(Optional<RestoredFrom> from) {
    return new ClusterInfo(
        1, "raft", false, List.of(Member.added(2, List.of("http://b:1"), false)), from);
  }

  @Test
  void a_founder_with_other_data_is_refused() {
    RestoredFrom other = new RestoredFrom("old.db", "revision 8, checksum 2");
    assertThat(peers.refusal(FOUNDER, List.of(founder(Optional.of(other)))))
        .contains(
            "n2 was restored from old.db (revision 8, checksum 2), but the other member was"
                + " restored from new.db (revision 9, checksum 1): stop them, and restore all"
                + " members with the same release, from the same file and with the same"
                + " --bump-revision");
  }

  @Test
  void the_same_data_may_have_come_from_a_file_with_another_name() {
    RestoredFrom copy = new RestoredFrom("copy.db", OWN.content());
    assertThat(peers.refusal(FOUNDER, List.of(founder(Optional.of(copy))))).isEmpty();
  }

  /// Its keyspaces would get other groups.
  @Test
  void a_founder_is_refused_that_was_restored_by_a_release_without_checksums() {
    assertThat(peers.refusal(FOUNDER, List.of(founder(Optional.empty()))))
        .hasValueSatisfying(
            reason -> assertThat(reason).startsWith("n2 was restored by an earlier release, but"));
  }

  @Test
  void a_founder_that_was_not_restored_is_refused() {
    ClusterInfo empty = new ClusterInfo(1, "raft", false, List.of(), Optional.empty());
    assertThat(peers.refusal(FOUNDER, List.of(empty)))
        .hasValueSatisfying(reason -> assertThat(reason).startsWith("n2 has no data"));
  }

  @Test
  void a_founder_that_does_not_answer_has_to_try_again() {
    assertThat(peers.refusal(FOUNDER, List.of())).isPresent();
  }

  @Test
  void a_founder_that_has_moved_is_asked_where_it_is_now() throws InterruptedException {
    BlockingQueue<Optional<String>> verdicts = new LinkedBlockingQueue<>();
    peers.check(FOUNDER, List.of(moved), verdicts::add);
    assertThat(verdicts.poll(10, TimeUnit.SECONDS)).isEmpty();
  }

  @Test
  void members_that_joined_later_are_not_asked() {
    List<Optional<String>> verdicts = new ArrayList<>();
    peers.check(new NodeId(3), List.of(), verdicts::add);
    assertThat(verdicts).containsExactly(Optional.empty());
  }
}
