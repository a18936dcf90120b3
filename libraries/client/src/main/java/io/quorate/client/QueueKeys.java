package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// The keys below the name of a lock or an election, and which of them stand in its queue.
///
/// For etcd's clients all of them do, so `report/last` blocks the lock `report` for ever. This
/// client skips a key that cannot be a holder's: it has no lease, and is not named after one. Both
/// conditions are needed, because a put can take the lease from the key of a holder.
final class QueueKeys {
  private static final Pattern LEASE = Pattern.compile("-?[0-9a-f]{1,16}");
  private static final int LIMIT_GROWTH = 32;

  private final Bytes name;
  private final ByteString prefix;

  QueueKeys(Bytes name) {
    this.name = name;
    this.prefix = ProtoBytes.of(name).concat(ByteString.copyFromUtf8("/"));
  }

  /// A key of the queue, if there is one, and the revision of the read.
  record Match(Optional<KeyValue> key, long revision) {}

  Bytes name() {
    return name;
  }

  KeyRange all() {
    return KeyRange.prefix(ProtoBytes.bytes(prefix));
  }

  /// The key of the client with this lease.
  ByteString of(long lease) {
    return prefix.concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
  }

  /// Whether a key differs from those that clients of this lock write.
  boolean isForeign(KeyValue key) {
    return key.lease() == 0 || !ProtoBytes.of(key.key()).equals(of(key.lease()));
  }

  boolean isQueued(KeyValue key) {
    return key.lease() != 0
        || LEASE
            .matcher(ProtoBytes.of(key.key()).substring(prefix.size()).toStringUtf8())
            .matches();
  }

  /// Reads the oldest key, whether or not it is queued.
  RangeRequest.Builder oldest() {
    return RangeRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(ProtoBytes.endOfPrefix(ProtoBytes.bytes(prefix)))
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setSortOrder(RangeRequest.SortOrder.ASCEND)
        .setLimit(1);
  }

  /// As [EtcdClient#leader].
  CompletableFuture<Optional<KeyValue>> holder(UnaryCalls calls) {
    return firstQueued(calls.untilTimeout(), oldest()).thenApply(Match::key);
  }

  /// The last key of the queue that was created before a revision.
  CompletableFuture<Match> before(UnaryCalls calls, long created) {
    return firstQueued(
        calls,
        oldest()
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setMaxCreateRevision(created - 1)
            .setKeysOnly(true));
  }

  /// Repeats the read with a growing limit. Pages could not continue at a revision, because the
  /// keys of one txn share theirs.
  private CompletableFuture<Match> firstQueued(UnaryCalls calls, RangeRequest.Builder range) {
    return calls
        .read(KVGrpc.getRangeMethod(), range.build(), Found::of)
        .thenCompose(found -> {
          Optional<KeyValue> first = found.keyValues().stream().filter(this::isQueued).findFirst();
          return first.isPresent() || found.keyValues().size() < range.getLimit()
              ? CompletableFuture.completedFuture(new Match(first, found.revision()))
              : firstQueued(calls, range.setLimit(range.getLimit() * LIMIT_GROWTH));
        });
  }
}
