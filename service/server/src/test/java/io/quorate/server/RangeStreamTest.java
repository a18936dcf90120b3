package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RangeStreamResponse;
import io.quorate.testsupport.SlowTest;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `RangeStream` as Kubernetes uses it for lists, by a bound user. Member 1 has the replica, and
/// member 0 forwards. The keys are larger than the memory for all clients.
@SlowTest
@Timeout(120)
class RangeStreamTest {
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = 300_000;
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(bytes("k")).setRangeEnd(bytes("l")).build();

  private static PlacedCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new PlacedCluster(2, folder);
    cluster.create("shop", 1);
    cluster.bindUser("shop");
    for (int i = 0; i < KEYS; i++) {
      put(i, VALUE_BYTES);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static KVGrpc.KVBlockingStub kv(int member) {
    return cluster.kv(member, "shop", "token", cluster.token(member, "shop"));
  }

  /// Returns the revision.
  private static long put(int key, int valueBytes) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(bytes("k%03d".formatted(key)))
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .build();
    return kv(1).put(put).getHeader().getRevision();
  }

  private static RangeResponse merged(Iterator<RangeStreamResponse> parts) {
    RangeResponse.Builder whole = RangeResponse.newBuilder();
    parts.forEachRemaining(part -> whole.mergeFrom(part.getRangeResponse()));
    return whole.build();
  }

  private static List<Long> revisions(RangeResponse response) {
    return response.getKvsList().stream().map(kv -> kv.getModRevision()).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void limits_and_old_revisions_give_the_result_of_a_range(int member) {
    long before = put(0, VALUE_BYTES);
    put(1, VALUE_BYTES);
    for (RangeRequest.Builder request :
        List.of(
            ALL.toBuilder(),
            ALL.toBuilder().setLimit(30),
            ALL.toBuilder().setRevision(before).setLimit(30),
            ALL.toBuilder().setKeysOnly(true),
            ALL.toBuilder().setCountOnly(true))) {
      RangeResponse streamed = merged(kv(member).rangeStream(request.build()));
      assertThat(streamed.getCount()).isEqualTo(KEYS);
      assertThat(streamed.equals(kv(member).range(request.build()))).as("%s", request).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void a_slow_reader_gets_one_revision_despite_writes_and_a_compaction(int member) {
    RangeResponse keys = kv(member).range(ALL.toBuilder().setKeysOnly(true).build());
    Iterator<RangeStreamResponse> parts = kv(member).rangeStream(ALL);
    RangeResponse first = parts.next().getRangeResponse();

    long revision = put(KEYS - 1, VALUE_BYTES);
    kv(member)
        .compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());

    RangeResponse whole = first.toBuilder().mergeFrom(merged(parts)).build();
    assertThat(whole.getHeader().getRevision()).isEqualTo(revision - 1);
    assertThat(revisions(whole)).isEqualTo(revisions(keys));
    assertThat(whole.getKvsList()).allMatch(kv -> kv.getValue().size() == VALUE_BYTES);

    RangeRequest old = ALL.toBuilder().setRevision(revision - 1).build();
    assertThatThrownBy(() -> merged(kv(member).rangeStream(old)))
        .hasMessageContainingAll("OUT_OF_RANGE", "required revision has been compacted");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void the_keys_of_another_keyspace_are_refused(int member) {
    var other = cluster.kv(member, "default", "token", cluster.token(member, "shop"));
    assertThatThrownBy(() -> merged(other.rangeStream(ALL)))
        .hasMessageContaining("PERMISSION_DENIED");
  }
}
