package io.quorate.kv.tree;

import static io.quorate.kv.tree.TestTree.create;
import static io.quorate.kv.tree.TestTree.delete;
import static io.quorate.kv.tree.TestTree.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.state.KvStore;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuotasTest {
  private final TestTree tree = new TestTree();

  private void setQuota(String path, String limits) {
    String[] names = path.substring(1).split("/");
    for (int i = 1; i <= names.length; i++) {
      tree.run(create("/zookeeper/quota/" + String.join("/", Arrays.copyOf(names, i))));
    }
    tree.run(
        create("/zookeeper/quota" + path + "/zookeeper_limits"),
        set("/zookeeper/quota" + path + "/zookeeper_limits", limits),
        create("/zookeeper/quota" + path + "/zookeeper_stats"));
  }

  private String usage(String path) {
    return ((TreeRead.Data)
            tree.store.nodes().data("/zookeeper/quota" + path + "/zookeeper_stats", List.of()))
        .data()
        .map(Bytes::toUtf8)
        .orElseThrow();
  }

  private List<TreeError> errors(TreeChange... changes) {
    return Stream.of(tree.run(changes))
        .flatMap(List::stream)
        .map(result -> result instanceof TreeResult.Failed(var error) ? error : TreeError.OK)
        .toList();
  }

  @Test
  void the_first_quota_limits_the_next_request_of_the_same_command() {
    String limits = "/zookeeper/quota/a/zookeeper_limits";
    assertThat(
            errors(
                create("/a"),
                create("/zookeeper/quota/a"),
                create(limits),
                set(limits, "count=-1,bytes=-1=;countHardLimit=1"),
                create("/a/1")))
        .endsWith(TreeError.OK, TreeError.QUOTA_EXCEEDED);
  }

  /// Each node has four bytes.
  @Test
  void a_hard_limit_refuses_what_exceeds_it() {
    tree.run(create("/a"), create("/a-b"), create("/a/1"), create("/a/1/2"));
    setQuota("/a", "count=-1,bytes=-1=;byteHardLimit=17;countHardLimit=4");
    assertThat(usage("/a")).isEqualTo("count=3,bytes=12");
    assertThat(
            errors(
                set("/a/1", "123456789"),
                set("/a/1", "12345678"),
                create("/a/3"),
                set("/a", ""),
                create("/a/3"),
                set("/a/3", "12345"),
                create("/a/4"),
                create("/a-b/1"),
                delete("/a/3"),
                create("/a/4")))
        .containsExactly(
            TreeError.OK,
            TreeError.OK,
            TreeError.QUOTA_EXCEEDED,
            TreeError.OK,
            TreeError.OK,
            TreeError.OK,
            TreeError.QUOTA_EXCEEDED,
            TreeError.OK,
            TreeError.OK,
            TreeError.OK);
    assertThat(usage("/a")).isEqualTo("count=4,bytes=16");
  }

  /// A server asks several times a second, also while another thread executes a command.
  @Test
  void the_store_has_quotas_when_the_command_is_complete() throws Exception {
    tree.run(create("/zookeeper/quota/a"));
    TreeRequest limits = new TreeRequest(List.of(create("/zookeeper/quota/a/zookeeper_limits")));
    var _ =
        tree.store.execute(
            new Command.ChangeTree(
                tree.session, tree.attachment, tree.time, tree.identities, List.of(limits), true));
    assertThat(tree.store.hasNodeQuotas()).isFalse();
    tree.store.complete();
    assertThat(tree.store.hasNodeQuotas()).isTrue();
    assertThat(tree.restored().hasNodeQuotas()).isTrue();

    tree.run(delete("/zookeeper/quota/a/zookeeper_limits"));
    assertThat(tree.store.hasNodeQuotas()).isFalse();
  }

  @Test
  void the_store_has_quotas_until_the_last_one_is_deleted() {
    setQuota("/a", "count=1");
    setQuota("/b", "count=1");
    tree.run(set("/zookeeper/quota/b/zookeeper_limits", "count=2"));

    tree.run(delete("/zookeeper/quota/a/zookeeper_limits"));
    assertThat(tree.store.hasNodeQuotas()).isTrue();
    tree.run(delete("/zookeeper/quota/b/zookeeper_limits"));
    assertThat(tree.store.hasNodeQuotas()).isFalse();
  }

  /// Otherwise a server would conclude that all members know quotas.
  @Test
  void a_key_of_a_store_without_a_tree_is_no_quota() {
    KvStore store = new KvStore();
    var _ = store.apply(new Command.Put(TreeKeys.QUOTAS, Bytes.EMPTY));
    assertThat(store.hasNodeQuotas()).isFalse();
  }

  @Test
  void only_the_quota_of_the_nearest_node_counts() {
    tree.run(create("/a"), create("/a/b"));
    setQuota("/a", "countHardLimit=2");
    setQuota("/a/b", "count=1");
    assertThat(errors(create("/a/b/1"), create("/a/c")))
        .containsExactly(TreeError.OK, TreeError.QUOTA_EXCEEDED);
  }

  @Test
  void a_soft_limit_refuses_nothing() {
    tree.run(create("/a"), create("/b"));
    setQuota("/a", "count=2,bytes=100");
    setQuota("/b", "count=2,bytes=3");
    assertThat(errors(create("/a/1"))).containsExactly(TreeError.OK);
    assertThat(tree.store.nodes().quotas())
        .containsExactly(
            new Quota("/a", new QuotaLimits(2, 100, -1, -1), new QuotaUsage(2, 8)),
            new Quota("/b", new QuotaLimits(2, 3, -1, -1), new QuotaUsage(1, 4)))
        .extracting(Quota::isExceeded)
        .containsExactly(false, true);
  }

  @Test
  void a_deleted_or_unreadable_quota_limits_nothing() {
    tree.run(create("/a"));
    setQuota("/a", "countHardLimit=1");
    assertThat(errors(create("/a/1"))).containsExactly(TreeError.QUOTA_EXCEEDED);
    assertThat(errors(set("/zookeeper/quota/a/zookeeper_limits", "count=x,=;"), create("/a/1")))
        .containsOnly(TreeError.OK);
    tree.run(set("/zookeeper/quota/a/zookeeper_limits", "countHardLimit=1"));
    assertThat(errors(create("/a/2"))).containsExactly(TreeError.QUOTA_EXCEEDED);
    assertThat(errors(delete("/zookeeper/quota/a/zookeeper_limits"), create("/a/2")))
        .containsOnly(TreeError.OK);
  }

  /// All replicas must do the same, and some may have the last release.
  @Test
  void quotas_have_no_effect_before_all_members_know_them() {
    tree.hasQuotas = false;
    tree.run(create("/a"));
    setQuota("/a", "countHardLimit=1");
    assertThat(tree.store.hasNodeQuotas()).isFalse();
    assertThat(tree.store.nodes().quotas()).isEmpty();
    tree.hasQuotas = true;
    assertThat(errors(create("/a/1"))).containsExactly(TreeError.OK);
    tree.run(set("/zookeeper/quota/a/zookeeper_limits", "countHardLimit=1"));
    assertThat(tree.store.hasNodeQuotas()).isTrue();
    assertThat(errors(create("/a/2"))).containsExactly(TreeError.QUOTA_EXCEEDED);
  }

  /// ZooKeeper would stop at a quota of the root.
  @Test
  void the_root_has_no_quota() {
    tree.run(create("/zookeeper/quota/zookeeper_limits"));
    assertThat(errors(set("/zookeeper/quota/zookeeper_limits", "countHardLimit=1"), create("/a")))
        .containsOnly(TreeError.OK);
  }

  @Test
  void data_that_a_request_has_written_before_are_known() {
    tree.run(create("/a"));
    setQuota("/a", "byteHardLimit=10");
    TreeChange.Create empty =
        new TreeChange.Create(
            "/a/1", Optional.empty(), List.of(Acl.OPEN), TreeChange.Mode.PERSISTENT, 0);
    assertThat(tree.multi(empty, set("/a/1", "123456"), set("/a/1", "123456789012")))
        .noneMatch(TreeResult.Failed.class::isInstance);
  }
}
