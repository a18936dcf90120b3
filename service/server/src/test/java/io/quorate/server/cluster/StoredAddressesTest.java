package io.quorate.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.event.EventNames;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.LoneNode;
import io.quorate.server.members.change.Membership;
import io.quorate.transaction.NodeScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every server reads the addresses of the members from its log at each start. Invalid addresses
/// must not prevent this, and addresses in a snapshot must not hide newer ones.
class StoredAddressesTest {
  private static final NodeId SELF = new NodeId(1);
  private static final HostPort OLD = new HostPort("old", 1);
  private static final HostPort NEW = new HostPort("new", 1);

  private final ClusterState state = new ClusterState();

  @TempDir private Path folder;

  private LiveNode node;

  @BeforeEach
  void open() {
    node = LiveNode.found(LoneNode.settings(folder));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void invalid_addresses_are_ignored() {
    Membership membership = membership(node.host(Keyspaces.CLUSTER_GROUP, state));
    state.apply(1, add(2, "http://a%b:2380", "http://h:1", "http://h:0", "http://:1", "").encode());
    state.apply(2, add(3, "http://a%b:2381").encode());
    membership.reconcile();
    assertThat(node.addresses())
        .isEqualTo(
            Map.of(
                new NodeId(2), List.of(new HostPort("h", 1)),
                new NodeId(3), List.of()));
  }

  /// There is no leader until the other member is found, so the log after the snapshot is not
  /// applied.
  @Test
  void the_new_address_of_a_member_is_used_after_loading_an_old_snapshot() {
    Configuration both = Configuration.of(List.of(SELF, new NodeId(2)));
    Membership membership = membership(node.host(Keyspaces.CLUSTER_GROUP, both, state));
    node.locate(SELF, List.of(NEW));
    state.apply(1, add(1, "http://old:1").encode());
    membership.reconcile();
    assertThat(node.addresses()).isEqualTo(Map.of(SELF, List.of(NEW, OLD)));
  }

  @Test
  void the_old_address_of_a_member_is_not_used_any_more() {
    Group<ClusterState, ClusterAnswer> group = node.host(Keyspaces.CLUSTER_GROUP, state);
    Membership membership = membership(group);
    carryOut(group, add(1, "http://old:1"));
    membership.reconcile();
    assertThat(node.addresses()).isEqualTo(Map.of(SELF, List.of(OLD)));
    carryOut(group, new MemberCommand.Move(Long.MAX_VALUE, 1, List.of("http://new:1")));
    membership.reconcile();
    assertThat(node.addresses()).isEqualTo(Map.of(SELF, List.of(NEW)));
  }

  private Membership membership(Group<ClusterState, ClusterAnswer> group) {
    Membership.Rules rules =
        new Membership.Rules(true, 1, Duration.ofSeconds(1), Duration.ofSeconds(1));
    return new Membership(
        state,
        group,
        ChunkedMap::empty,
        rules,
        node,
        new NodeScheduler(node),
        () -> 1,
        EventNames.NONE,
        _ -> {});
  }

  private static void carryOut(Group<ClusterState, ClusterAnswer> group, MemberCommand command) {
    assertThat(group.submit(command.encode()).join()).isInstanceOf(Outcome.Done.class);
  }

  private static MemberCommand add(long id, String... urls) {
    return new MemberCommand.Add(Long.MAX_VALUE, Member.added(id, List.of(urls), false), 1, false);
  }
}
