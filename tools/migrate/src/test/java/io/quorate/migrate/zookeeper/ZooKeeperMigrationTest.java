package io.quorate.migrate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.Access;
import io.quorate.client.Endpoint;
import io.quorate.migrate.etcd.MigrationException;
import io.quorate.migrate.etcd.MigrationListener;
import io.quorate.migrate.etcd.MigrationProgress;
import io.quorate.migrate.etcd.MigrationProgress.Followed.State;
import io.quorate.server.TestServer;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SystemTest;
import io.quorate.zookeeper.RealZooKeeper;
import io.quorate.zookeeper.TestKdc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Copies from a real ZooKeeper to a server, both in this process.
@SystemTest
@Timeout(120)
class ZooKeeperMigrationTest {
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final AuthInfo ADMIN = new AuthInfo("digest", "admin:secret");

  @TempDir private Path folder;
  private final LinkedBlockingQueue<MigrationProgress> progress = new LinkedBlockingQueue<>();
  private final List<String> notes = new CopyOnWriteArrayList<>();

  /// Runs on the thread of the migration.
  private ThrowingConsumer<MigrationProgress> onProgress = _ -> {};

  private RealZooKeeper zooKeeper;
  private TestServer quorate;
  private int port;
  private ZooKeeper source;
  private ZooKeeper target;

  @BeforeEach
  void start() throws Exception {
    port = FreePorts.find(1).getFirst();
    quorate =
        TestServer.alone(
            folder.resolve("quorate"),
            TestServer.TIGHT,
            "--zookeeper-listen=127.0.0.1:" + port,
            "--zookeeper-super-digest="
                + DigestAuthenticationProvider.generateDigest(ADMIN.secret()));
    zooKeeper = new RealZooKeeper(folder.resolve("zookeeper"));
    source = client(zooKeeper.port());
    target = client(port);
  }

  @AfterEach
  void stop() throws InterruptedException {
    source.close();
    target.close();
    zooKeeper.close();
    quorate.close();
  }

