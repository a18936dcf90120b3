package io.quorate.server.call.forward;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.grpc.LongAnswer;
import io.quorate.memory.Account;
import io.quorate.server.base.peer.MemberStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A long response whose parts a replica encodes. The replica gets no credit while a part waits
/// here, so it goes at the pace of the client.
///
/// The state is owned by the node's thread.
final class RelayedParts implements LongAnswer {
  private record Demand(Consumer<LongAnswer.Part> receiver, Consumer<Status> failed) {}

  private final MemberStream replica;
  private final Account memory;
  private final Executor nodeThread;
  private final Queue<LongAnswer.Part> waiting = new ArrayDeque<>();
  private @Nullable Demand demand;
  private @Nullable Status failure;

  RelayedParts(MemberStream replica, Account memory, Executor nodeThread) {
    this.replica = replica;
    this.memory = memory;
    this.nodeThread = nodeThread;
  }

  void add(Bytes part, boolean isLast) {
    waiting.add(new LongAnswer.Part(part.asBuffer().slice(), memory.part(), isLast));
    replica.pause();
    deliver();
  }

  void fail(Status status) {
    failure = status;
    deliver();
  }

  /// The client's connection is charged for the waiting parts, so that it can be closed for them.
  @Override
  public long memory() {
    return MemberStream.WINDOW_BYTES;
  }

  @Override
  public boolean takesTurns() {
    return false;
  }

  @Override
  public void next(Consumer<LongAnswer.Part> receiver, Consumer<Status> failed) {
    nodeThread.execute(() -> {
      demand = new Demand(receiver, failed);
      deliver();
    });
  }

  private void deliver() {
    Demand open = demand;
    if (open != null && !waiting.isEmpty()) {
      demand = null;
      LongAnswer.Part part = waiting.remove();
      part.reservation().add(part.bytes().remaining());
      open.receiver.accept(part);
    } else if (open != null && failure != null) {
      demand = null;
      open.failed.accept(failure);
    }
    if (waiting.isEmpty()) {
      replica.resume();
    }
  }

  @Override
  public void close() {
    replica.cancel();
  }
}
