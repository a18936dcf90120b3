package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.bytes.Bytes;
import io.quorate.client.callback.CallerFuture;
import io.quorate.client.wire.ProtoBytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apiguardian.api.API;

/// A lock that this client holds until it is closed or lost.
///
/// No client can know that it still holds a lock at the moment at which its request arrives: the
/// process may have been paused until its lease had ended. The writes of this class are therefore
/// executed only if the lock is still held. For other systems, pass them the [#fencingToken] and
/// let them refuse a lower one than they have seen.
///
/// Thread-safe.
@API(status = STABLE)
public sealed class Lock implements AutoCloseable permits Leadership {
  private static final Failure LOST =
      new Failure("FAILED_PRECONDITION", "the client does not hold the lock any more");

  /// The first place in a queue.
  ///
  /// @param key the client's key, with its lease
  /// @param created the revision that created the key
  record Place(UnaryCalls calls, Lease lease, ByteString key, long created) {}

  private final Place place;

  Lock(Place place) {
    this.place = place;
  }

  /// The key that represents this client in the cluster. The lock is held while it exists.
  public Bytes key() {
    return ProtoBytes.bytes(place.key);
  }

  /// The revision that created [#key]. Later holders of the lock have higher ones.
  public long fencingToken() {
    return place.created;
  }

  /// Whether the lock is held, as far as this client knows. Once false, it stays false. If somebody
  /// deletes [#key], the client learns that soon afterwards.
  public boolean isHeld() {
    return place.lease.isAlive();
  }

  /// Ends when the lock is lost. If the lock is closed before, the future fails. Its tasks may
  /// block.
  public CompletableFuture<Void> lost() {
    return place.lease.lost();
  }

  /// Sets a key if the lock is still held. Otherwise the outcome is [Outcome.Failed].
  @CheckReturnValue
  public Outcome<Written> put(Bytes key, Bytes value) {
    return place.calls.await(put(ProtoBytes.put(key, value, 0)));
  }

  /// As [#put]. The future always ends with an outcome.
  @CheckReturnValue
  public CompletableFuture<Outcome<Written>> putAsync(Bytes key, Bytes value) {
    return CallerFuture.of(place.lease.callbackThreads(), put(ProtoBytes.put(key, value, 0)));
  }

  final CompletableFuture<Outcome<Written>> put(PutRequest put) {
    return ifHeld(
        RequestOp.newBuilder().setRequestPut(put),
        response -> new Written(response.getHeader().getRevision()));
  }

  /// Deletes a key if the lock is still held. Otherwise the outcome is [Outcome.Failed].
  @CheckReturnValue
  public Outcome<Deleted> delete(Bytes key) {
    return place.calls.await(deletion(key));
  }

  /// As [#delete]. The future always ends with an outcome.
  @CheckReturnValue
  public CompletableFuture<Outcome<Deleted>> deleteAsync(Bytes key) {
    return CallerFuture.of(place.lease.callbackThreads(), deletion(key));
  }

  private CompletableFuture<Outcome<Deleted>> deletion(Bytes key) {
    return ifHeld(
        RequestOp.newBuilder().setRequestDeleteRange(Op.deletion(KeyRange.key(key))),
        response ->
            new Deleted(
                response.getHeader().getRevision(),
                response.getResponses(0).getResponseDeleteRange().getDeleted()));
  }

  /// Executes a transaction if the lock is still held. Otherwise the outcome is [Outcome.Failed].
  @CheckReturnValue
  public Outcome<TxnResult> txn(Txn txn) {
    return place.calls.await(execute(txn.request(), TxnResult::of));
  }

  /// As [#txn(Txn)]. The future always ends with an outcome.
  @CheckReturnValue
  public CompletableFuture<Outcome<TxnResult>> txnAsync(Txn txn) {
    return CallerFuture.of(place.lease.callbackThreads(), execute(txn.request(), TxnResult::of));
  }

  /// As [#txn(Txn)], for a message of etcd's API.
  @CheckReturnValue
  public Outcome<TxnResponse> txn(TxnRequest request) {
    return place.calls.await(execute(request, Function.identity()));
  }

  private <T> CompletableFuture<Outcome<T>> execute(
      TxnRequest request, Function<TxnResponse, T> value) {
    return ifHeld(
        RequestOp.newBuilder().setRequestTxn(request),
        response ->
            value.apply(
                response.getResponses(0).getResponseTxn().toBuilder()
                    .setHeader(response.getHeader())
                    .build()));
  }

  private <T> CompletableFuture<Outcome<T>> ifHeld(
      RequestOp.Builder operation, Function<TxnResponse, T> value) {
    TxnRequest guarded =
        TxnRequest.newBuilder()
            .addCompare(LockQueue.isCreated(place.key, place.created))
            .addSuccess(operation)
            .build();
    return place
        .calls
        .write(
            KVGrpc.getTxnMethod(),
            guarded,
            response ->
                response.getSucceeded() ? Optional.of(value.apply(response)) : Optional.<T>empty())
        .thenApply(outcome -> outcome.then(this::unlessLost));
  }

  private <T> Outcome<T> unlessLost(Optional<T> result) {
    if (result.isPresent()) {
      return new Outcome.Done<>(result.get());
    }
    place.lease.end();
    return new Outcome.Failed<>(LOST);
  }

  /// Releases the lock. If no node can be reached, it is released when the lease ends.
  @Override
  public void close() {
    place.lease.close();
  }

  /// As [#close]. The future never fails.
  public CompletableFuture<Void> closeAsync() {
    return place.lease.closeAsync();
  }

  final Place place() {
    return place;
  }
}