  private static ZooKeeper client(int port) throws IOException {
    ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, TIMEOUT_MILLIS, _ -> {});
    client.addAuthInfo(ADMIN.scheme(), ADMIN.secret().getBytes(UTF_8));
    return client;
  }

  @Test
  void nodes_are_copied_with_data_permissions_and_sequence_numbers() throws Exception {
    create(source, "/app", "data");
    source.create("/app/null", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    source.create("/app/empty", new byte[0], Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
    source.create("/private", bytes("p"), Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    source.create("/private/below", bytes("b"), Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    source.create("/session", bytes("s"), Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    create(source, "/closed", "");
    create(source, "/closed/before", "");
    source.setACL("/closed", Ids.READ_ACL_UNSAFE, -1);
    create(source, "/queue", "");
    for (int i = 0; i < 60; i++) {
      String path = sequential(source);
      if (i % 2 == 0) {
        source.delete(path, -1);
      }
    }

    assertThat(migrate(false))
        .singleElement()
        .asString()
        .startsWith("not copied: 1 ephemeral znodes")
        .endsWith("(such as /session)");
    Map<String, String> expected = nodes(source);
    expected.remove("/session");
    assertThat(nodes(target)).isEqualTo(expected);
    assertThat(sequential(target)).isEqualTo("/queue/item-0000000060");
  }

  @Test
  void changes_are_followed_until_the_migration_is_interrupted() throws Exception {
    create(source, "/a", "1");
    create(source, "/a/b", "1");
    create(source, "/queue", "");
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Thread migration =
        new Thread(() -> {
          try (TreeMigration running = migration(false, false, ADMIN)) {
            running.run();
          } catch (InterruptedException _) {
            ended.complete(null);
          } catch (IOException | RuntimeException e) {
            ended.completeExceptionally(e);
          }
        });
    migration.start();
    awaitEqual(0);
    source.setData("/a", bytes("2"), -1);
    source.delete("/a/b", -1);
    create(source, "/a/c", "1");
    create(source, "/a/c/d", "1");
    sequential(source);
    source.delete(sequential(source), -1);
    awaitEqual(zxid(source));
    assertThat(nodes(target)).isEqualTo(nodes(source));
    migration.interrupt();
    ended.get();

    // The same command continues, also with what has changed meanwhile.
    source.delete("/a/c/d", -1);
    source.delete("/a/c", -1);
    source.setACL("/queue", Ids.OPEN_ACL_UNSAFE, -1);
    source.setACL("/a", Ids.CREATOR_ALL_ACL, -1);
    assertThat(migrate(false)).isEmpty();
    assertThat(nodes(target)).isEqualTo(nodes(source));
    assertThat(sequential(target)).isEqualTo("/queue/item-0000000002");
  }

  @Test
  void a_target_that_other_clients_use_is_not_overwritten() throws Exception {
    create(target, "/mine", "1");
    assertThatThrownBy(() -> migrate(false))
        .isInstanceOf(MigrationException.class)
        .hasMessageStartingWith("the target is not empty (1 znodes below /)");
    create(source, "/a", "1");
    migrate(true);
    assertThat(nodes(target)).isEqualTo(nodes(source));

    target.setData("/a", bytes("of a client that has moved"), -1);
    assertThatThrownBy(() -> migrate(false))
        .isInstanceOf(MigrationException.class)
        .hasMessageStartingWith("another client has changed the target (znode /a)");
    assertThat(target.getData("/a", false, null)).isEqualTo(bytes("of a client that has moved"));
  }

  @Test
  void a_client_that_moves_ends_the_migration() throws Exception {
    create(source, "/a", "1");
    try (TreeMigration running = migration(false, false, ADMIN)) {
      CompletableFuture<Void> moved =
          CompletableFuture.runAsync(() -> {
            awaitEqual(0);
            create(target, "/b", "of a client that has moved");
          });
      assertThatThrownBy(running::run)
          .isInstanceOf(MigrationException.class)
          .hasMessageStartingWith("another client has changed the target (znode /b)");
      moved.get();
    }
    assertThat(target.exists("/b", false)).isNotNull();
  }

  @Test
  void what_may_not_be_read_is_reported() throws Exception {
    source.create("/private", bytes("p"), Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    ACL admin = new ACL(Perms.ALL, source.getACL("/private", new Stat()).getFirst().getId());
    ACL readers = new ACL(Perms.READ, new Id("world", "anyone"));
    source.create("/readable", bytes("r"), Arrays.asList(admin, readers), CreateMode.PERSISTENT);
    try (TreeMigration anonymous = migration(false, true)) {
      assertThatThrownBy(anonymous::run).hasMessageStartingWith("the copy is incomplete");
      assertThat(states()).containsOnly(State.INCOMPLETE);
      assertThat(notes).singleElement().asString().startsWith("so far not copied: 2 znodes");
      assertThat(anonymous.notCopied())
          .singleElement()
          .asString()
          .startsWith("not copied: 2 znodes that cannot be read");
    }
    assertThat(nodes(target)).containsOnlyKeys("/");
    assertThat(migrate(false)).isEmpty();
    assertThat(nodes(target)).isEqualTo(nodes(source));
  }

  @Test
  void a_busy_source_is_caught_up_with_and_equal_only_after_a_comparison_at_rest()
      throws Exception {
    create(source, "/queue", "");
    create(source, "/a", "");
    onProgress =
        _ -> {
          if (states().size() < 2) {
            sequential(source);
          } else if (source.exists("/a", false).getAversion() == 0) {
            source.setACL("/a", Ids.CREATOR_ALL_ACL, -1); // causes no event
          }
        };

    migrate(false);

    assertThat(states()).startsWith(State.CAUGHT_UP, State.CAUGHT_UP).endsWith(State.EQUAL);
    assertThat(nodes(target)).isEqualTo(nodes(source));
  }

  @Test
  void a_protected_znode_that_is_deleted_is_no_longer_missed() throws Exception {
    source.create("/private", bytes("p"), Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    onProgress =
        _ -> {
          if (!notes.isEmpty() && source.exists("/private", false) != null) {
            source.delete("/private", -1);
            create(source, "/public", "");
          }
        };
    try (TreeMigration anonymous = migration(false, true)) {
      anonymous.run();
    }
    assertThat(states()).endsWith(State.EQUAL);
  }

  @Test
  void a_deep_subtree_that_only_the_target_has_is_deleted() throws Exception {
    List.of("/a", "/a/b", "/a/b/c", "/a/b/c/d").forEach(path -> create(target, path, ""));
    migrate(true);
    assertThat(nodes(target)).containsOnlyKeys("/");
  }

  @Test
  void a_protected_subtree_that_only_the_target_has_is_a_difference() throws Exception {
    target.create("/private", bytes("p"), Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    create(target, "/private/below", "");
    try (TreeMigration anonymous = migration(true, true)) {
      assertThatThrownBy(anonymous::run).hasMessageStartingWith("the copy is incomplete");
    }
  }

  @Test
  void a_chroot_is_copied_while_other_programs_write_beside_it_on_both_sides() throws Exception {
    List.of("/app", "/app/zookeeper", "/queue").forEach(path -> create(source, path, path));
    create(target, "/queue", "");
    onProgress =
        _ -> {
          sequential(source);
          sequential(target);
          if (source.exists("/app/later", false) == null) {
            create(source, "/app/later", "");
          }
        };

    migrate("/app", "/moved/here");

    assertThat(target.getChildren("/moved/here", false)).containsOnly("zookeeper", "later");
    assertThat(target.getData("/moved/here", false, null)).isEqualTo(bytes("/app"));
    assertThatThrownBy(() -> migrate("/queue", "/moved/here"))
        .hasMessageStartingWith("the target is not empty (2 znodes below /moved/here)");
    assertThatThrownBy(() -> migrate("/typo", "/moved/here"))
        .hasMessageStartingWith("the source has no znode /typo");
  }

  @Test
  void a_chroot_does_not_replace_the_reserved_znodes_of_the_target() throws Exception {
    List.of("/app", "/app/a", "/app/zookeeper").forEach(path -> create(source, path, path));
    assertThatThrownBy(() -> migrate("/app", "/")).hasMessageStartingWith("the copy is incomplete");
    source.delete("/app/zookeeper", -1);
    migrate("/app", "/");
    assertThat(nodes(target)).containsOnlyKeys("/", "/a");
    assertThat(target.getData("/zookeeper", false, null)).isEmpty();
  }

  private List<State> states() {
    return progress.stream()
        .filter(MigrationProgress.Followed.class::isInstance)
        .map(each -> ((MigrationProgress.Followed) each).state())
        .toList();
  }

  private void migrate(String from, String to) throws IOException, InterruptedException {
    try (TreeMigration migration =
        new TreeMigration(
            ensemble(zooKeeper.port(), from),
            ensemble(port, to),
            new TreeMigration.Options(List.of(), false, true),
            listener())) {
      migration.run();
    }
  }

  private TreeMigration migration(boolean overwrite, boolean untilEqual, AuthInfo... authInfos)
      throws IOException, InterruptedException {
    return new TreeMigration(
        ensemble(zooKeeper.port()),
        ensemble(port),
        new TreeMigration.Options(List.of(authInfos), overwrite, untilEqual),
        listener());
  }

  private MigrationListener listener() {
    return new MigrationListener() {
      @Override
      public void progress(MigrationProgress each) {
        progress.add(each);
        onProgress.accept(each);
      }

      @Override
      public void note(String message) {
        notes.add(message);
      }
    };
  }

  /// Copies until both sides are equal, and returns what could not be copied.
  private List<String> migrate(boolean overwrite) throws IOException, InterruptedException {
    try (TreeMigration migration = migration(overwrite, true, ADMIN)) {
      migration.run();
      return migration.notCopied();
    }
  }

  private void awaitEqual(long zxid) {
    try {
      while (!(progress.take() instanceof MigrationProgress.Followed(long reached, State state)
          && state == State.EQUAL
          && reached >= zxid)) {}
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long zxid(ZooKeeper client) throws KeeperException, InterruptedException {
    return client.setData("/a", client.getData("/a", false, null), -1).getMzxid();
  }

  private static void create(ZooKeeper client, String path, String data) {
    try {
      client.create(path, bytes(data), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    } catch (KeeperException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String sequential(ZooKeeper client) throws KeeperException, InterruptedException {
    return client.create(
        "/queue/item-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
  }

  /// All nodes with their data and permissions.
  private static Map<String, String> nodes(ZooKeeper client)
      throws KeeperException, InterruptedException {
    Map<String, String> all = new TreeMap<>();
    collect(client, "/", all);
    return all;
  }

  private static void collect(ZooKeeper client, String path, Map<String, String> all)
      throws KeeperException, InterruptedException {
    String data = Arrays.toString(client.getData(path, false, null));
    all.put(path, data + client.getACL(path, new Stat()));
    for (String name : client.getChildren(path, false)) {
      if (!name.equals("zookeeper")) {
        collect(client, path.equals("/") ? "/" + name : path + "/" + name, all);
      }
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static Ensemble ensemble(int port) {
    return ensemble(port, "/");
  }

  private static Ensemble ensemble(int port, String chroot) {
    return new Ensemble(
        List.of(new Endpoint("127.0.0.1", port)), new Chroot(chroot), Optional.empty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_side_can_require_tls_and_a_login(boolean usesKerberos) throws Exception {
    int secure = FreePorts.find(1).getFirst();
    create(source, "/app", "data");
    try (TestKdc kdc = new TestKdc(folder);
        TestServer server =
            TestServer.alone(
                folder.resolve("secure"),
                TestServer.TIGHT,
                "--zookeeper-tls-listen=127.0.0.1:" + secure,
                "--auto-tls",
                "--zookeeper-require-auth=sasl",
                "--zookeeper-kerberos-keytab=" + kdc.serverKeytab(),
                "--zookeeper-sasl-users-file="
                    + Files.writeString(folder.resolve("users"), "ann:secret"))) {
      String options =
          usesKerberos
              ? "com.sun.security.auth.module.Krb5LoginModule required "
                  + kdc.clientLogin().entrySet().stream()
                      .map(each -> "%s=\"%s\"".formatted(each.getKey(), each.getValue()))
                      .collect(Collectors.joining(" "))
              : "org.apache.zookeeper.server.auth.DigestLoginModule required username=ann password=secret";
      JaasLogin login =
          new JaasLogin(
              Files.writeString(folder.resolve("jaas.conf"), "Client { %s; };".formatted(options)));
      List<Endpoint> servers =
          new Access(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), true)
              .to(List.of(new Endpoint("localhost", secure)));

      try (TreeMigration migration =
          new TreeMigration(
              ensemble(zooKeeper.port()),
              new Ensemble(servers, Chroot.NONE, Optional.of(login)),
              new TreeMigration.Options(List.of(), false, true),
              listener())) {
        migration.run();
      }

      server.await("the znode and the marker", () -> server.metric("zk_znode_count") == 6);
    }
  }
}
