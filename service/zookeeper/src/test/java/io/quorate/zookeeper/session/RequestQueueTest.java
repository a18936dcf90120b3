package io.quorate.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.Request;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestQueueTest {
  private final RequestQueue queue = new RequestQueue();

  private void add(int xid, int changes) {
    TreeChange change = new TreeChange.Delete("/a", TreeChange.ANY_VERSION);
    TreeRequest request = new TreeRequest(Collections.nCopies(changes, change));
    queue.add(
        new Received(
            xid,
            Optional.empty(),
            new Request.Write(request, List.of(), true),
            List.of(),
            1,
            1,
            0));
  }

  private List<Integer> take() {
    return queue.take().stream().map(Received::xid).toList();
  }

  /// Otherwise one command has so many changes that sessions are not renewed in time.
  @Test
  void requests_with_many_changes_are_not_executed_together() {
    add(1, 400);
    add(2, 600);
    add(3, 1);
    add(4, 1000);
    add(5, 5000);
    add(6, 0);
    assertThat(take()).containsExactly(1, 2);
    assertThat(take()).containsExactly(3);
    assertThat(take()).containsExactly(4);
    assertThat(take()).containsExactly(5);
    assertThat(take()).containsExactly(6);
    assertThat(take()).isEmpty();
  }
}
