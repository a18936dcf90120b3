package io.quorate.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The server asks the catalogue for the kind or policy of a keyspace. Only rules that etcd's
/// requests and files tie to a name use the name.
class KeyspaceNamesTest {
  private static final Pattern NAME =
      Pattern.compile(
          "KeyspaceEntry\\.(DEFAULT|OF_TREES)|FIRST_KEYSPACE|= \"(default|zookeeper)\"|equals\\(\"(default|zookeeper)\"");

  @Test
  void few_files_of_the_server_name_default_or_zookeeper() throws IOException {
    try (Stream<Path> files = Files.walk(Project.folder("server").resolve("src/main/java"))) {
      assertThat(
              files
                  .filter(Files::isRegularFile)
                  .filter(file -> NAME.matcher(new String(Project.bytes(file), UTF_8)).find())
                  .map(file -> file.getFileName().toString().replace(".java", "")))
          .containsExactlyInAnyOrder(
              // The catalogue.
              "KeyspaceEntry",
              "Catalogue",
              "Keyspaces",
              // Calls that name no keyspace, with etcd's rights and alarms.
              "CallScope",
              "Boundary",
              "TenantPages",
              "RequiredAccess",
              "AlarmGuard",
              // Files in etcd's format, which are read without a catalogue.
              "Restore",
              "KeyspaceLoader",
              "LogReplay",
              "SavedKeyspaces",
              "BackupUsage",
              "KeyspaceUpload");
    }
  }
}
