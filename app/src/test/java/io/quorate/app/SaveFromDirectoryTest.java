package io.quorate.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.protocol.EngineName;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// `quorate snapshot save --data-dir`.
class SaveFromDirectoryTest {
  private static final String SAVE = "snapshot save @saved.db --data-dir @data --keyspace ";

  @TempDir private Path folder;
  private final int port = LocalCluster.freePorts(1).getFirst();

  private EtcdServer start(String data, String... flags) {
    return LoneServer.start(folder.resolve(data), port, flags);
  }

  private void writeTenants(String... flags) {
    try (EtcdServer _ = start("data", flags)) {
      for (String name : List.of("blue", "red")) {
        ask("keyspace create " + name);
        ask("put first early-%s --keyspace %<s".formatted(name));
        ask("put second late-%s --keyspace %<s".formatted(name));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void the_directory_stays_as_it_is_and_both_restores_take_the_file(EngineName engine)
      throws IOException {
    writeTenants("--engine=" + engine.word());
    Files.writeString(folder.resolve("data/wal/left.snapshot.part"), "a start deletes this");
    Files.delete(folder.resolve("data/wal/lock"));
    List<String> before = describeDirectory();
    assertThat(run(0, SAVE + "blue"))
        .contains("Read the whole log of keyspace blue", "The file holds keyspace blue");
    assertThat(run(0, "snapshot save - --data-dir @data/wal"))
        .contains("quorateKeyspace", "chooses among: blue, default, red");
    assertThat(describeDirectory()).isEqualTo(before);
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder("data", "saved.db");

    run(0, "restore --keyspace blue=@saved.db --data-dir @new");
    try (EtcdServer _ = start("new")) {
      assertThat(ask("get second --keyspace blue")).contains("late-blue");
      ask("keyspace restore copy @saved.db --from blue");
      assertThat(ask("get second --keyspace copy")).contains("late-blue");
    }
  }

  @SlowTest
  @ParameterizedTest
  @MethodSource("io.quorate.app.StoredDataTest#builds")
  void the_directory_of_an_earlier_release_gives_what_its_server_saves(
      String build, EngineName engine) throws Exception {
    Path data = Files.createDirectory(folder.resolve("data"));
    String stored = StoredDataFile.unpack(StoredDataFile.name(build, engine), data);
    List<String> before = describeDirectory();
    if (stored.contains("\nnode ")) {
      run(0, SAVE + "zookeeper");
      assertThat(run(0, "export @saved.db --to-zookeeper @zk"))
          .contains("holds keyspace zookeeper");
      assertThat(content("saved.db")).isNotEmpty();
    }
    run(0, SAVE + "default");
    assertThat(describeDirectory()).isEqualTo(before);
    try (EtcdServer _ = start("data", "--engine=" + engine.word(), StoredSample.QUOTA)) {
      ask("snapshot save @served.db");
    }
    assertThat(content("saved.db")).isNotEmpty().isEqualTo(content("served.db"));
  }

  @Test
  void what_is_left_of_a_damaged_log_is_saved_only_on_request() throws IOException {
    writeTenants();
    alter(".wal", "late-blue");
    assertThat(run(1, SAVE + "blue")).contains(".wal is damaged", "--allow-damage").hasLineCount(1);
    assertThat(folder.resolve("saved.db")).doesNotExist();
    assertThat(run(0, SAVE + "blue --allow-damage")).contains("may lack acknowledged writes");
    assertThat(content("saved.db")).hasSize(1);
  }

  @Test
  void a_damaged_snapshot_or_value_stops_only_its_own_keyspace() throws IOException {
    writeTenants();
    try (EtcdServer _ = start("data")) {
      ask("keyspace create large");
      for (int i = 0; i < 3; i++) {
        ask("put k%d %s --keyspace large".formatted(i, "large-value".repeat(60_000)));
      }
      ask("backup @all.db");
    }
    run(0, "restore @all.db --data-dir @restored"); // which has snapshots, and no entries
    Files.move(folder.resolve("data"), folder.resolve("former"));
    Files.move(folder.resolve("restored"), folder.resolve("data"));
    alter("", "late-red");
    alter("", "large-value");

    for (String name : List.of("red", "large", "red --allow-damage")) {
      assertThat(run(1, SAVE + name)).contains("damaged", "cannot be saved").hasLineCount(1);
    }
    assertThat(run(0, SAVE + "blue")).doesNotContain("warning");
    assertThat(content("saved.db")).hasSize(2);
  }

  @Test
  void mistakes_are_explained_in_one_line() throws IOException {
    assertThat(run(64, SAVE + "blue")).contains("contains no server data").hasLineCount(1);
    Files.createDirectories(folder.resolve("data/member/wal"));
    assertThat(run(64, SAVE + "blue")).contains("is a directory of etcd");
    Files.createDirectories(folder.resolve("data/wal"));
    assertThat(run(1, SAVE + "blue")).contains("holds no log").hasLineCount(1);
    assertThat(run(64, SAVE + "blue --endpoints 127.0.0.1:" + port)).contains("cannot be combined");
    assertThat(run(64, "snapshot save @x.db --allow-damage --endpoints 127.0.0.1:" + port))
        .contains("requires --data-dir");
    assertThat(run(64, "snapshot save @data/wal/manifest --data-dir @data"))
        .contains("among the files of the server");
    assertThat(folder.toFile().list()).containsExactly("data");
  }

  /// Changes a text wherever the files with this suffix have it.
  private void alter(String suffix, String text) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("data/wal"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(suffix)).toList()) {
        String content = Files.readString(file, ISO_8859_1);
        Files.writeString(file, content.replace(text, "x".repeat(text.length())), ISO_8859_1);
      }
    }
  }

  private List<String> describeDirectory() throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
      for (Path file : files.sorted().toList()) {
        lines.add(
            "%s %s %s %d"
                .formatted(
                    file,
                    Files.getPosixFilePermissions(file),
                    Files.getLastModifiedTime(file),
                    Files.isRegularFile(file) ? Arrays.hashCode(Files.readAllBytes(file)) : 0));
      }
    }
    return lines;
  }

  private List<KeyValue> content(String file) throws IOException {
    List<KeyValue> changes = new ArrayList<>();
    try (EtcdBackup backup = EtcdBackup.open(folder.resolve(file))) {
      backup.changes((change, _) -> changes.add(change));
      Map<Bytes, Boolean> exists = new HashMap<>();
      changes.forEach(change -> exists.put(change.key(), !change.isDeletion()));
      assertThat(backup.keys()).isEqualTo(Collections.frequency(exists.values(), true));
    }
    return changes;
  }

  private String ask(String line) {
    return run(0, line + " --command-timeout=60s --endpoints=127.0.0.1:" + port);
  }

  /// Returns both outputs. An `@` stands for the folder of the test.
  private String run(int exitCode, String line) {
    CommandRun run = CommandRun.of(line.replace("@", folder + "/"));
    assertThat(run.code()).as(run::err).isEqualTo(exitCode);
    return run.out() + run.err();
  }
}
