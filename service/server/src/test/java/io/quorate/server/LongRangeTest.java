package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RangeStreamResponse;
import io.quorate.api.mvcc.KeyValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ranges whose answers are larger than the memory for all clients.
class LongRangeTest {
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = 300_000;
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(TestServer.bytes("k"))
          .setRangeEnd(TestServer.bytes("l"))
          .build();

  private static TestServer server;

  @BeforeAll
  static void start(@TempDir Path folder) {
    server = TestServer.alone(folder, TestServer.TIGHT);
    for (int i = 0; i < KEYS; i++) {
      server.put("k%03d".formatted(i), VALUE_BYTES);
    }
    var _ = server.kv().put(PutRequest.newBuilder().setKey(TestServer.bytes("k000")).build());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void one_message_has_all_keys() {
    RangeResponse all = server.kv().range(ALL);
    assertThat(all.getCount()).isEqualTo(KEYS);
    assertThat(all.getHeader().getRevision()).isEqualTo(server.revisionAfter(KEYS + 1));
    assertThat(all.getKvsList())
        .hasSize(KEYS)
        .extracting(kv -> kv.getKey().toStringUtf8())
        .isSorted();
    assertThat(all.getKvsList())
        .extracting(kv -> kv.getValue().size())
        .startsWith(0)
        .endsWith(VALUE_BYTES);
  }

  /// Only the log has the numbers of an older version.
  @Test
  void its_length_is_known_for_an_earlier_revision_and_a_limit() {
    RangeResponse some =
        server
            .kv()
            .range(ALL.toBuilder().setRevision(server.revisionAfter(KEYS)).setLimit(10).build());
    assertThat(some.getMore()).isTrue();
    assertThat(some.getKvsList()).hasSize(10).extracting(KeyValue::getVersion).containsOnly(1L);
  }

  @Test
  void the_messages_of_a_stream_add_up_to_the_same_answer() {
    for (RangeRequest request :
        List.of(
            ALL, ALL.toBuilder().setLimit(1).build(), ALL.toBuilder().clearRangeEnd().build())) {
      List<RangeStreamResponse> parts = new ArrayList<>();
      server.kv().rangeStream(request).forEachRemaining(parts::add);
      RangeResponse.Builder merged = RangeResponse.newBuilder();
      parts.forEach(part -> merged.mergeFrom(part.getRangeResponse()));
      assertThat(merged.build().equals(server.kv().range(request))).isTrue();
      assertThat(parts.subList(0, parts.size() - 1))
          .noneMatch(part -> part.getRangeResponse().hasHeader());
    }
  }
}
