package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.memory.Account;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LongAnswerSenderTest {
  private static final int PART_BYTES = 100;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Account responses = new Account(1000);
  private final Account connection = new Account(1000);
  private int parts;

  private final LongAnswer endless =
      new LongAnswer() {
        @Override
        public long memory() {
          return 0;
        }

        @Override
        public void next(Consumer<Part> part, Consumer<Status> failed) {
          responses.reserve(
              PART_BYTES,
              reserved -> part.accept(new Part(ByteBuffer.allocate(PART_BYTES), reserved, false)));
        }

        @Override
        public void close() {}
      };

  private final LongAnswerSender.Transport transport =
      new LongAnswerSender.Transport() {
        @Override
        public void write(ByteBuffer part) {
          parts++;
        }

        @Override
        public void charge(long bytes) {
          connection.add(bytes);
        }

        @Override
        public void end() {
          throw new AssertionError("the answer has no end");
        }

        @Override
        public void fail(Status status) {
          throw new AssertionError(status);
        }
      };

  private final LongAnswerSender sender =
      new LongAnswerSender(endless, transport, channel.eventLoop());

  LongAnswerSenderTest() {
    channel.freezeTime();
    sender.start();
    channel.runPendingTasks();
  }

  private void awaitCheck() {
    channel.advanceTimeBy(LongAnswerSender.CHECK_MILLIS, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  private void send(int bytes) {
    sender.sent(bytes);
    channel.runPendingTasks();
  }

  @Test
  void a_part_is_reserved_until_it_is_sent_and_then_the_next_one_is() {
    send(PART_BYTES - 1);
    assertThat(parts).isOne();

    send(1);

    assertThat(parts).isEqualTo(2);
    assertThat(responses.bytes()).isEqualTo(PART_BYTES);
    assertThat(connection.bytes()).isZero();
  }

  @Test
  void a_client_that_does_not_read_pays_for_its_part() {
    awaitCheck();
    assertThat(responses.bytes()).isZero();
    assertThat(connection.bytes()).isEqualTo(PART_BYTES);

    send(PART_BYTES);

    assertThat(parts).isEqualTo(2);
    assertThat(connection.bytes()).isZero();
  }

  @Test
  void a_client_that_reads_slowly_pays_after_some_time() {
    for (int i = 0; i < LongAnswerSender.CHECKS_MAX; i++) {
      assertThat(connection.bytes()).isZero();
      send(1);
      awaitCheck();
    }

    assertThat(responses.bytes()).isZero();
    assertThat(connection.bytes()).isEqualTo(PART_BYTES);
  }

  @Test
  void a_part_that_arrives_after_the_end_of_the_call_is_released() {
    sender.sent(PART_BYTES);
    sender.close();
    channel.runPendingTasks();

    assertThat(parts).isOne();
    assertThat(responses.bytes()).isZero();
  }
}
