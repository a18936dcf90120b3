package io.quorate.kv.tree;

import static io.quorate.kv.tree.TestTree.create;
import static io.quorate.kv.tree.TestTree.delete;
import static io.quorate.kv.tree.TestTree.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.TreeChange.Mode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SubtreeRestoreTest {
  private static final Acl LOCAL = new Acl(Acl.ALL, "ip", "10.1.2.3");

  private final TestTree tree = new TestTree();
  private Subtree subtree = new Subtree("/a");

  @BeforeEach
  void createApplications() {
    change(create("/a"), create("/a/x"), create("/a-b"), create("/ab"));
  }

  private void change(TreeChange... changes) {
    tree.time++;
    assertThat(tree.run(changes)).noneMatch(TreeResult.Failed.class::isInstance);
  }

  private ExportedTree copy() {
    ExportedTree copy = new ExportedTree();
    tree.store.changes().from(1).forEachRemaining(change -> copy.add(change.kv()));
    return copy;
  }

  /// As after a recovery, which has skipped a billion zxids.
  private SubtreePlan plan(ExportedTree backup) {
    return new SubtreePlan(
        subtree, backup, copy(), SubtreePlan.defaultBump(subtree, copy(), 1_000_000_000));
  }

  private List<TreeError> apply(int bump, List<RestoredNode> nodes, List<String> deletions) {
    var result =
        tree.apply(new Command.RestoreNodes(subtree.root(), tree.time, bump, nodes, deletions));
    return ((KvResponse.ChangeTree) result)
        .answers().stream()
            .map(answer ->
                answer.results().getFirst() instanceof TreeResult.Failed(var error)
                    ? error
                    : TreeError.OK)
            .toList();
  }

  private List<TreeError> apply(SubtreePlan plan) {
    return apply(plan.bump(), plan.writes(), plan.deletions());
  }

  private void restore(ExportedTree backup) {
    assertThat(apply(plan(backup))).containsOnly(TreeError.OK);
    assertThat(plan(backup).writes()).isEmpty();
    assertThat(plan(backup).deletions()).isEmpty();
  }

  private ImportedNode node(String path) {
    return copy().nodes().stream().filter(node -> node.path().equals(path)).findAny().orElseThrow();
  }

  private List<String> paths() {
    return copy().nodes().stream().map(ImportedNode::path).filter(subtree::contains).toList();
  }

  @Test
  void only_the_differences_in_the_subtree_cause_events() throws Exception {
    change(create("/a/gone", LOCAL), create("/a/acl", LOCAL), create("/a/null"));
    change(new TreeChange.SetData("/a/null", Optional.empty(), -1));
    ExportedTree backup = copy();
    change(delete("/a/gone"), set("/a/null", ""), create("/a/new"), create("/a/new/er"));
    change(new TreeChange.SetAcl("/a/acl", List.of(Acl.OPEN), -1), set("/ab", "2"), delete("/a-b"));
    long before = tree.store.revision();

    restore(backup);

    assertThat(NodeEvent.of(tree.store.changes().from(before + 1)))
        .extracting(
            event -> "%d %s %s".formatted(event.zxid() - before, event.type(), event.path()))
        .containsExactly(
            "2 CREATED /a/gone",
            "2 DATA_CHANGED /a/gone",
            "3 DATA_CHANGED /a/null",
            "4 DELETED /a/new/er",
            "5 DELETED /a/new");
    assertThat(node("/a/null").data()).isEmpty();
    assertThat(node("/a/null").stat().version()).isEqualTo(3);
    assertThat(node("/a/acl").stat().aclVersion()).isEqualTo(2);
    assertThat(node("/a/gone").acl()).containsExactly(LOCAL);
    assertThat(node("/a").stat().childCount()).isEqualTo(4);
    assertThat(tree.restored().nodes().data("/a/gone", tree.identities))
        .isEqualTo(tree.store.nodes().data("/a/gone", tree.identities));
  }

  @Test
  void lost_counters_rise_with_each_restore_also_if_the_znode_was_created_again() {
    ExportedTree backup = copy();
    for (int round = 0; round < 10; round++) {
      change(set("/a/x", "2"), create("/a/x/y"), delete("/a/x/y"));
      change(new TreeChange.SetAcl("/a/x", List.of(LOCAL), -1));
      NodeStat last = node("/a/x").stat();
      change(delete("/a/x"));
      if (round % 2 == 1) {
        change(create("/a/x"), create("/a/x/z"));
      }

      restore(backup);

      NodeStat now = node("/a/x").stat();
      assertThat(now.version()).isGreaterThan(last.version());
      assertThat(now.aclVersion()).isGreaterThan(last.aclVersion());
      assertThat(now.childrenVersion()).isGreaterThan(last.childrenVersion());
      assertThat(now.createdZxid()).isGreaterThan(last.childrenZxid());
      assertThat(now.childCount()).isZero();
      backup = round % 3 == 2 ? copy() : backup;
    }
  }

  @Test
  void a_bump_that_comes_close_to_an_overflow_is_refused() {
    ExportedTree backup = copy();
    change(delete("/a/x"));
    assertThat(apply(new SubtreePlan(subtree, backup, copy(), 500_000_000)))
        .containsOnly(TreeError.OK);
    ExportedTree later = copy();
    change(delete("/a/x"));
    assertThatThrownBy(() -> plan(later)).hasMessageContainingAll("/a/x", "at most 286870911");
  }

  @Test
  void ephemeral_znodes_neither_return_nor_vanish() {
    change(create("/a/old", Mode.EPHEMERAL));
    ExportedTree backup = copy();
    change(delete("/a/old"), create("/a/n"), create("/a/n/lock", Mode.EPHEMERAL), create("/a/n/z"));
    restore(backup);
    assertThat(paths()).containsExactly("/a", "/a/n", "/a/n/lock", "/a/x");
    assertThat(plan(backup).kept()).isEqualTo(2);

    change(delete("/a/x"), create("/a/x", Mode.EPHEMERAL));
    assertThatThrownBy(() -> plan(backup)).hasMessageContaining("session 0x8000000000000001");
  }

  @Test
  void containers_return_with_their_first_child_and_a_ttl_begins_again() {
    change(create("/a/c", Mode.CONTAINER), create("/a/c-new", Mode.CONTAINER), create("/a/c/1"));
    change(create("/a/ttl", Mode.PERSISTENT_WITH_TTL));
    ExportedTree backup = copy();
    change(
        delete("/a/c/1"), delete("/a/c"), delete("/a/c-new"), delete("/a/ttl"), create("/a/ttl"));
    tree.time += 5_000;
    assertThat(List.of(0, 1, 2, 3)).filteredOn(plan(backup)::joinsPrevious).containsExactly(1);

    restore(backup);

    assertThat(tree.store.nodes().unused(tree.time + 999, 9)).isEmpty();
    change(delete("/a/c/1"));
    assertThat(tree.store.nodes().unused(tree.time + 999, 9))
        .extracting(UnusedNode::path)
        .containsExactly("/a/c", "/a/ttl");
  }

  @Test
  void only_missing_ancestors_return() {
    subtree = new Subtree("/a/p/app");
    change(create("/a/p", LOCAL), create("/a/p/app"), create("/a/p/other"));
    ExportedTree backup = copy();
    change(delete("/a/p/app"), delete("/a/p/other"), delete("/a/p"), set("/a", "later"));
    restore(backup);
    assertThat(node("/a/p").acl()).containsExactly(LOCAL);
    assertThat(node("/a/p").stat().childCount()).isEqualTo(1);
    assertThat(node("/a").data()).contains(Bytes.utf8("later"));
  }

  @Test
  void a_plan_that_clients_have_overtaken_breaks_no_rule() {
    change(create("/a/x/y"), create("/a/x/y/z"));
    ExportedTree backup = copy();
    change(delete("/a/x/y/z"), delete("/a/x/y"), delete("/a/x"), create("/a/m"), create("/a/n"));
    SubtreePlan plan = plan(backup);
    change(
        create("/a/x", Mode.EPHEMERAL),
        create("/a/n/1"),
        delete("/a/m"),
        create("/a/m", Mode.EPHEMERAL));
    List<ImportedNode> before = copy().nodes();

    assertThat(apply(plan))
        .containsExactly(
            TreeError.NODE_EXISTS,
            TreeError.NO_CHILDREN_FOR_EPHEMERALS,
            TreeError.NO_NODE,
            TreeError.NOT_EMPTY,
            TreeError.NODE_EXISTS);
    subtree = new Subtree("/ab");
    assertThat(apply(plan)).containsOnly(TreeError.BAD_ARGUMENTS);
    assertThat(copy().nodes()).isEqualTo(before);
  }

  @Test
  void a_backup_without_an_acl_or_a_parent_is_refused() {
    change(create("/a/x/y"));
    Attributes attributes = Attributes.of(create("/a/x/y"), tree.time, List.of(Acl.OPEN));
    for (Bytes key :
        List.of(TreeKeys.node("/a/x"), TreeKeys.attributes(TreeKeys.node("/a/x/y"), attributes))) {
      ExportedTree backup = copy();
      backup.add(KeyValue.deletion(key, 99));
      assertThatThrownBy(() -> plan(backup))
          .hasMessageContaining("the parent or the ACL of /a/x/y");
    }
  }

  @Test
  void a_store_without_a_tree_refuses_the_command() {
    assertThat(
            new KvStore()
                .apply(new Command.RestoreNodes(subtree.root(), 1, 1, List.of(), List.of())))
        .isEqualTo(KvError.HAS_OTHER_KEYS);
  }
}
