package io.quorate.server.service.backup;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.Lease;
import io.quorate.kv.format.KvResultCodec;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.base.peer.MemberStream;
import io.quorate.server.cluster.KeyspaceEntry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A part of a cut at another member, where a [ServedPart] keeps it for the duration of one call.
/// The history is fetched in chunks, one ahead of its reader.
final class RemotePart implements CutPart {
  private final NodeId member;
  private final String name;
  private final KeyspaceBackup.Client client;
  private final MemberStream stream;
  private CompletableFuture<Bytes> response = new CompletableFuture<>();
  private @Nullable Status failure;
  private boolean isClosed;
  private volatile boolean offersDigest;

  RemotePart(MemberCalls calls, NodeId member, KeyspaceEntry entry, KeyspaceBackup.Client client) {
    this.member = member;
    this.name = entry.name();
    this.client = client;
    this.stream =
        calls.open(
            member,
            ServedPart.METHOD,
            new Encoder().u64(entry.group()).text(name).toBytes(),
            new MemberStream.Listener() {
              @Override
              public void onMessage(Bytes message) {
                receive(message);
              }

              @Override
              public void onEnd(Outcome<Bytes> outcome) {
                fail(
                    outcome instanceof Outcome.Done(var reason, _)
                        ? reason.toUtf8()
                        : "it does not answer");
              }
            });
  }

  private synchronized void receive(Bytes message) {
    response.complete(message);
  }

  private synchronized void fail(String reason) {
    failure =
        Status.UNAVAILABLE.withDescription(
            "quorate: the replica of '%s' at member %s has failed: %s; see quorate status"
                .formatted(name, member, reason));
    response.completeExceptionally(failure.asRuntimeException());
  }

  /// Whether the other member has ended the call, or is lost.
  synchronized boolean hasFailed() {
    return failure != null && !isClosed;
  }

  private synchronized CompletableFuture<Decoder<IllegalArgumentException>> ask(
      ServedPart.Step step) {
    if (failure != null) {
      return CompletableFuture.failedFuture(failure.asRuntimeException());
    }
    response = new CompletableFuture<>();
    stream.send(Bytes.utf8(step.name()));
    return response.thenApply(message -> Decoder.of(message, IllegalArgumentException::new));
  }

  @Override
  public CompletableFuture<?> read() {
    return ask(ServedPart.Step.READ).thenApply(in -> offersDigest = !in.atEnd() && in.flag());
  }

  @Override
  public CompletableFuture<Boolean> isUnchanged() {
    return ask(ServedPart.Step.CHECK).thenApply(Decoder::flag);
  }

  @Override
  public void admitTransactions() {
    stream.send(Bytes.utf8(ServedPart.Step.ADMIT.name()));
  }

  @Override
  public Content content() {
    var in = BackupSource.await(ask(ServedPart.Step.HEAD));
    long revision = in.u64();
    long compactRevision = in.u64();
    List<Lease> leases = new ArrayList<>();
    while (!in.atEnd()) {
      leases.add(new Lease(in.u64(), in.varint(), in.varint()));
    }
    Optional<KeyDigest> digest =
        offersDigest
            ? Optional.of(KeyDigest.read(BackupSource.await(ask(ServedPart.Step.DIGEST))))
            : Optional.empty();
    return new Content(revision, compactRevision, leases, digest, new FetchedHistory());
  }

  /// An empty chunk ends the history.
  private final class FetchedHistory implements Iterator<HistoryEntry> {
    private Decoder<IllegalArgumentException> chunk =
        Decoder.of(Bytes.EMPTY, IllegalArgumentException::new);
    private CompletableFuture<Decoder<IllegalArgumentException>> nextChunk =
        ask(ServedPart.Step.CHUNK);

    @Override
    public boolean hasNext() {
      if (chunk.atEnd()) {
        chunk = BackupSource.await(nextChunk);
        if (!chunk.atEnd()) {
          nextChunk = ask(ServedPart.Step.CHUNK);
        }
      }
      return !chunk.atEnd();
    }

    @Override
    public HistoryEntry next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return new HistoryEntry(KvResultCodec.readKeyValue(chunk), chunk.u32());
    }
  }

  @Override
  public void requireWanted() {
    client.requireWanted();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    stream.cancel();
  }
}
