package io.quorate.zookeeper.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeEvent;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandEventsTest {
  private static final long SESSION = 1;
  private static final int NODES = 10;

  private final KvStore store = new KvStore();
  private final long attachment =
      ((KvResponse.AttachTreeSession)
              store.apply(new Command.AttachTreeSession(SESSION, Bytes.utf8("password"), 10, true)))
          .attachment();

  private KvResult multi(List<TreeChange> changes) {
    return store.apply(
        new Command.ChangeTree(
            SESSION, attachment, 0, List.of(), List.of(new TreeRequest(changes)), false));
  }

  private static List<Acl> acl(int node, int length) {
    return List.of(Acl.OPEN, new Acl(Acl.READ, "digest", node + "u".repeat(length) + ":hash"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000_000})
  void events_have_the_acls_of_deleted_znodes_whether_these_are_held_or_not(int aclLength) {
    List<TreeChange> changes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      String path = "/" + i;
      TreeChange.Mode mode = TreeChange.Mode.PERSISTENT;
      var _ =
          multi(List.of(new TreeChange.Create(path, Optional.empty(), acl(i, aclLength), mode, 0)));
      changes.add(new TreeChange.SetData(path, Optional.empty(), TreeChange.ANY_VERSION));
      changes.add(new TreeChange.Delete(path, TreeChange.ANY_VERSION));
    }
    KvResult result = multi(changes);

    CommandEvents events = new CommandEvents(store.changes(), store.revision(), result);
    events.readAhead();

    assertThat(events.memory()).isLessThanOrEqualTo(4 << 20);
    List<NodeEvent> nodes = events.nodes().toList();
    assertThat(nodes).hasSize(2 * NODES);
    for (int i = 0; i < NODES; i++) {
      assertThat(events.aclAfter(2 * i, "/" + i, store.nodes())).isEqualTo(acl(i, aclLength));
      assertThat(nodes.get(2 * i + 1).acl()).isEqualTo(acl(i, aclLength));
    }
  }
}
