package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupDigestTest {
  private static final long HIGH = 3_000_000_000L;

  @TempDir private Path folder;

  private static KeyValue put(String key, long revision) {
    return new KeyValue(Bytes.utf8(key), Bytes.EMPTY, revision, revision, 1, 0);
  }

  @Test
  void a_copy_that_differs_from_its_source_is_refused() throws IOException {
    KeyDigest.Builder source = new KeyDigest.Builder();
    source.add(put("a", 2));
    source.add(put("b", 3));
    try (EtcdBackupWriter writer = EtcdBackupWriter.create(folder.resolve("file"), 3, -1)) {
      writer.add(put("b", 3), 0);
      assertThatThrownBy(() -> writer.confirm("blue", source.build()))
          .hasMessageContainingAll("keyspace blue has 1 versions", "replica has 2");
    }
  }

  @Test
  void a_reader_compares_the_digest_although_the_checksum_is_right() throws IOException {
    Path file = folder.resolve("file");
    try (EtcdBackupWriter writer = EtcdBackupWriter.create(file, 3, -1)) {
      writer.add(put("a", 2), 0);
      writer.confirm("blue", writer.written());
      writer.add(put("b", 3), 0);
      writer.finish(List.of(), EtcdUsers.NONE);
    }
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      assertThatThrownBy(backup::keys).hasMessageContaining("but its source had 1");
      backup.ignoreDigests();
      assertThat(backup.keys()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @CsvSource({"2147483648, false, 0", "2147483649, false, 1", HIGH + ", true, 0"})
  void only_a_high_revision_without_a_digest_is_doubtful(
      long revision, boolean hasDigest, int doubts) throws IOException {
    Path file = folder.resolve("file");
    try (EtcdBackupWriter writer = EtcdBackupWriter.create(file, revision, -1)) {
      writer.add(put("a", revision - 1), 0);
      if (hasDigest) {
        writer.confirm("blue", writer.written());
      }
      writer.finish(List.of(), EtcdUsers.NONE);
    }
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      assertThat(backup.keys()).isOne();
      assertThat(backup.doubts()).hasSize(doubts);
    }
  }
}
