package io.quorate.kv.tree;

import static io.quorate.kv.tree.TestTree.create;
import static io.quorate.kv.tree.TestTree.delete;
import static io.quorate.kv.tree.TestTree.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.Lease;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.TreeChange.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules of ZooKeeper, as its servers of version 3.9 follow them.
class TreeTest {
  private static final List<Identity> SUPER = List.of(new Identity("super", ""));

  private final TestTree tree = new TestTree();
  private final TreeReader reader = tree.store.nodes();

  private NodeStat stat(String path) {
    return ((TreeRead.Stat) reader.stat(path, SUPER)).stat();
  }

  @Test
  void a_list_of_children_ends_when_it_is_too_long() {
    var _ = tree.run(create("/a"), create("/a/x"), create("/a/y"), create("/a/z"));

    assertThat(((TreeRead.Children) reader.children("/a", SUPER, 9)).names())
        .containsExactly("x", "y");
  }

  private static List<Object> codes(List<TreeResult> results) {
    return results.stream()
        .map(result -> result instanceof TreeResult.Failed(var error) ? error : TreeError.OK)
        .map(Object.class::cast)
        .toList();
  }

  // ---- nodes

  @Test
  void a_node_is_created_changed_and_deleted() {
    List<TreeResult> results = tree.run(create("/a"), create("/a/b"), set("/a/b", "more"));
    assertThat(results.get(1))
        .isEqualTo(
            new TreeResult.Created("/a/b", new NodeStat(4, 4, 1_000, 1_000, 0, 0, 0, 0, 4, 0, 4)));
    assertThat(results.get(2))
        .isEqualTo(new TreeResult.Changed(new NodeStat(4, 5, 1_000, 1_000, 1, 0, 0, 0, 4, 0, 4)));
    assertThat(codes(tree.run(delete("/a"), delete("/a/b"), delete("/a"), delete("/a"))))
        .containsExactly(TreeError.NOT_EMPTY, TreeError.OK, TreeError.OK, TreeError.NO_NODE);
  }

  /// Five creations and one deletion: the next number is 5, and the version of the children is 6.
  @Test
  void the_next_number_is_that_of_children_ever_created() {
    tree.run(create("/a"), create("/a/1"), create("/a/2"), create("/a/3"), create("/a/4"));
    tree.run(create("/a/5"), delete("/a/2"), set("/a/3", "x"));
    assertThat(stat("/a").childrenVersion()).isEqualTo(6);
    assertThat(stat("/a").childCount()).isEqualTo(4);
    tree.multi(create("/a/lost-", Mode.PERSISTENT_SEQUENTIAL), delete("/missing"));
    assertThat(tree.run(create("/a/", Mode.EPHEMERAL_SEQUENTIAL)).getFirst())
        .isInstanceOfSatisfying(
            TreeResult.Created.class, made -> assertThat(made.path()).isEqualTo("/a/0000000005"));
  }

  @Test
  void the_nodes_of_a_new_tree_have_the_numbers_of_zookeeper() {
    assertThat(stat("/").childrenVersion()).isEqualTo(-1);
    assertThat(stat("/").childCount()).isEqualTo(1);
    assertThat(stat("/zookeeper").childrenVersion()).isEqualTo(-2);
    assertThat(reader.countDescendants("/", SUPER)).isEqualTo(new TreeRead.Count(3));
    assertThat(codes(tree.run(delete("/"), delete("/zookeeper"), set("/zookeeper/config", ""))))
        .containsExactly(TreeError.BAD_ARGUMENTS, TreeError.BAD_ARGUMENTS, TreeError.NO_AUTH);
    assertThat(tree.run(create("/a", Mode.PERSISTENT_SEQUENTIAL)).getFirst())
        .isInstanceOfSatisfying(
            TreeResult.Created.class, made -> assertThat(made.path()).isEqualTo("/a0000000000"));
  }

