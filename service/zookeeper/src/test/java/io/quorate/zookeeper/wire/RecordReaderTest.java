package io.quorate.zookeeper.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class RecordReaderTest {
  private final Account memory = new Account(1 << 20);

  private RecordReader emptyStrings(int count) {
    byte[] vector = ByteBuffer.allocate((count + 1) * Integer.BYTES).putInt(count).array();
    return new RecordReader(Bytes.wrap(vector), memory::claim);
  }

  @Test
  void a_short_record_claims_nothing() throws MalformedRecordException {
    assertThat(emptyStrings(100).strings()).hasSize(100);
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void elements_count_as_objects() throws MalformedRecordException {
    RecordReader in = emptyStrings(10_000);
    assertThat(in.strings()).hasSize(10_000);
    assertThat(in.memory()).isEqualTo(4 + 10_000 * (4 + 48));
  }

  @Test
  void reading_stops_when_the_account_is_full() {
    RecordReader in = emptyStrings(100_000);
    assertThatExceptionOfType(RecordReader.NoMemoryException.class).isThrownBy(in::strings);
    assertThat(in.memory()).isLessThan(memory.bytesMax() + (32 << 10));
  }
}
