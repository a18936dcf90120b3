package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.quorate.api.etcd.PutRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logs with rare content. `BackupDifferentialTest` reads real ones.
class EtcdLogTest {
  private static final int STATE = 3;
  private static final int CHECKSUM = 4;
  private static final int METADATA = 1;
  private static final int SNAPSHOT = 5;

  // Types of entries that change the members.
  private static final int CHANGE = 1;
  private static final int CHANGE_V2 = 2;

  // Fields of `InternalRaftRequest`.
  private static final int LEASE_CHECKPOINT = 11;
  private static final int AUTH_STATUS = 1013;
  private static final int VERSION = 1300;
  private static final int MEMBER = 1301;
  private static final int DOWNGRADE = 1302;
  private static final int DOWNGRADE_TEST = 9900;

  @TempDir private Path folder;

  /// The data of all records, because their checksum continues.
  private final ByteArrayOutputStream allData = new ByteArrayOutputStream();

  private final List<Path> files = new ArrayList<>();
  private ByteArrayOutputStream file = new ByteArrayOutputStream();

  EtcdLogTest() {
    add(CHECKSUM, ByteString.EMPTY);
  }

  private void add(int type, ByteString data) {
    allData.writeBytes(data.toByteArray());
    CRC32C checksum = new CRC32C();
    checksum.update(allData.toByteArray());
    byte[] record =
        message(1, number(type), 2, number(checksum.getValue()), 3, bytes(data)).toByteArray();
    int padding = -record.length & 7;
    long length = record.length | (padding == 0 ? 0 : (0x80L | padding) << 56);
    file.writeBytes(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(length).array());
    file.writeBytes(Arrays.copyOf(record, record.length + padding));
  }