  /// The parent is looked for first.
  @ParameterizedTest
  @CsvSource({
    "'', BAD_ARGUMENTS",
    "a, BAD_ARGUMENTS",
    "a/b, NO_NODE",
    "/, NODE_EXISTS",
    "//, BAD_ARGUMENTS",
    "//a, BAD_ARGUMENTS",
    "/a/, NO_NODE",
    "/a/../b, NO_NODE",
    "/zookeeper/, BAD_ARGUMENTS",
    "/.., BAD_ARGUMENTS",
    "/., BAD_ARGUMENTS",
    "/..., OK",
    "/.a, OK",
    "/a\u0000b, BAD_ARGUMENTS",
    "'/a\u001f', BAD_ARGUMENTS",
    "/a\u0085, BAD_ARGUMENTS",
    "/\ud83d\ude00, BAD_ARGUMENTS",
    "/\ue000, BAD_ARGUMENTS",
    "/\ufff0, BAD_ARGUMENTS",
    "/\u4e2d, OK"
  })
  void paths_are_checked(String path, TreeError expected) {
    assertThat(codes(tree.run(create(path)))).containsExactly(expected);
  }

  @Test
  void an_ephemeral_node_has_no_children_and_ends_with_its_session() {
    tree.run(create("/a"), create("/a/b", Mode.EPHEMERAL), create("/c", Mode.EPHEMERAL));
    assertThat(codes(tree.run(create("/c/d"))))
        .containsExactly(TreeError.NO_CHILDREN_FOR_EPHEMERALS);
    assertThat(stat("/c").ephemeralOwner()).isEqualTo(TestTree.SESSION);
    tree.run(set("/c", "still ephemeral"));
    long before = tree.store.revision();
    tree.apply(new Command.RevokeLease(TestTree.SESSION));
    assertThat(tree.store.revision()).isEqualTo(before + 1);
    assertThat(NodeEvent.of(tree.store.changes().from(before + 1)))
        .containsExactly(
            new NodeEvent(NodeEvent.Type.DELETED, "/a/b", before + 1, List.of()),
            new NodeEvent(NodeEvent.Type.DELETED, "/c", before + 1, List.of()));
    assertThat(stat("/a").childCount()).isZero();
    assertThat(stat("/a").childrenZxid()).isEqualTo(before + 1);
  }

