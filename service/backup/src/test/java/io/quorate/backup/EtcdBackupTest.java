package io.quorate.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.quorate.api.auth.Permission;
import io.quorate.api.auth.Role;
import io.quorate.api.auth.User;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import io.quorate.kv.format.EtcdRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Reads backups that `create-etcd-backup.sh` has created with releases of etcd.
@ParameterizedClass
@EnumSource(EtcdBackupTest.Original.class)
class EtcdBackupTest {
  /// A backup of the tests, with the HashKV that etcd has printed.
  enum Original {
    ETCD_3_4("/etcd-3.4.db.gz", 859_260_592L),
    ETCD_3_5("/etcd-3.5.db.gz", 2_379_830_049L);

    private final String resource;
    final long hashKv;

    Original(String resource, long hashKv) {
      this.resource = resource;
      this.hashKv = hashKv;
    }

    Path unpackTo(Path file) throws IOException {
      InputStream packed = EtcdBackupTest.class.getResourceAsStream(resource);
      try (InputStream in = new GZIPInputStream(Objects.requireNonNull(packed))) {
        Files.copy(in, file);
      }
      return file;
    }
  }

  @TempDir private Path folder;
  @Parameter private Original original = Original.ETCD_3_4;
  private Path file;

  @BeforeEach
  void unpack() throws IOException {
    file = original.unpackTo(folder.resolve("backup"));
  }

  @Test
  void changes_are_complete_and_in_the_order_of_revisions() throws IOException {
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      assertThat(backup.revision()).isEqualTo(11);
      assertThat(backup.compactRevision()).isEqualTo(5);
      List<KeyValue> changes = new ArrayList<>();
      backup.changes((change, _) -> changes.add(change));
      assertThat(changes.subList(0, 9999))
          .allMatch(change -> change.modRevision() == 2 && change.value().toUtf8().equals("value"))
          .extracting(change -> change.key().toUtf8())
          .startsWith("many/00001", "many/00002")
          .endsWith("many/09999");
      assertThat(changes.subList(9999, changes.size()))
          .extracting(
              change -> change.key().toUtf8(),
              change -> change.value().length(),
              KeyValue::createRevision,
              KeyValue::modRevision,
              KeyValue::version)
          .containsExactly(
              tuple("changed", 1, 3L, 4L, 2L),
              tuple("deleted", 1, 5L, 5L, 1L),
              tuple("deleted", 0, 0L, 6L, 0L),
              tuple("large/4000", 4000, 7L, 7L, 1L),
              tuple("large/5000", 5000, 8L, 8L, 1L),
              tuple("large/100000", 100_000, 9L, 9L, 1L),
              tuple("leased", 3, 10L, 10L, 1L),
              tuple("changed", 0, 0L, 11L, 0L));
    }
  }

  @Test
  void changes_have_the_hash_that_etcd_computes() throws IOException {
    assertThat(hash(file)).isEqualTo(original.hashKv);
  }

  @Test
  void leases_users_and_roles_are_read() throws IOException {
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      List<KeyValue> leased = new ArrayList<>();
      backup.changes(
          (change, _) -> leased.addAll(change.lease() == 0 ? List.of() : List.of(change)));
      assertThat(backup.leases()).containsExactly(new Lease(leased.getFirst().lease(), 1, 3600));
      EtcdUsers users = backup.users();
      assertThat(users.areEnabled()).isTrue();
      assertThat(users.revision()).isGreaterThan(1);
      assertThat(users.users())
          .extracting(user -> user.getName().toStringUtf8(), User::getRolesList)
          .containsExactly(tuple("ada", List.of("reader")), tuple("root", List.of("root")));
      assertThat(users.users())
          .allMatch(user -> user.getPassword().toStringUtf8().startsWith("$2"));
      assertThat(users.roles())
          .extracting(Role::getName)
          .extracting(ByteString::toStringUtf8)
          .containsExactly("reader");
      Permission reader = users.roles().getFirst().getKeyPermission(0);
      assertThat(reader.getKey().toStringUtf8()).isEqualTo("many/");
    }
  }

  @Test
  void a_backup_that_does_not_match_its_hash_is_refused_unless_that_is_not_checked()
      throws IOException {
    try (RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw")) {
      damaged.seek(damaged.length() - 100);
      damaged.write("damage".getBytes(UTF_8));
    }
    assertThatThrownBy(() -> EtcdBackup.open(file))
        .isInstanceOf(InvalidBackupException.class)
        .hasMessage(file + " is not a valid backup: its content does not match its SHA-256");
    EtcdBackup.openUnverified(file).close();
  }

  @Test
  void a_copy_of_a_database_has_no_hash() throws IOException {
    try (RandomAccessFile copy = new RandomAccessFile(file.toFile(), "rw")) {
      copy.setLength(copy.length() - 32);
    }
    assertThatThrownBy(() -> EtcdBackup.open(file))
        .hasMessageContaining("does not end with a SHA-256");
    EtcdBackup.openUnverified(file).close();
  }

  @Test
  void a_compressed_backup_is_not_called_damaged() throws IOException {
    new GZIPOutputStream(Files.newOutputStream(file)).close();
    assertThatThrownBy(() -> EtcdBackup.open(file)).hasMessageContaining("gunzip");
    assertThatThrownBy(() -> EtcdBackup.openUnverified(file)).hasMessageContaining("gunzip");
  }

  @Test
  void a_file_of_something_else_is_refused() throws IOException {
    Files.write(file, "{\"keys\": []}".repeat(1000).getBytes(UTF_8));
    assertThatThrownBy(() -> EtcdBackup.openUnverified(file))
        .isInstanceOf(InvalidBackupException.class)
        .hasMessageEndingWith("it is no etcd database, or its beginning is damaged");
  }

  /// The HashKV of the latest revision: it covers all changes since the last compaction, and the
  /// older ones of keys that still have them.
  private static long hash(Path file) throws IOException {
    CRC32C crc = new CRC32C();
    crc.update("key".getBytes(UTF_8));
    Encoder record = new Encoder();
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      Map<Bytes, KeyValue> latest = new HashMap<>();
      backup.changes((change, _) -> latest.put(change.key(), change));
      backup.changes((change, sub) -> {
        if (change.modRevision() > backup.compactRevision()
            || change.equals(latest.get(change.key()))) {
          record.clear();
          EtcdRecord.writeKey(change, sub, record);
          EtcdRecord.writeValue(change, record);
          crc.update(record.asBuffer());
        }
      });
    }
    return crc.getValue();
  }
}
