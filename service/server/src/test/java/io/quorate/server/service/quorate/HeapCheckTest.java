package io.quorate.server.service.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberCommand;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HeapCheckTest {
  @Test
  void a_full_heap_refuses_only_keyspaces_that_need_its_member() {
    ClusterState state = new ClusterState();
    List<Member> members =
        LongStream.rangeClosed(1, 4)
            .mapToObj(id -> Member.added(id, List.of("http://a:" + id), false))
            .toList();
    state.apply(1, new MemberCommand.FoundCluster(members).encode());
    state.apply(2, new MemberCommand.Publish(2, "small", List.of()).encode());
    Predicate<NodeId> isFull = id -> id.value() == 2;

    assertThat(HeapCheck.obstacles(state, 3, _ -> true, isFull)).isEmpty();
    assertThat(HeapCheck.obstacles(state, 0, _ -> true, isFull)).containsExactly("small");
    assertThat(HeapCheck.obstacles(state, 3, id -> id.value() != 4, isFull))
        .containsExactly("small");
    assertThat(HeapCheck.obstacles(state, 0, id -> id.value() != 4, _ -> false)).isEmpty();
  }
}
