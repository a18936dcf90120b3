package io.quorate.runtime;

import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.RequestId;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// A node whose log has segments that are shorter than one write of a protocol.
class ShortSegmentsTest {
  private static final int RECORD_BYTES_MAX = 1000;

  @Test
  void the_entries_of_one_write_are_divided_into_records_that_fit() {
    Content[] commands = new Content[40];
    Arrays.fill(commands, new Content.Command(RequestId.NONE, Bytes.utf8("x".repeat(100))));
    TestNode node = TestNode.of(3).recordBytesMax(RECORD_BYTES_MAX);

    node.replicate(TWO, 1, commands);

    assertThat(node.disk())
        .allMatch(record -> record.content().encodedLength() <= RECORD_BYTES_MAX);
    assertThat(node.crash().status().lastIndex()).isEqualTo(commands.length);
  }
}
