package io.quorate.server.service.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.api.mvcc.Event.EventType;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.server.base.rpc.ResponseMapper;
import org.junit.jupiter.api.Test;

class EventMessageTest {
  private static final KeyValue SMALL = new KeyValue(Bytes.utf8("k"), Bytes.EMPTY, 1, 1, 1, 0);

  private static final KeyValue LARGE =
      new KeyValue(
          Bytes.utf8("key".repeat(100)),
          Bytes.utf8("value".repeat(100_000)),
          1L << 40,
          Long.MAX_VALUE,
          300,
          -1);

  private static byte[] expected(Event.Builder event) {
    return WatchResponse.newBuilder().addEvents(event).build().toByteArray();
  }

  @Test
  void an_event_is_encoded_as_by_the_generated_classes() {
    assertThat(EventMessage.encode(SMALL, null))
        .isEqualTo(expected(Event.newBuilder().setKv(ResponseMapper.keyValue(SMALL))));
    assertThat(EventMessage.encode(LARGE, SMALL))
        .isEqualTo(
            expected(
                Event.newBuilder()
                    .setKv(ResponseMapper.keyValue(LARGE))
                    .setPrevKv(ResponseMapper.keyValue(SMALL))));
    KeyValue deletion = KeyValue.deletion(LARGE.key(), 200);
    assertThat(EventMessage.encode(deletion, LARGE))
        .isEqualTo(
            expected(
                Event.newBuilder()
                    .setType(EventType.DELETE)
                    .setKv(ResponseMapper.keyValue(deletion))
                    .setPrevKv(ResponseMapper.keyValue(LARGE))));
  }
}
