package io.quorate.server.keyspace;

import io.grpc.Status;
import io.quorate.kv.KvStore;
import io.quorate.server.rpc.Reply;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Receives the answer to a [LongRead], which then ends.
public final class LongReadReply<A> implements Reply<A> {
  private final LongReads reads;
  private final Reply<A> reply;
  private volatile @Nullable LongRead read;

  public LongReadReply(Keyspace keyspace, Reply<A> reply) {
    this.reads = keyspace.longReads();
    this.reply = reply;
  }

  /// Begins the read. To be called by a query.
  public LongRead begin(KvStore store) {
    end();
    LongRead begun = reads.begin(store, reply::isAbandoned);
    read = begun;
    return begun;
  }

  /// The read that has begun.
  public LongRead read() {
    return Objects.requireNonNull(read);
  }

  /// Ends the read without an answer.
  void end() {
    LongRead begun = read;
    if (begun != null) {
      begun.end();
    }
  }

  @Override
  public void answer(A answer) {
    end();
    reply.answer(answer);
  }

  @Override
  public void answerLarge(A answer) {
    end();
    reply.answerLarge(answer);
  }

  @Override
  public void fail(Status status) {
    end();
    reply.fail(status);
  }

  @Override
  public long bytesToAnswer(long messageBytes) {
    return reply.bytesToAnswer(messageBytes);
  }

  @Override
  public Object client() {
    return reply.client();
  }

  @Override
  public boolean isAbandoned() {
    return reply.isAbandoned();
  }

  @Override
  public void onAbandon(Runnable action) {
    reply.onAbandon(action);
  }
}
