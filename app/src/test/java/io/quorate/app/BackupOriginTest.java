package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.EtcdBackup;
import io.quorate.backup.EtcdBackupWriter;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A file says which keyspace it holds, and no restore takes another one unless it is named.
class BackupOriginTest {
  @TempDir private Path folder;
  private final int port = LocalCluster.freePorts(1).getFirst();
  private EtcdServer server;
  private String out = "";

  @BeforeEach
  void saveTenants() {
    server = LoneServer.start(folder.resolve("data"), port);
    ask(0, "put owner platform");
    for (String name : new String[] {"blue", "red"}) {
      ask(0, "keyspace create " + name);
      ask(0, "put owner data-of-%s --keyspace %<s".formatted(name));
      ask(0, "snapshot save @%s.db --keyspace %<s".formatted(name));
    }
    ask(0, "snapshot save @default.db");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void a_keyspace_is_replaced_by_another_one_only_if_both_are_named() {
    for (String from : new String[] {"", " --from blue", " --from green"}) {
      assertThat(ask(1, "keyspace restore blue @red.db --replace" + from))
          .contains("holds keyspace red of cluster", "(revision 2, keys: 1)", "--from red");
      assertThat(ask(1, "keyspace restore blue @default.db --replace" + from))
          .contains("holds keyspace default");
    }
    assertThat(ask(1, "keyspace restore blue @blue.db --replace --from red"))
        .contains("Leave out --from");
    assertThat(ask(1, "keyspace restore blue @red.db --from red")).contains("--replace");
    assertThat(ask(0, "get owner --keyspace blue")).contains("data-of-blue");

    assertThat(ask(0, "keyspace restore blue @red.db --replace --from red"))
        .contains("holds keyspace red", "which becomes keyspace blue");
    assertThat(ask(0, "get owner --keyspace blue")).contains("data-of-red");
    ask(0, "keyspace restore blue @blue.db --replace --json");
    assertThat(json().at("/source/origin/keyspace").asString()).isEqualTo("blue");
    assertThat(json().at("/source/keys").asLong()).isOne();
  }

  @Test
  void a_new_cluster_takes_a_keyspace_under_another_name_only_if_both_are_named() {
    ask(0, "backup @all.db");
    String restore = "restore @all.db --keyspace=blue=@red.db --data-dir @new";
    assertThat(run(1, restore)).contains("holds keyspace red", "--from blue=red");
    assertThat(run(1, restore + " --dry-run")).contains("holds keyspace red");
    assertThat(run(1, restore + " --from blue=green")).contains("not 'green'");
    assertThat(run(64, restore + " --from red=blue")).contains("no file is given");
    assertThat(run(1, "restore @red.db --from default=blue --data-dir @new"))
        .contains("not 'blue'");
    assertThat(folder.resolve("new")).doesNotExist();

    assertThat(run(0, "restore @red.db --dry-run"))
        .contains("holds keyspace red", "(revision 2, keys: 1), which becomes keyspace default");
    run(0, restore + " --from blue=red --json");
    assertThat(
            json()
                .get("sources")
                .valueStream()
                .map(each ->
                    each.at("/origin/keyspace").asString()
                        + ">"
                        + each.get("restoredAs").asString()))
        .containsExactly("default>default", "red>blue", "red>red");
  }

  @Test
  void the_file_of_a_bound_tenant_names_its_keyspace() {
    for (String line :
        new String[] {
          "user add root:r",
          "user grant-role root root",
          "user add ann:a",
          "user bind ann red",
          "auth enable"
        }) {
      ask(0, line);
    }
    assertThat(ask(0, "snapshot save @own.db --user ann:a")).contains("holds keyspace red");
    run(0, "snapshot status @own.db --json");
    assertThat(json().at("/origin/keyspace").asString()).isEqualTo("red");
    assertThat(json().at("/origin/clusterId").asString()).isNotEmpty();
    assertThat(json().get("keys").asLong()).isOne();
  }

  @Test
  void a_file_without_an_origin_is_restored_with_a_warning() throws IOException {
    try (EtcdBackup red = EtcdBackup.open(folder.resolve("red.db"));
        EtcdBackupWriter old =
            EtcdBackupWriter.create(folder.resolve("old.db"), red.revision(), -1)) {
      red.changes(old::add);
      old.finish(red.leases(), red.users());
    }
    assertThat(run(0, "snapshot status @old.db")).contains("origin of the file is unknown");
    assertThat(run(0, "restore --keyspace=blue=@old.db --dry-run")).contains("unknown origin");
    assertThat(ask(0, "keyspace restore blue @old.db --replace --from blue"))
        .contains("unknown origin (revision 2, keys: 1)", "not checked to be 'blue'");
  }

  private String ask(int exitCode, String line) {
    return run(exitCode, line + " --command-timeout=60s --endpoints=127.0.0.1:" + port);
  }

  /// Returns both outputs. An `@` stands for the folder of the test.
  private String run(int exitCode, String line) {
    CommandRun run = CommandRun.of(line.replace("@", folder + "/"));
    assertThat(run.code()).as(() -> line + ": " + run).isEqualTo(exitCode);
    out = run.out();
    return run.out() + run.err();
  }

  private JsonNode json() {
    return JsonMapper.shared().readTree(out);
  }
}
