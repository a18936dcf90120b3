package io.quorate.app;

import static io.quorate.app.ArchivedServer.ARCHIVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.archive.ArchiveStatus;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.keyspace.BeginRestoreRequest;
import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.api.keyspace.RestorePlan;
import io.quorate.api.keyspace.TenantIdentity;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.DirectoryStore;
import io.quorate.archive.write.Archiver;
import io.quorate.archive.write.Host;
import io.quorate.cli.archive.KeptData;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyspaceOptions;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SlowTest;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Saved data belong to a tenant's identity, and not to its name.
class TenantRestoreTest {
  @TempDir private Path folder;
  private ArchivedServer server;

  @BeforeEach
  void createKeyspace() {
    server = new ArchivedServer(folder);
    server.ask(
        0,
        "keyspace create red --quota-bytes 50000000 --requests-per-second 7000 --retention 1h --replicas 1 --engine multi-paxos");
    server.ask(0, "put payroll first --keyspace red");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void identify(String keyspace, long id) {
    TenantIdentity.Builder tenant =
        TenantIdentity.newBuilder().setId(id).setSinceMillis(Instant.now().toEpochMilli());
    update(
        keyspace, KeyspaceOptions.in(UpdateKeyspaceRequest.newBuilder().setTenant(tenant).build()));
  }

  private void update(String keyspace, KeyspaceOptions options) {
    try (EtcdClient client = server.client()) {
      var _ = client.keyspaceAdmin().update(keyspace, options);
    }
  }

  private void addTenant(String name, long id) {
    server.ask(0, "keyspace create " + name);
    identify(name, id);
    server.ask(0, "put plan second --keyspace " + name);
  }

  private KeyspaceInfo settings(String name) {
    try (EtcdClient client = server.client()) {
      return client.keyspaceAdmin().listInfos().stream()
          .filter(each -> each.getName().equals(name))
          .findFirst()
          .orElseThrow()
          .toBuilder()
          .clearName()
          .clearGroup()
          .clearBytesInUse()
          .build();
    }
  }

  private KeptData kept() {
    try (EtcdClient client = server.client()) {
      return KeptData.of(client, "red", List.of());
    }
  }

  private KeptData.Kept awaitKept() {
    return LocalCluster.await(
        "a report",
        () ->
            kept().archives().stream()
                .filter(each -> each.command().contains("--last-of"))
                .findFirst());
  }

  @Test
  void a_file_of_one_tenant_is_refused_for_another() {
    server.ask(0, "snapshot save @early.db --keyspace red");
    identify("red", 0xa);
    server.ask(0, "snapshot save @red.db --keyspace red");
    server.ask(0, "backup @all.db");
    server.restart(
        "data", () -> server.run(0, "snapshot save @disk.db --keyspace red --data-dir @data"));
    assertThat(server.ask(0, "keyspace restore red @red.db --replace"))
        .contains("This deletes the present keys")
        .doesNotContain("warning");
    assertThat(server.ask(0, "keyspace restore red @early.db --replace"))
        .containsOnlyOnce("warning: cannot check");
    assertThat(settings("red").getTenant().getId()).isEqualTo(0xa);
    server.ask(0, "keyspace drop red");
    addTenant("red", 0xb);
    addTenant("blue", 0xc);

    for (String file : List.of("@red.db", "@all.db", "@disk.db", "@red.db --dry-run")) {
      assertThat(server.ask(1, "keyspace restore red --replace " + file))
          .contains("the former tenant 'red'", "--allow-other-tenant")
          .doesNotContain("This deletes");
      assertThat(server.ask(1, "keyspace restore blue --from red --replace " + file))
          .contains("another tenant 'red'");
    }
    assertThat(server.keys("red")).isEqualTo("plan second");
    server.ask(0, "backup @later.db");
    String cluster = "restore @later.db --keyspace red=@red.db --data-dir @new --name a";
    assertThat(server.run(1, cluster)).contains("the former tenant 'red'");
    server.run(0, cluster + " --allow-other-tenant");

    server.ask(0, "keyspace restore red @red.db --replace --allow-other-tenant");
    assertThat(server.keys("red")).isEqualTo("payroll first");
    assertThat(settings("red").getTenant().getId()).isEqualTo(0xb);
  }

  @Test
  void a_new_keyspace_gets_the_saved_settings_and_a_copy_no_tenant() {
    identify("red", 0xa);
    update("red", KeyspaceOptions.NONE.withSuspended(true).withQuotaBytes(1));
    KeyspaceInfo saved = settings("red");
    server.ask(0, "backup @all.db");
    server.ask(0, "keyspace drop red");

    assertThat(server.ask(0, "keyspace restore red @all.db"))
        .contains("quorate tenant add red", "quorate tenant resume red", "exceed the saved quota");
    assertThat(server.ask(0, "keyspace restore look @all.db --from red"))
        .doesNotContain("quorate tenant");

    assertThat(settings("red")).isEqualTo(saved);
    assertThat(settings("look"))
        .isEqualTo(saved.toBuilder().clearTenant().clearSuspended().build());
  }

  @Test
  void saved_settings_are_checked_and_fitted_to_the_cluster() {
    BeginRestoreRequest.Builder request = BeginRestoreRequest.newBuilder().setName("wide");
    KeyspaceInfo.Builder saved = request.getSavedBuilder().getSettingsBuilder().setReplicas(5);
    try (EtcdClient client = server.client()) {
      RestorePlan plan = client.keyspaceAdmin().checkRestore(request.build());
      assertThat(plan.getKeyspace().getReplicas()).isEqualTo(1);
      assertThat(plan.getWarningsList()).singleElement().asString().contains("had 5 replicas");
      saved.setBytesPerSecond(-1);
      assertThatThrownBy(() -> client.keyspaceAdmin().beginRestore(request.build()))
          .hasMessageContaining("at least 0");
    }
  }

  @SlowTest
  @Test
  void the_identity_outlives_the_cluster() {
    identify("red", 0xa);
    server.ask(0, "user add ann --no-password");
    server.ask(0, "user bind ann red");
    KeyspaceInfo saved = settings("red");
    server.ask(0, "backup @all.db");
    server.ask(0, "snapshot save @red.db --keyspace red");

    server.restart("data", () -> {}, "--force-new-cluster");
    assertThat(settings("red")).isEqualTo(saved);
    assertThat(server.run(0, "restore @all.db --data-dir @whole --name a"))
        .contains("revoked since then work again");
    server.restart("whole", () -> {});
    assertThat(settings("red")).isEqualTo(saved);
    server.restart(
        "single",
        () -> server.run(0, "restore --keyspace red=@red.db --data-dir @single --name a"));
    assertThat(settings("red").getTenant()).isEqualTo(saved.getTenant());
    server.restart("other", () -> {});
    server.ask(0, "keyspace restore red @red.db");
    assertThat(settings("red")).isEqualTo(saved);

    server.restart("old", () -> {}, "--cluster-version=0.6");
    assertThat(server.ask(0, "keyspace restore red @red.db"))
        .contains("not restored before cluster version 0.7");
    assertThat(settings("red")).isEqualTo(saved.toBuilder().clearTenant().build());
  }

  @SlowTest
  @Test
  void the_announced_command_undoes_a_drop_although_the_name_was_used_again() {
    assertThat(kept().sentences()).singleElement().asString().startsWith("No archive");
    server.startArchiver();
    String beforeTenant = server.awaitPoint();
    identify("red", 0xa);
    KeyspaceInfo saved = settings("red");
    String undo = awaitKept().command().substring("quorate ".length());
    server.ask(0, "put salary 1 --keyspace red");
    server.awaitPoint();
    server.ask(0, "keyspace drop red");
    addTenant("red", 0xb);
    server.awaitPoint();

    assertThat(server.run(0, "archive list " + ARCHIVE))
        .contains("000000000000000a (former)", "000000000000000b")
        .containsOnlyOnce("(former)");
    String early = "%s --at %s".formatted(ARCHIVE, beforeTenant);
    server.run(0, "archive extract %s @red.db --keyspace red".formatted(early));
    for (String line :
        List.of(undo, "archive restore red " + early, "keyspace restore red @red.db")) {
      assertThat(server.ask(1, line + " --replace")).contains("the former tenant");
    }
    server.ask(64, undo + " --at latest");
    server.ask(64, "archive restore red --last-of 0 " + ARCHIVE);
    server.ask(0, "keyspace drop red");
    server.ask(0, undo);

    assertThat(server.keys("red")).isEqualTo("payroll first salary 1");
    assertThat(settings("red")).isEqualTo(saved);
  }

  @SlowTest
  @Test
  void the_undo_of_a_removal_has_the_last_write() {
    identify("red", 0xa);
    server.startArchiver();
    var _ = awaitKept();
    server.stopArchivers();
    server.ask(0, "put salary 1 --keyspace red");

    assertThat(server.ask(0, "archive forget @archive --dry-run")).contains("This ends");
    assertThat(server.ask(1, "tenant remove red --wait 1s")).contains("--wait 0s");
    assertThat(settings("red").getSuspended()).isFalse();

    server.startArchiver();
    server.ask(0, "tenant remove red --json --wait 5m");
    String undo = server.json().at("/archives/0/command").asString();

    assertThat(server.run(0, undo.substring("quorate ".length()))).contains("tenant resume red");
    assertThat(server.keys("red")).isEqualTo("payroll first salary 1");
  }

  @Test
  void a_removal_doubts_a_copy_of_release_0_6_before_it_changes_anything() {
    identify("red", 0xa);
    ArchiveStatus.Builder withoutTerms =
        ArchiveStatus.newBuilder().setLocation("/old").setAgeMaxMillis(60_000).setArchiveId(1);
    withoutTerms.getCoverageBuilder().addSpansBuilder().setKeyspace("red");
    try (EtcdClient client = server.client()) {
      var _ = client.call(ArchivesGrpc.getReportMethod(), withoutTerms.build());
    }

    assertThat(server.ask(1, "tenant remove red --wait 100ms"))
        .containsSubsequence("may lack keys", "Suspended tenant red", "Resumed tenant red");
  }

  /// The command line allows no retention below a minute.
  @SlowTest
  @Test
  void the_data_stay_until_the_announced_time() throws Exception {
    identify("red", 0xa);
    try (EtcdClient client = server.client()) {
      Archiver archiver =
          new Archiver(
              new Host(
                  Environment.system(),
                  InstantSource.system(),
                  Thread::startVirtualThread,
                  _ -> {}),
              List.of(client),
              new DirectoryStore(folder.resolve("archive")),
              () -> Cipher.NONE,
              new Archiver.Options(
                  Duration.ofMillis(200), Optional.of(Duration.ofSeconds(3)), List.of()));
      Thread thread =
          Thread.ofPlatform()
              .start(
                  new FutureTask<>(() -> {
                    archiver.run();
                    return true;
                  }));
      try {
        KeptData.Kept kept = awaitKept();
        String trial = kept.command().substring("quorate ".length()) + " --dry-run";
        server.ask(0, "keyspace drop red");

        var _ =
            LocalCluster.await(
                "the end of the retention",
                () ->
                    Optional.of(server.ask(trial, new StringWriter()))
                        .filter(run -> run.code() != 0));

        assertThat(Instant.now()).isAfter(String.valueOf(kept.keptUntil()));
      } finally {
        thread.interrupt();
        thread.join();
      }
    }
  }

  @Test
  void a_dry_run_counts_the_differences_by_prefix_and_changes_nothing() {
    List.of("put /app/pods/a 1", "put /app/pods/b 1", "put /app/jobs/x/y 1")
        .forEach(line -> server.ask(0, line + " --keyspace red"));
    server.ask(0, "snapshot save @red.db --keyspace red");
    List.of("del /app/pods/a", "put /app/pods/b 2", "put /app/jobs/x/z 1", "put payroll first")
        .forEach(line -> server.ask(0, line + " --keyspace red"));
    String before = server.keys("red");
    String trial = "keyspace restore red @red.db --dry-run";

    assertThat(server.ask(0, trial))
        .containsPattern("/app/pods/ +1 +1 +0")
        .containsPattern("/app/jobs/ +0 +0 +1")
        .contains("stay the same: 2", "needs --replace");
    server.ask(0, trial + " --replace --json --depth 1");
    assertThat(server.json().at("/keys/byPrefix").toString())
        .isEqualTo("{\"/app/\":{\"returned\":1,\"changed\":1,\"vanished\":1}}");
    assertThat(server.ask(0, "keyspace restore look @red.db --from red --dry-run"))
        .contains("would return: 4,");
    update("red", KeyspaceOptions.NONE.withQuotaBytes(1));
    assertThat(server.ask(1, trial)).contains("the keys take");

    assertThat(server.keys("red")).isEqualTo(before);
    assertThat(server.ask(0, "keyspace list")).doesNotContain("look");
  }
}
