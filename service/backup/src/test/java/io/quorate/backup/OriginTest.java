package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.EtcdBackupTest.Original;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A file says where its keys come from.
class OriginTest {
  @TempDir private Path folder;

  @Test
  void each_keyspace_of_a_file_has_its_name_and_the_cluster() throws IOException {
    assertThat(origins(Optional.of(Origin.of("default", -2)), "orders"))
        .containsExactly(
            Optional.of(Origin.of("default", -2)), Optional.of(Origin.of("orders", -2)));
  }

  @Test
  void one_keyspace_of_an_earlier_release_has_no_origin() throws IOException {
    assertThat(origins(Optional.empty())).containsExactly(Optional.empty());
  }

  @Test
  void the_backup_of_a_cluster_of_an_earlier_release_has_the_names() throws IOException {
    assertThat(origins(Optional.empty(), "orders"))
        .containsExactly(Optional.of(Origin.named("default")), Optional.of(Origin.named("orders")));
  }

  @Test
  void a_file_of_etcd_has_no_origin() throws IOException {
    for (Original original : Original.values()) {
      try (EtcdBackup backup =
          EtcdBackup.open(original.unpackTo(folder.resolve(original.name())))) {
        assertThat(backup.origin()).isEmpty();
      }
    }
  }

  private List<Optional<Origin>> origins(Optional<Origin> origin, String... further)
      throws IOException {
    Path file = folder.resolve("backup");
    try (EtcdBackupWriter writer = EtcdBackupWriter.create(file, 1, -1)) {
      origin.ifPresent(writer::setOrigin);
      for (String name : further) {
        writer
            .further(new FurtherKeyspace(name, "raft", -1), 1, -1)
            .finish(List.of(), EtcdUsers.NONE);
      }
      writer.finish(List.of(), EtcdUsers.NONE);
    }
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      return backup.keyspaces().stream().map(EtcdBackup::origin).toList();
    }
  }
}
