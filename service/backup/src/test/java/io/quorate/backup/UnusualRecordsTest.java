package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.backup.bbolt.BoltFileWriter;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import io.quorate.kv.format.EtcdRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Databases whose pages are valid, with records that a server does not write.
class UnusualRecordsTest {
  private static final Bytes PUT =
      value(new KeyValue(Bytes.utf8("a"), Bytes.utf8("b"), 1, 2, 1, 0));

  @TempDir private Path folder;
  private FileChannel channel;
  private BoltFileWriter writer;

  @BeforeEach
  void create() throws IOException {
    channel =
        FileChannel.open(
            folder.resolve("db"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    writer = new BoltFileWriter(channel);
  }

  /// `etcdutl snapshot restore --bump-revision --mark-compacted` adds an empty record.
  @Test
  void a_revision_that_was_increased_is_kept() throws IOException {
    put("key", revision(2), PUT);
    put("key", revision(1000), Bytes.EMPTY);
    put("meta", Bytes.utf8("scheduledCompactRev"), revision(1000));
    try (EtcdBackup backup = open()) {
      assertThat(backup.revision()).isEqualTo(1000);
      assertThat(backup.compactRevision()).isEqualTo(1000);
      List<KeyValue> changes = new ArrayList<>();
      backup.changes((change, _) -> changes.add(change));
      assertThat(changes).extracting(KeyValue::modRevision).containsExactly(2L);
    }
  }

  /// etcd 3.5 added the term and the members to the bucket `meta`, and 3.6 the version. Leases have
  /// the rest of their time if checkpoints are persisted.
  @Test
  void entries_of_later_versions_do_not_disturb() throws IOException {
    put("cluster", Bytes.utf8("clusterVersion"), Bytes.utf8("3.6.0"));
    put("cluster", Bytes.utf8("downgrade"), Bytes.utf8("{\"target-version\":\"\"}"));
    put("key", revision(2), PUT);
    put("lease", number(5), Bytes.wrap(new byte[] {8, 5, 16, 60, 24, 7}));
    put("members", Bytes.utf8("8e9e05c52164694d"), Bytes.utf8("{\"id\":10276657743932975437}"));
    put("meta", Bytes.utf8("confState"), Bytes.utf8("{\"voters\":[8]}"));
    put("meta", Bytes.utf8("consistent_index"), number(12));
    put("meta", Bytes.utf8("storageVersion"), Bytes.utf8("3.6.0"));
    put("meta", Bytes.utf8("term"), number(3));
    try (EtcdBackup backup = open()) {
      assertThat(backup.revision()).isEqualTo(2);
      assertThat(backup.logIndex()).isEqualTo(12);
      assertThat(backup.leases()).containsExactly(new Lease(5, 1, 60));
    }
  }

  @Test
  void a_database_of_another_program_is_refused() throws IOException {
    put("sessions", Bytes.utf8("a"), Bytes.utf8("b"));
    assertThatThrownBy(this::open)
        .isInstanceOf(InvalidBackupException.class)
        .hasMessageEndingWith("no etcd server has written this database");
  }

  @Test
  void a_key_that_is_no_revision_is_refused() throws IOException {
    put("key", Bytes.utf8("a"), PUT);
    assertThatThrownBy(this::open).hasMessageEndingWith("a revision has 1 bytes");
  }

  @ParameterizedTest
  @CsvSource({
    "0a, ", // a length is missing
    "0aff01, ", // a key longer than the message
    "0f, a field has the unknown type 7",
    "0a0161, the change of revision 2/0 is damaged", // a put without a version
  })
  void a_damaged_message_is_refused(String message, String reason) throws IOException {
    put("key", revision(2), Bytes.wrap(HexFormat.of().parseHex(message)));
    try (EtcdBackup backup = open()) {
      assertThatThrownBy(() -> backup.changes((_, _) -> {}))
          .isInstanceOf(InvalidBackupException.class)
          .hasMessageContaining(reason == null ? "is not a valid backup: " : reason);
    }
  }

  private void put(String bucket, Bytes key, Bytes value) throws IOException {
    writer.bucket(bucket).add(key.asBuffer(), value.asBuffer());
  }

  private EtcdBackup open() throws IOException {
    writer.finish();
    channel.close();
    return EtcdBackup.openUnverified(folder.resolve("db"));
  }

  private static Bytes number(long value) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  private static Bytes revision(long revision) {
    Encoder key = new Encoder();
    new EtcdRecord.Revision(revision, 0, false).writeTo(key);
    return key.toBytes();
  }

  private static Bytes value(KeyValue kv) {
    Encoder value = new Encoder();
    EtcdRecord.writeValue(kv, value);
    return value.toBytes();
  }
}
