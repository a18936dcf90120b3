package io.quorate.kv.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.random.RandomTreeCommands;
import io.quorate.kv.state.KvStore;
import io.quorate.testsupport.Effort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Random commands, each executed by a [model][ModelTree] and by two replicas. One frees memory at
/// once, and the other is restored from snapshots repeatedly.
class RandomTreeTest {
  private static final int COMMANDS = Effort.amount(2_000, 4_000) * Effort.timeFactor();

  private final ModelTree model = new ModelTree();
  private final KvStore eager = new KvStore();
  private KvStore restored = new KvStore();

  // What has happened.
  private final Set<TreeError> errors = new TreeSet<>();
  private int unused;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void a_tree_does_what_the_model_does(long seed) throws MalformedSnapshotException {
    SplittableRandom random = new SplittableRandom(seed);
    RandomTreeCommands commands = new RandomTreeCommands(random.split());
    for (int i = 0; i < COMMANDS; i++) {
      Command command = commands.next(model.revision);
      if (model.nodes.isEmpty() && !(command instanceof Command.AttachTreeSession)) {
        continue;
      }
      commands.executed(
          command, apply(command, "command %d of seed %d: %s".formatted(i, seed, command)));
      compareReads(commands.path(), random);
      if (random.nextInt(50) == 0) {
        restored = KvStore.restore(snapshot(restored));
        assertThat(snapshot(restored)).isEqualTo(snapshot(eager));
      }
      if (random.nextInt(100) == 0) {
        deleteUnused(commands.time());
        compact(model.revision - random.nextInt(10));
      }
    }
    model.nodes.keySet().forEach(path -> compareReads(path, random));
    for (long session = 1; session <= 3; session++) {
      assertThat(TreeReader.ephemerals(eager.keysOf(session), "/", Long.MAX_VALUE))
          .contains(model.ephemerals(session));
    }
    assertThat(errors)
        .contains(
            TreeError.BAD_ARGUMENTS,
            TreeError.NO_NODE,
            TreeError.NO_AUTH,
            TreeError.BAD_VERSION,
            TreeError.NO_CHILDREN_FOR_EPHEMERALS,
            TreeError.NODE_EXISTS,
            TreeError.NOT_EMPTY,
            TreeError.INVALID_ACL);
    assertThat(unused).isPositive();
  }

  private KvResult apply(Command command, String description) {
    long before = model.revision;
    KvResult expected = model.apply(command);
    if (expected instanceof KvResponse.ChangeTree(_, var answers)) {
      answers.forEach(answer -> answer.results().forEach(this::note));
    }
    Bytes encoded = KvCodec.encode(command);
    assertThat(KvCodec.decode(encoded)).isEqualTo(command);
    assertThat(eager.apply(encoded)).as(description).isEqualTo(expected);
    assertThat(restored.apply(encoded)).as(description).isEqualTo(expected);
    assertThat(restored.fingerprint(expected)).isEqualTo(eager.fingerprint(expected));
    assertThat(NodeEvent.of(eager.changes().from(before + 1)))
        .as(description)
        .isEqualTo(model.events);
    while (eager.continueCompaction()) {}
    return expected;
  }

  private void note(TreeResult result) {
    if (result instanceof TreeResult.Failed(var error)) {
      errors.add(error);
    }
  }

  private void deleteUnused(long time) {
    List<UnusedNode> found = eager.view().nodes().unused(time, Integer.MAX_VALUE);
    assertThat(found).isEqualTo(model.unused(time));
    assertThat(found.isEmpty() || eager.nodes().hasTemporaryNodes()).isTrue();
    apply(new Command.DeleteUnusedNodes(found), "deletion of unused nodes");
    found.forEach(each -> assertThat(model.nodes).doesNotContainKey(each.path()));
    unused += found.size();
  }

  private void compact(long revision) {
    Command compact = new Command.Compact(revision, false);
    KvResult result = eager.apply(compact);
    assertThat(restored.apply(compact)).isEqualTo(result);
    assertThat(restored.fingerprint(result)).isEqualTo(eager.fingerprint(result));
  }

  private void compareReads(String path, SplittableRandom random) {
    List<Identity> identities = List.of(RandomTreeCommands.IDENTITIES.get(random.nextInt(3)));
    ModelTree.ModelNode node = model.nodes.get(path);
    TreeReader reader = random.nextBoolean() ? eager.nodes() : eager.view().nodes();
    if (node == null || !ModelTree.allows(node, Acl.READ, identities)) {
      TreeRead failed = new TreeRead.Failed(node == null ? TreeError.NO_NODE : TreeError.NO_AUTH);
      assertThat(reader.data(path, identities)).isEqualTo(failed);
      assertThat(reader.stat(path, identities)).isEqualTo(failed);
      assertThat(reader.children(path, identities)).isEqualTo(failed);
      return;
    }
    NodeStat stat = model.stat(path);
    assertThat(reader.data(path, identities)).isEqualTo(new TreeRead.Data(node.data, stat));
    assertThat(reader.stat(path, identities)).isEqualTo(new TreeRead.Stat(stat));
    assertThat(reader.children(path, identities))
        .isEqualTo(new TreeRead.Children(model.childrenOf(path), stat));
    assertThat(reader.countDescendants(path, identities))
        .isEqualTo(new TreeRead.Count(model.countDescendants(path)));
    assertThat(reader.zxids(path)).contains(new NodeZxids(node.czxid, node.mzxid, node.pzxid));
    if (ModelTree.allows(node, Acl.ADMIN, identities)) {
      assertThat(reader.acl(path, identities)).isEqualTo(new TreeRead.Permissions(node.acl, stat));
    }
  }

  private static List<Bytes> snapshot(KvStore store) {
    List<Bytes> chunks = new ArrayList<>();
    store.snapshot().writeTo(chunk -> chunks.add(Bytes.copyOf(chunk, chunk.remaining())));
    return chunks;
  }
}
