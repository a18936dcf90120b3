package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// [LiveNode#addNode] and [LiveNode#removeNode] with real disks and sockets.
@Timeout(90)
class AddAndRemoveNodesTest {
  private static final Duration BRIEFLY = Duration.ofMillis(1500);

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_member_that_was_down_follows_a_leader_that_was_added_meanwhile(EngineName engine)
      throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1, engine)) {
      nodes.found(1, 2, 3);
      nodes.write(3, "a");
      nodes.stop(3);
      nodes.lead(1, 1);
      nodes.lead(2, 2);
      nodes.join(7, 2);
      nodes.add(1, 7);
      assertThat(nodes.members(1)).containsExactly("{1,2,3,7}");
      nodes.lead(7, 1);
      nodes.remove(7, 2); // the leader of group 2
      nodes.node(2).removal().get(20, TimeUnit.SECONDS);
      nodes.stop(2);
      nodes.write(7, "b");
      nodes.stop(1); // no node in the settings of node 3 runs now

      nodes.host(3, 1, 2, 3);
      nodes.write(3, "c");
      assertThat(nodes.read(3, 2)).containsExactly("a", "b", "c");
      LiveMembersTest.await(() -> List.of().equals(nodes.node(3).addresses().get(new NodeId(2))));

      nodes.stop(3);
      nodes.stop(7);
      nodes.host(3, 1, 2, 3);
      nodes.join(7, 2);
      assertThat(nodes.read(7, 1)).containsExactly("a", "b", "c");
      assertThatThrownBy(() -> nodes.add(3, 2)).hasMessageContaining("node 2 was removed");
    }
  }

  @Test
  void an_interrupted_addition_is_completed_at_another_node_after_a_restart() throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1, 2, 3);
      nodes.write(1, "a");
      assertThatThrownBy(() -> nodes.node(1).addNode(new NodeId(4), nodes.address(4), BRIEFLY))
          .isInstanceOf(TimeoutException.class)
          .hasMessageContaining("safe to repeat");
      assertThat(nodes.group(1, 1).status().engine().configuration().isVoter(new NodeId(4)))
          .isFalse();
      List.of(1, 2, 3).forEach(nodes::stop);

      nodes.host(2, 1, 2, 3);
      nodes.host(3, 1, 2, 3);
      nodes.join(4, 3);
      nodes.add(2, 4);
      nodes.add(3, 4);
      assertThat(nodes.members(3)).containsExactly("{1,2,3,4}");
      nodes.remove(4, 1);
      nodes.remove(4, 1);
      assertThat(nodes.members(4)).containsExactly("{2,3,4}");
      assertThat(nodes.read(4, 2)).containsExactly("a");
    }
  }

  @Test
  void a_change_that_would_lose_the_quorum_is_not_made() throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.host(1, 1, 2, 3);
      nodes.host(2, 1, 2, 3);
      nodes.write(1, "a");
      assertThatThrownBy(() -> nodes.node(1).removeNode(new NodeId(2), BRIEFLY))
          .isInstanceOf(TimeoutException.class);
      assertThat(nodes.members(1)).containsExactly("{1,2,3}");
    }
  }

  @Test
  void mistakes_are_refused_with_a_remedy() throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1, 2);
      LiveNode node = nodes.node(1);
      assertThatThrownBy(() -> nodes.remove(1, 1)).hasMessageContaining("on another member");
      assertThatThrownBy(() -> nodes.remove(1, 9)).hasMessage("node 9 is not a member");
      assertThatThrownBy(() -> node.addNode(new NodeId(2), nodes.address(3), BRIEFLY))
          .hasMessageContaining("needs another number");
      assertThatThrownBy(() -> node.addNode(new NodeId(3), nodes.address(2), BRIEFLY))
          .hasMessageContaining("is the address of node 2");
      assertThatThrownBy(() -> LiveNode.Settings.of(folder, 0, Map.of(0, "localhost:1")))
          .hasMessageContaining("begin at 1");
      assertThat(
              nodes
                  .group(1, 1)
                  .query(Consistency.SERIALIZABLE, _ -> catchThrowable(() -> nodes.add(1, 3)))
                  .join()
                  .orElseThrow())
          .hasMessageContaining("a callback must not");
      nodes.stop(1);
      assertThatThrownBy(() -> node.removeNode(new NodeId(2), BRIEFLY))
          .hasMessage("this node has stopped");
    }
  }

  @Test
  void a_call_ends_with_the_reason_if_its_node_is_closed_meanwhile() {
    for (int cluster = 1; cluster <= 5; cluster++) { // the end can fall on any step of the call
      try (EmbeddedNodes nodes = new EmbeddedNodes(folder, cluster)) {
        nodes.found(1);
        LiveNode node = nodes.node(1);
        FutureTask<Throwable> call =
            new FutureTask<>(() ->
                catchThrowable(
                    () -> node.addNode(new NodeId(2), nodes.address(2), EmbeddedNodes.PATIENCE)));
        Thread.ofPlatform().start(call);
        LiveMembersTest.await(() ->
            nodes.members(1).size() == 1
                && nodes.group(1, 1).status().engine().configuration().isMember(new NodeId(2)));

        nodes.stop(1);

        assertThat(call)
            .succeedsWithin(EmbeddedNodes.PATIENCE, InstanceOfAssertFactories.THROWABLE)
            .isInstanceOf(IllegalStateException.class)
            .hasMessage("this node has stopped");
      }
    }
  }

  @Test
  void a_voter_that_is_added_by_a_change_of_one_group_finds_the_leader() {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1);
      nodes.write(1, "a");
      nodes.join(2, 1);
      Group<Notes, Integer> group = nodes.group(1, 1);
      Configuration both = Configuration.of(List.of(new NodeId(1), new NodeId(2)));
      var _ = group.changeMembers(both, group.status().engine().commitIndex(), false);
      assertThat(nodes.read(2, 1)).containsExactly("a");
    }
  }
}
