package io.quorate.server.rpc;

import io.quorate.grpc.memory.MemoryBudget;
import io.quorate.kv.KvResponse;
import io.quorate.kv.ResponseSize;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Builds answers that contain keys: small ones directly on the node's thread, large ones on worker
/// threads.
///
/// A large answer reserves memory in the [MemoryBudget] before it is built. When it is ready to be
/// sent, the reservation ends, and the answer counts as memory of the client's connection.
/// Thread-safe.
public final class ResponseExecutor {
  /// Up to this size, building an answer takes less time than passing it to another thread.
  private static final int SMALL = 64 << 10;

  private final Executor threads;
  private final Executor longReads;
  private final MemoryBudget memory;
  private final RequestLimits limits;

  public ResponseExecutor(WorkerThreads workers, RequestLimits limits) {
    this.threads = workers.answers();
    this.longReads = workers.longReads();
    this.memory = workers.memory();
    this.limits = limits;
  }

  /// Answers an executed write.
  public <A> void written(KvResponse response, Reply<A> reply, Supplier<A> answer) {
    if (!ResponseSize.exceeds(response, SMALL)) {
      reply.answer(answer.get());
      return;
    }
    reply.answerBy(
        threads,
        () -> {
          long bytes = bytes(response, reply);
          if (bytes > limits.builtBytesMax()) {
            reply.fail(Errors.WRITTEN_BUT_ANSWER_TOO_LARGE);
          } else {
            reply.answerBy(memory.threads(bytes), () -> reply.answerLarge(answer.get()));
          }
        });
  }

  /// Answers a read of one key on the current thread.
  public <A> void read(KvResponse response, Reply<A> reply, Supplier<A> answer) {
    if (ResponseSize.exceeds(response, limits.answerBytesMax())) {
      reply.fail(Errors.ANSWER_TOO_LARGE);
    } else {
      reply.answer(answer.get());
    }
  }

  /// Answers a long read on the current thread, unless the answer has to wait for memory.
  ///
  /// @param repeat reads again when there is memory for so many bytes; empty if it is reserved
  public <A> void readLong(
      KvResponse response,
      Reply<A> reply,
      Supplier<A> answer,
      Optional<LongConsumer> repeat,
      Runnable endRead) {
    long bytes = bytes(response, reply);
    if (bytes > limits.builtBytesMax()) {
      endRead.run();
      reply.fail(Errors.ANSWER_TOO_LARGE);
      return;
    }
    if (repeat.isPresent() && !memory.isSmall(bytes)) {
      repeat.get().accept(bytes);
    } else if (!reply.isAbandoned()) {
      A built = answer.get();
      endRead.run();
      reply.answerLarge(built);
    }
  }

  /// Whether an answer is small enough to be built at once.
  public boolean canBuild(KvResponse response, OpenCall reply) {
    return bytes(response, reply) <= limits.builtBytesMax();
  }

  /// Repeats a long read when there is memory for its answer.
  public void repeat(Runnable read, long bytes, OpenCall reply) {
    reply.answerBy(
        longReads,
        () ->
            memory.runHere(
                bytes,
                () -> {
                  if (!reply.isAbandoned()) {
                    read.run();
                  }
                }));
  }

  /// Memory needed until the answer is ready to be sent, or [Long#MAX_VALUE] if the answer is too
  /// large.
  private long bytes(KvResponse response, OpenCall reply) {
    long bytes = ResponseSize.messageBytes(response, limits.builtBytesMax());
    return bytes > limits.answerBytesMax()
            && ResponseSize.exceeds(response, limits.answerBytesMax())
        ? Long.MAX_VALUE
        : reply.bytesToAnswer(bytes);
  }
}
