package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.bytes.Bytes;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class MessageBytesTest {
  private static final byte[] VALUE = new byte[1000];

  @Test
  void sharesTheArrayOfAMessage() {
    VALUE[0] = 1;
    Bytes bytes = MessageBytes.of(UnsafeByteOperations.unsafeWrap(VALUE));
    VALUE[0] = 2;
    assertThat(bytes.at(0)).isEqualTo((byte) 2);
  }

  @Test
  void copiesWhatHasNoSingleArray() {
    ByteString pieces = ByteString.copyFrom(VALUE).concat(ByteString.copyFrom(VALUE));
    assertThat(MessageBytes.of(pieces)).isEqualTo(Bytes.wrap(pieces.toByteArray()));
    ByteBuffer direct = ByteBuffer.allocateDirect(10).put(3, (byte) 7);
    assertThat(MessageBytes.of(UnsafeByteOperations.unsafeWrap(direct)).at(3)).isEqualTo((byte) 7);
    assertThat(MessageBytes.of(ByteString.EMPTY)).isSameAs(Bytes.EMPTY);
  }
}
