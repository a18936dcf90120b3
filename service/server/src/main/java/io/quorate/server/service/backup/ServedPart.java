package io.quorate.server.service.backup;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.format.KvResultCodec;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.peer.MemberStream;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.transaction.Scheduler;
import java.util.Collections;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The other end of a [RemotePart]. A failure ends the call with its description.
final class ServedPart implements MemberStream.Listener {
  static final String METHOD = "backup";

  private static final int CHUNK_BYTES = MemberStream.WINDOW_BYTES;

  /// The requests, which are sent by name. Each has one response, except for `ADMIT`.
  enum Step {
    READ,
    CHECK,
    ADMIT,
    HEAD,
    /// Only if the response to `READ` has offered it, which it does from release 0.7 on.
    DIGEST,
    CHUNK
  }

  private final LocalPart part;
  private final MemberStream stream;
  private final Scheduler scheduler;
  private volatile Bytes digest = Bytes.EMPTY;
  private volatile Iterator<HistoryEntry> history = Collections.emptyIterator();

  ServedPart(Keyspace keyspace, MemberStream stream, Scheduler scheduler) {
    this.part = new LocalPart(keyspace, scheduler, () -> {});
    this.stream = stream;
    this.scheduler = scheduler;
  }

  @Override
  public void onMessage(Bytes message) {
    switch (Step.valueOf(message.toUtf8())) {
      case READ -> respond(part.read().thenApply(_ -> new Encoder().flag(true)));
      case CHECK -> respond(part.isUnchanged().thenApply(new Encoder()::flag));
      case ADMIT -> part.admitTransactions();
      case HEAD -> respond(CompletableFuture.supplyAsync(this::head, scheduler::runInBackground));
      case DIGEST -> stream.send(digest);
      case CHUNK -> respond(CompletableFuture.supplyAsync(this::chunk, scheduler::runInBackground));
    }
  }

  private void respond(CompletableFuture<Encoder> response) {
    var _ =
        response.whenComplete((message, failure) -> {
          if (failure == null) {
            stream.send(message.toBytes());
          } else {
            stream.finish(
                Bytes.utf8(
                    Objects.requireNonNullElse(
                        Status.fromThrowable(failure).getDescription(),
                        String.valueOf(failure.getCause()))));
          }
        });
  }

  private Encoder head() {
    CutPart.Content content = part.content();
    history = content.history();
    digest = content.digest().orElseThrow().writeTo(new Encoder()).toBytes();
    Encoder out = new Encoder().u64(content.revision()).u64(content.compactRevision());
    content
        .leases()
        .forEach(lease -> out.u64(lease.id()).varint(lease.number()).varint(lease.ttl()));
    return out;
  }

  private Encoder chunk() {
    part.requireWanted();
    Encoder out = new Encoder();
    while (out.size() < CHUNK_BYTES && history.hasNext()) {
      HistoryEntry entry = history.next();
      KvResultCodec.writeKeyValue(entry.kv(), out);
      out.u32(entry.sub());
    }
    return out;
  }

  @Override
  public void onEnd(Outcome<Bytes> outcome) {
    part.close();
  }
}
