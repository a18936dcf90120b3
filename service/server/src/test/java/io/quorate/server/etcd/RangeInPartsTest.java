package io.quorate.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.bytes.Bytes;
import io.quorate.grpc.LongAnswer;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvStore;
import io.quorate.memory.Account;
import io.quorate.server.keyspace.LongRead;
import io.quorate.server.keyspace.OpenViews;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RangeInPartsTest {
  @ParameterizedTest
  @ValueSource(ints = {300_000, 300_001})
  void a_read_that_is_ended_completes_its_message_and_then_fails(int valueBytes)
      throws IOException {
    KvStore store = new KvStore();
    for (String key : List.of("a", "b", "c", "d")) {
      var _ = store.apply(new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes])));
    }
    LongRead read = new OpenViews(new Account(1 << 20)).newRead(() -> false).begin(store);
    var result =
        (KvResponse.Range)
            read.view().range(new KvOperation.Range(Bytes.utf8("a"), Bytes.utf8("z")));
    LongAnswer answer =
        RangeInParts.asMessage(read, result, ResponseHeader.getDefaultInstance(), Runnable::run)
            .orElseThrow();
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    List<Status> failures = new ArrayList<>();
    for (int part = 0; part < 100 && failures.isEmpty(); part++) {
      answer.next(sent::writeBytes, failures::add);
      read.end();
    }
    assertThat(failures).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE);
    ByteBuffer message = ByteBuffer.wrap(sent.toByteArray()).position(1);
    assertThat(message.getInt()).isEqualTo(message.remaining());
    assertThat(RangeResponse.parseFrom(message).getKvsCount()).isOne();
  }
}