  private static ByteString message(Object... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i += 2) {
      message.addField((Integer) fields[i], (Field) fields[i + 1]);
    }
    return message.build().toByteString();
  }

  private static Field number(long value) {
    return Field.newBuilder().addVarint(value).build();
  }

  private static Field bytes(ByteString value) {
    return Field.newBuilder().addLengthDelimited(value).build();
  }

  private static Field text(String value) {
    return bytes(ByteString.copyFromUtf8(value));
  }

  private void addEntry(long index, ByteString request) {
    add(LogRecords.ENTRY, message(1, number(0), 2, number(7), 3, number(index), 4, bytes(request)));
  }

  private void addPut(long index, String key) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    addEntry(index, message(100, bytes(message(1, number(9))), 4, bytes(put.toByteString())));
  }

  private void addCommit(long index) {
    add(STATE, message(1, number(7), 3, number(index)));
  }

  /// Ends the file with zeros, as etcd does.
  private Path endFile() throws IOException {
    file.writeBytes(new byte[100]);
    Path path = folder.resolve("%d.wal".formatted(files.size()));
    Files.write(path, file.toByteArray());
    files.add(path);
    file = new ByteArrayOutputStream();
    add(CHECKSUM, ByteString.EMPTY);
    return path;
  }

  private static List<String> keys(EtcdLog log) throws IOException {
    List<String> keys = new ArrayList<>();
    log.forEach(request -> keys.add(((PutRequest) request.message()).getKey().toStringUtf8()));
    return keys;
  }

  @Test
  void only_entries_after_those_of_the_database_are_returned_without_replaced_ones()
      throws IOException {
    addPut(1, "in the database");
    addPut(2, "a");
    addPut(3, "replaced");
    var _ = endFile();
    addPut(3, "b");
    addPut(4, "c");
    addCommit(3);
    var _ = endFile();

    EtcdLog log = EtcdLog.read(files, 1);

    assertThat(keys(log)).containsExactly("a", "b", "c");
    assertThat(log.size()).isEqualTo(3);
    assertThat(log.uncommitted()).isOne();
  }

  @Test
  void a_log_can_be_read_from_a_later_file_on() throws IOException {
    addPut(1, "a");
    var _ = endFile();
    addPut(2, "b");
    var _ = endFile();
    assertThat(keys(EtcdLog.read(files.subList(1, 2), 1))).containsExactly("b");
  }

  @Test
  void an_incomplete_last_record_was_never_durable() throws IOException {
    addPut(1, "a");
    int complete = file.size();
    addPut(2, "b".repeat(2000));
    Path path = endFile();
    byte[] torn = Files.readAllBytes(path);
    Arrays.fill(torn, 1024, 1536, (byte) 0); // a sector
    Files.write(path, torn);
    assertThat(keys(EtcdLog.read(files, 0))).containsExactly("a");

    Files.write(path, Arrays.copyOf(torn, complete + 500));
    assertThat(keys(EtcdLog.read(files, 0))).containsExactly("a");
  }

  @Test
  void damage_is_reported_with_its_place() throws IOException {
    addPut(1, "a");
    int second = file.size();
    addPut(2, "b");
    Path path = endFile();
    byte[] damaged = Files.readAllBytes(path);
    damaged[second + 20] ^= 1;
    Files.write(path, damaged);
    assertThatThrownBy(() -> EtcdLog.read(files, 0))
        .hasMessage(
            "%s is not a valid backup: the record of the write-ahead log at byte %d is damaged"
                .formatted(path, second));
  }

  @Test
  void missing_entries_are_reported() throws IOException {
    addPut(7, "a");
    var _ = endFile();
    assertThatThrownBy(() -> EtcdLog.read(files, 3))
        .hasMessageContaining("lacks the entries from 4 to 6");
  }

  @Test
  void requests_that_cannot_be_executed_are_named() throws IOException {
    ByteString key = message(1, number(5), 2, text("PUT"), 3, text("/1/old"), 4, text("x"));
    addEntry(1, key);
    addEntry(2, message(1, number(5), 2, text("PUT"), 3, text("/0/members/1/attributes")));
    addEntry(3, message(2, bytes(key), 100, bytes(message(1, number(9)))));
    addEntry(4, message(5000, text("")));
    var _ = endFile();

    EtcdLog log = EtcdLog.read(files, 0);

    assertThat(keys(log)).isEmpty();
    assertThat(log.unsupported())
        .containsExactlyInAnyOrder(
            "the key /old of the API v2", "a request of an unknown kind (5000)");
  }

  /// The definitions of etcd 3.5 to 3.8 have these records and requests in addition to those of
  /// 3.4, or instead of requests of the API v2.
  @Test
  void what_later_versions_write_about_the_cluster_is_left_out() throws IOException {
    ByteString members = message(1, number(8), 1, number(9));
    add(METADATA, message(1, number(8), 2, number(77)));
    add(SNAPSHOT, message(1, number(0), 2, number(0), 3, bytes(members)));
    addMemberChange(1, CHANGE, message(1, number(1), 2, number(0), 3, number(8)));
    addMemberChange(2, CHANGE_V2, message(2, bytes(message(1, number(0), 2, number(8)))));
    int index = 3;
    for (int field :
        List.of(LEASE_CHECKPOINT, AUTH_STATUS, VERSION, MEMBER, DOWNGRADE, DOWNGRADE_TEST)) {
      ByteString request = message(1, text("3.6.0"));
      addEntry(index++, message(100, bytes(message(1, number(9))), field, bytes(request)));
    }
    addPut(index, "a");
    var _ = endFile();

    EtcdLog log = EtcdLog.read(files, 0);

    assertThat(keys(log)).containsExactly("a");
    assertThat(log.unsupported()).isEmpty();
  }

  private void addMemberChange(long index, int type, ByteString change) {
    add(
        LogRecords.ENTRY,
        message(1, number(type), 2, number(7), 3, number(index), 4, bytes(change)));
  }

  /// Later versions do not write fields that are zero.
  @Test
  void an_entry_without_a_type_is_a_request() throws IOException {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    ByteString request = message(100, bytes(message(1, number(9))), 4, bytes(put.toByteString()));
    add(LogRecords.ENTRY, message(2, number(7), 3, number(1), 4, bytes(request)));
    var _ = endFile();
    assertThat(keys(EtcdLog.read(files, 0))).containsExactly("a");
  }
}