  @Test
  void a_session_with_many_nodes_ends_in_one_revision() {
    int count = 20_000;
    List<TreeRequest> requests = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      requests.add(new TreeRequest(List.of(create("/n" + i, Mode.EPHEMERAL))));
    }
    tree.answers(requests);
    assertThat(stat("/").childCount()).isEqualTo(count + 1);
    Command revoke = new Command.RevokeLease(TestTree.SESSION);
    assertThat(tree.store.takesLong(revoke)).isTrue();
    long before = tree.store.revision();
    tree.apply(revoke);
    assertThat(tree.store.revision()).isEqualTo(before + 1);
    assertThat(stat("/").childCount()).isEqualTo(1);
  }

  @Test
  void a_session_ends_in_parts_and_has_ended_after_the_first_one() {
    tree.run(create("/a", Mode.EPHEMERAL), create("/b", Mode.EPHEMERAL), create("/c"));
    tree.run(create("/d", Mode.EPHEMERAL), create("/e", Mode.EPHEMERAL));
    Command end = new Command.EndTreeSession(TestTree.SESSION, 0, 2);
    long before = tree.store.revision();

    assertThat(tree.apply(end)).isEqualTo(new KvResponse.RevokeLease(before + 1));
    assertThat(SessionEvent.of(tree.store.changes().from(before + 1)))
        .containsExactly(new SessionEvent(TestTree.SESSION, SessionEvent.ENDED));
    assertThat(change(TestTree.SESSION, tree.attachment)).isEqualTo(KvError.TREE_SESSION_ENDED);
    assertThat(attach(TestTree.SESSION, "password", 10, false))
        .isEqualTo(KvError.TREE_SESSION_ENDED);
    assertThat(attach(TestTree.SESSION, "password", 10, true)).isEqualTo(KvError.LEASE_EXISTS);
    assertThat(stat("/").childCount()).isEqualTo(5);

    tree.apply(end);
    assertThat(NodeEvent.of(tree.store.changes().from(before + 2)))
        .containsExactly(
            new NodeEvent(NodeEvent.Type.DELETED, "/b", before + 2, List.of()),
            new NodeEvent(NodeEvent.Type.DELETED, "/d", before + 2, List.of()));
    assertThat(tree.apply(new Command.EndTreeSession(TestTree.SESSION, 7, 2)))
        .isEqualTo(KvError.LEASES_TAKEN_OVER);
    tree.apply(end);
    assertThat(tree.store.lease(TestTree.SESSION)).isEmpty();
    assertThat(stat("/").childCount()).isEqualTo(2);
    assertThat(tree.apply(end)).isEqualTo(KvError.LEASE_NOT_FOUND);
  }

  /// Renewals ask while another thread executes a command, and must not read what that changes.
  @Test
  void a_session_lives_until_the_first_part_of_its_end_is_complete() {
    tree.run(create("/a", Mode.EPHEMERAL), create("/b", Mode.EPHEMERAL));
    var _ = tree.store.execute(new Command.EndTreeSession(TestTree.SESSION, 0, 2));
    assertThat(tree.store.livingLease(TestTree.SESSION)).isPresent();
    tree.store.complete();
    assertThat(tree.store.livingLease(TestTree.SESSION)).isEmpty();

    tree.apply(new Command.EndTreeSession(TestTree.SESSION, 0, 2));
    var _ = attach(TestTree.SESSION, "password", 10, true);
    assertThat(tree.store.livingLease(TestTree.SESSION)).as("a new session").isPresent();
  }

  @Test
  void a_restored_store_knows_which_sessions_have_ended_in_part() throws Exception {
    tree.run(create("/a", Mode.EPHEMERAL), create("/b", Mode.EPHEMERAL));
    assertThat(tree.restored().livingLease(TestTree.SESSION)).isPresent();
    tree.apply(new Command.EndTreeSession(TestTree.SESSION, 0, 2));
    assertThat(tree.restored().lease(TestTree.SESSION)).isPresent();
    assertThat(tree.restored().livingLease(TestTree.SESSION)).isEmpty();
  }

  @Test
  void old_versions_are_dropped() {
    tree.run(create("/a"));
    for (int i = 0; i < 300; i++) {
      tree.run(IntStream.range(0, 100).mapToObj(n -> set("/a", "" + n)).toArray(TreeChange[]::new));
    }
    assertThat(tree.store.compactRevision()).isBetween(20_000L, 26_000L);
  }

  // ---- multi

  @Test
  void a_multi_changes_everything_or_nothing() {
    assertThat(codes(tree.multi(create("/a"), create("/a/b"), set("/a/b", "x"), delete("/a/b"))))
        .containsOnly(TreeError.OK);
    long revision = tree.store.revision();
    assertThat(codes(tree.multi(create("/b"), create("/a"), create("/c"), create("/d"))))
        .containsExactly(
            TreeError.OK,
            TreeError.NODE_EXISTS,
            TreeError.RUNTIME_INCONSISTENCY,
            TreeError.RUNTIME_INCONSISTENCY);
    assertThat(tree.multi()).isEmpty();
    assertThat(tree.store.revision()).isEqualTo(revision);
    assertThat(reader.stat("/b", SUPER)).isEqualTo(new TreeRead.Failed(TreeError.NO_NODE));
  }

  // ---- permissions

  @ParameterizedTest
  @CsvSource({
    "world, anyone, OK",
    "world, other, INVALID_ACL",
    "auth, '', OK",
    "digest, user:hash, OK",
    "digest, user, INVALID_ACL",
    "ip, 10.0.0.0/8, OK",
    "ip, 10.0.0.0/33, INVALID_ACL",
    "ip, fd00::/16, OK",
    "ip, host, INVALID_ACL",
    "x509, 'CN=a', OK",
    "x509, a, INVALID_ACL",
    "sasl, user/host@REALM, OK",
    "sasl, user@host@REALM, INVALID_ACL",
    "super, '', INVALID_ACL",
    "unknown, a, INVALID_ACL"
  })
  void lists_of_permissions_are_checked(String scheme, String id, TreeError expected) {
    tree.identities = List.of(new Identity("digest", "user:hash"));
    assertThat(codes(tree.run(create("/a", new Acl(Acl.ALL, scheme, id)))))
        .containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "ip, 10.0.0.0/8, ip, 10.200.1.1, true",
    "ip, 10.0.0.0/8, ip, 11.0.0.1, false",
    "ip, 10.1.2.3, ip, 10.1.2.3, true",
    "ip, 10.1.2.3, ip, 10.1.2.4, false",
    "ip, 10.128.0.0/9, ip, 10.127.0.1, false",
    "ip, 0.0.0.0/0, ip, '::1', false",
    "ip, 'fd00:1::/32', ip, 'fd00:1:0:0:0:0:0:7', true",
    "ip, 'fd00:1::/32', ip, 'fd00:2::7', false",
    "digest, a:b, digest, a:b, true",
    "digest, a:b, sasl, a:b, false",
    "x509, CN=a, x509, CN=a, true",
    "digest, a:b, super, '', true"
  })
  void a_client_needs_an_identity_of_the_list(
      String scheme, String id, String clientScheme, String clientId, boolean allowed) {
    tree.run(create("/a", new Acl(Acl.WRITE | Acl.READ, scheme, id)));
    tree.identities = List.of(new Identity(clientScheme, clientId));
    TreeError expected = allowed ? TreeError.OK : TreeError.NO_AUTH;
    assertThat(codes(tree.run(set("/a", "x")))).containsExactly(expected);
    assertThat(reader.data("/a", tree.identities) instanceof TreeRead.Data).isEqualTo(allowed);
  }

  @Test
  void each_operation_needs_its_permission() {
    tree.run(create("/r", new Acl(Acl.READ, "world", "anyone")));
    tree.run(create("/c", new Acl(Acl.CREATE, "world", "anyone")), create("/c/d"));
    assertThat(
            codes(
                tree.run(
                    set("/r", "x"),
                    create("/r/a"),
                    new TreeChange.Check("/r", 0),
                    new TreeChange.SetAcl("/r", List.of(Acl.OPEN), -1),
                    delete("/c/d"),
                    new TreeChange.Check("/c", 0),
                    delete("/r"))))
        .containsExactly(
            TreeError.NO_AUTH,
            TreeError.NO_AUTH,
            TreeError.OK,
            TreeError.NO_AUTH,
            TreeError.NO_AUTH,
            TreeError.NO_AUTH,
            TreeError.OK);
  }

  @Test
  void only_an_administrator_sees_hashes() {
    Acl all = new Acl(Acl.ALL, "digest", "user:hash");
    Acl read = new Acl(Acl.READ, "ip", "10.1.2.3");
    tree.run(create("/a", all, read));
    NodeStat stat = stat("/a");
    assertThat(reader.acl("/a", List.of(new Identity("digest", "user:hash"))))
        .isEqualTo(new TreeRead.Permissions(List.of(all, read), stat));
    assertThat(reader.acl("/a", List.of(new Identity("ip", "10.1.2.3"))))
        .isEqualTo(
            new TreeRead.Permissions(List.of(new Acl(Acl.ALL, "digest", "user:x"), read), stat));
    assertThat(reader.acl("/a", List.of())).isEqualTo(new TreeRead.Failed(TreeError.NO_AUTH));
  }

  // ---- sessions

  @Test
  void another_attachment_ends_the_former_one() {
    var again = new Command.AttachTreeSession(TestTree.SESSION, TestTree.PASSWORD, 20, false);
    tree.apply(again);
    assertThat(tree.store.lease(TestTree.SESSION)).map(Lease::ttl).contains(10L);
    assertThat(change(TestTree.SESSION, tree.attachment)).isEqualTo(KvError.TREE_SESSION_ENDED);
    assertThat(change(5, tree.store.revision())).isEqualTo(KvError.TREE_SESSION_ENDED);
  }

  private Object change(long session, long attachment) {
    return tree.apply(
        new Command.ChangeTree(
            session, attachment, 0, List.of(), List.of(new TreeRequest(List.of())), true));
  }

  @Test
  void a_session_is_attached_only_with_its_password() {
    assertThat(attach(TestTree.SESSION, "other", 10, false)).isEqualTo(KvError.TREE_SESSION_ENDED);
    assertThat(attach(TestTree.SESSION, "", 10, false)).isEqualTo(KvError.TREE_SESSION_ENDED);
    assertThat(attach(5, "password", 10, false)).isEqualTo(KvError.TREE_SESSION_ENDED);
    assertThat(attach(TestTree.SESSION, "password", 10, true)).isEqualTo(KvError.LEASE_EXISTS);
    assertThat(attach(0, "password", 10, true)).isEqualTo(KvError.TREE_SESSION_ENDED);
    assertThat(attach(5, "password", 0, true)).isEqualTo(KvError.TREE_SESSION_ENDED);
  }

  private Object attach(long session, String password, long ttl, boolean isNew) {
    return tree.apply(new Command.AttachTreeSession(session, Bytes.utf8(password), ttl, isNew));
  }

  // ---- other clients of the keyspace

  @ParameterizedTest
  @ValueSource(strings = {"/a", "\0tree", "other"})
  void plain_writes_cannot_break_a_tree(String name) {
    Command.Put put = new Command.Put(Bytes.utf8(name), Bytes.EMPTY);
    TransactionPart part = new TransactionPart(List.of(), List.of(put));
    long revision = tree.store.revision();
    for (Command command :
        List.of(
            put,
            new Command.DeleteRange(put.key()),
            new Command.Txn(List.of(), List.of(put), List.of()),
            new Command.Commit(part),
            new Command.Prepare(put.key(), Bytes.EMPTY, part))) {
      assertThat(tree.apply(command)).isEqualTo(KvError.HAS_TREE);
    }
    assertThat(tree.store.revision()).isEqualTo(revision);
  }

  @Test
  void a_restored_store_knows_that_it_has_a_tree() throws Exception {
    List<Bytes> chunks = new ArrayList<>();
    tree.store.snapshot().writeTo(chunk -> chunks.add(Bytes.copyOf(chunk, chunk.remaining())));

    KvStore restored = KvStore.restore(chunks);

    assertThat(restored.hasTree()).isTrue();
    assertThat(restored.apply(new Command.Put(Bytes.utf8("a"), Bytes.EMPTY)))
        .isEqualTo(KvError.HAS_TREE);
  }

  @Test
  void a_keyspace_with_other_keys_gets_no_tree() {
    Command attach = new Command.AttachTreeSession(1, Bytes.EMPTY, 10, true);
    Command.Put put = new Command.Put(Bytes.utf8("a"), Bytes.EMPTY);
    KvStore used = new KvStore();
    used.apply(put);
    assertThat(used.apply(attach)).isEqualTo(KvError.HAS_OTHER_KEYS);
    KvStore locked = new KvStore();
    TransactionPart part = new TransactionPart(List.of(), List.of(put));
    locked.apply(new Command.Prepare(put.key(), Bytes.EMPTY, part));
    assertThat(locked.apply(attach)).isEqualTo(KvError.HAS_OTHER_KEYS);
  }
}
