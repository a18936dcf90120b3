package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RangeStreamResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.server.keyspace.LongRead;
import io.quorate.server.keyspace.OpenViews;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseCursorTest {
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setRevision(9).build();

  private final Account account = new Account(1 << 20);
  private final KvStore store = new KvStore();
  private final OpenViews views = new OpenViews(new Account(1 << 20));

  private static ByteBuffer nextMessage(ByteBuffer frames) {
    assertThat(frames.get()).isZero();
    int length = frames.getInt();
    ByteBuffer message = frames.slice(frames.position(), length);
    frames.position(frames.position() + length);
    return message;
  }

  private static ByteBuffer onlyMessage(PartsReply reply) {
    ByteBuffer frames = ByteBuffer.wrap(reply.takeAll());
    ByteBuffer message = nextMessage(frames);
    assertThat(frames.remaining()).isZero();
    return message;
  }

  @Test
  void the_parts_of_random_responses_are_the_bytes_of_their_messages() {
    RandomResponses responses = new RandomResponses();
    for (int i = 0; i < 150; i++) {
      RandomResponses.Sample sample = responses.next();

      PartsReply reply = new PartsReply(sample, new MessageEncoder(), HeldView.NONE, account);

      assertThat(onlyMessage(reply)).isEqualTo(ByteBuffer.wrap(sample.whole().toByteArray()));
      assertThat(account.bytes()).isZero();
    }
  }

  @Test
  void the_messages_of_a_stream_add_up_to_the_range() throws IOException {
    RandomResponses responses = new RandomResponses();
    for (int i = 0; i < 30; i++) {
      KvResponse.Range range = responses.nextRange();
      var sample =
          new RandomResponses.Sample(
              range,
              response ->
                  RangeStreamResponse.newBuilder()
                      .setRangeResponse(ResponseMapper.range(HEADER, (KvResponse.Range) response))
                      .build());

      ByteBuffer frames =
          ByteBuffer.wrap(
              new PartsReply(sample, new RangeStreamEncoder(), HeldView.NONE, account).takeAll());

      RangeResponse.Builder all = RangeResponse.newBuilder();
      while (frames.hasRemaining()) {
        RangeResponse part = RangeStreamResponse.parseFrom(nextMessage(frames)).getRangeResponse();
        assertThat(part.hasHeader()).isEqualTo(!frames.hasRemaining());
        all.mergeFrom(part);
      }
      assertThat(all.build()).isEqualTo(ResponseMapper.range(HEADER, range));
    }
  }

  /// A txn that reads four keys twice. Each key is a part.
  private PartsReply readTwice(LongRead read, int valueBytes) {
    for (String key : List.of("a", "b", "c", "d")) {
      var _ = store.apply(new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes])));
    }
    KvOperation all = new KvOperation.Range(Bytes.utf8("a"), Bytes.utf8("z"));
    var response =
        (KvResponse)
            read.begin(store).view().read(new Command.Txn(List.of(), List.of(all, all), List.of()));
    return new PartsReply(
        new RandomResponses.Sample(
            response, txn -> ResponseMapper.txn(HEADER, (KvResponse.Txn) txn)),
        new MessageEncoder(),
        read,
        account);
  }

  private LongRead newRead() {
    return views.newRead(() -> false);
  }

  /// The lengths leave rests of the padding around its own limits.
  @ParameterizedTest
  @ValueSource(ints = {131_040, 131_050, 300_000, 300_001})
  void a_read_that_is_ended_completes_its_message_and_then_fails(int valueBytes)
      throws IOException {
    for (int parts = 1; parts < 8; parts++) {
      LongRead read = newRead();
      PartsReply reply = readTwice(read, valueBytes);
      for (int i = 1; i < parts; i++) {
        assertThat(reply.takePart()).isTrue();
      }

      read.end();

      TxnResponse padded = TxnResponse.parseFrom(onlyMessage(reply));
      assertThat(reply.failure()).isEqualTo(Errors.READ_ENDED);
      assertThat(
              padded.getResponsesList().stream()
                  .mapToInt(each -> each.getResponseRange().getKvsCount())
                  .sum())
          .isEqualTo(parts);
      assertThat(account.bytes()).isZero();
    }
  }

  @Test
  void responses_take_turns_part_by_part() {
    PartsReply first = readTwice(newRead(), 300_000);
    PartsReply second = readTwice(newRead(), 300_000);

    for (int part = 0; part < 8; part++) {
      assertThat(second.takePart()).isFalse();
      assertThat(first.takePart()).isTrue();
      assertThat(first.takePart()).isFalse();
      assertThat(second.takePart()).isTrue();
    }

    assertThat(first.takeAll()).hasSameSizeAs(second.takeAll());
    assertThat(account.bytes()).isZero();
  }

  @Test
  void a_response_that_is_closed_while_it_waits_releases_its_view_and_its_turn() {
    PartsReply first = readTwice(newRead(), 300_000);
    LongRead read = newRead();
    PartsReply second = readTwice(read, 300_000);

    second.close();
    var _ = first.takeAll();

    assertThatThrownBy(read::view).isInstanceOf(ReadEndedException.class);
    assertThat(second.takePart()).isFalse();
    assertThat(account.bytes()).isZero();
  }
}
