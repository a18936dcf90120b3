package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.quorate.grpc.LongAnswer;
import io.quorate.memory.Account;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A call that gets every response in parts, and takes each part when the test says so.
public final class PartsReply implements Reply<Message> {
  private final PartEncoder encoder;
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private @Nullable LongAnswer answer;
  private LongAnswer.@Nullable Part part;
  private @Nullable Status failure;
  private boolean isComplete;

  /// Sends a response to this call.
  public PartsReply(
      RandomResponses.Sample sample, PartEncoder encoder, HeldView view, Account account) {
    this.encoder = encoder;
    new KvReply<>(
            this,
            sample.message(),
            WorkerThreads.of(Runnable::run, account),
            new RequestLimits(128, 1 << 20, 1 << 30),
            account)
        .sendRead(sample.response(), view);
  }

  @Override
  public int shortBytesMax() {
    return 0;
  }

  @Override
  public PartEncoder newPartEncoder() {
    return encoder;
  }

  @Override
  public void answerInParts(LongAnswer parts) {
    answer = parts;
    ask();
  }

  private void ask() {
    Objects.requireNonNull(answer).next(next -> part = next, this::fail);
  }

  @Override
  public void answer(Message whole) {
    throw new AssertionError("the response is not sent in parts");
  }

  @Override
  public void fail(Status status) {
    failure = status;
  }

  /// Takes a part and asks for the next one. Returns false if there is none at present.
  boolean takePart() {
    LongAnswer.Part taken = part;
    if (taken == null) {
      return false;
    }
    part = null;
    assertThat(taken.reservation().bytes()).isEqualTo(taken.bytes().remaining()).isPositive();
    received.writeBytes(taken.bytes().array());
    taken.reservation().close();
    isComplete = taken.isLast();
    if (isComplete) {
      close();
    } else {
      ask();
    }
    return true;
  }

  void close() {
    Objects.requireNonNull(answer).close();
  }

  /// Takes the remaining parts, and returns all that were received.
  public byte[] takeAll() {
    while (takePart()) {}
    assertThat(isComplete || failure != null).as("the response has ended").isTrue();
    return received.toByteArray();
  }

  @Nullable Status failure() {
    return failure;
  }
}
