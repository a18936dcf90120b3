package io.quorate.server.call.activity;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.activity.HeldLock;
import io.quorate.api.activity.LockContender;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvResponse;
import io.quorate.kv.Lease;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.Consistency;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.base.rpc.RequestMapper;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LongRead;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/// Finds the locks and elections of a keyspace among the keys of its leases. Most clients implement
/// locks themselves, so only the names of the keys show them: `NAME/LEASE` for etcd's clients, and
/// ephemeral sequential znodes for the recipes of ZooKeeper's. The oldest key holds the lock.
public final class LockSearch {
  /// Bounds the work of a search. A partial search could name a waiter as the holder.
  static final int LEASES_MAX = 10_000;

  static final int KEYS_MAX = 100_000;
  public static final int LOCKS_MAX = 100;

  private static final int QUEUE_MAX = 10;
  private static final Pattern LOCK_ZNODE =
      Pattern.compile("(lock-|lock__|latch-|__READ__|__WRIT__)\\d{10}$");
  private static final Status TOO_MANY =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "it has more than %d leases or %d keys with leases".formatted(LEASES_MAX, KEYS_MAX));

  private record Contender(long lease, long createRevision) {}

  private final Keyspace keyspace;
  private final RequestActivity activity;
  private final CompletableFuture<List<HeldLock>> result = new CompletableFuture<>();
  private final LongRead read;

  /// Emptied at the end, because a cancelled search may stay in the queue of its thread for long.
  private volatile Map<Long, Iterable<Bytes>> keysByLease = Map.of();

  public LockSearch(Keyspace keyspace, RequestActivity activity) {
    this.keyspace = keyspace;
    this.activity = activity;
    this.read = keyspace.views().newRead(result::isDone);
  }

  /// Searches this member's replica. Completing the future cancels the search.
  public CompletableFuture<List<HeldLock>> begin(Executor readers) {
    OpenCall call = status -> result.completeExceptionally(status.asRuntimeException());
    keyspace
        .requests()
        .read(
            Consistency.SERIALIZABLE,
            this::capture,
            call,
            isCaptured -> {
              if (!isCaptured) {
                call.fail(TOO_MANY);
              } else if (keysByLease.isEmpty()) {
                result.complete(List.of());
              } else {
                call.answerBy(readers, () -> search(call));
              }
            });
    var _ =
        result.whenComplete((_, _) -> {
          read.end();
          keysByLease = Map.of();
        });
    return result;
  }

  /// Runs on the node's thread, and reads no key. Returns false if there are too many leases.
  private boolean capture(KvStore store) {
    if (result.isDone() || store.leasesAfter(0).isEmpty()) {
      return true;
    }
    var _ = read.begin(store);
    Map<Long, Iterable<Bytes>> captured = new LinkedHashMap<>();
    for (Lease lease : store.leasesAfter(0)) {
      if (captured.size() == LEASES_MAX) {
        return false;
      }
      captured.put(lease.id(), store.keysOf(lease.id()));
    }
    keysByLease = captured;
    return true;
  }

  private void search(OpenCall call) {
    Map<ByteString, List<Contender>> queues = new LinkedHashMap<>();
    int keyCount = 0;
    for (Map.Entry<Long, Iterable<Bytes>> leased : keysByLease.entrySet()) {
      long lease = leased.getKey();
      for (Bytes key : leased.getValue()) {
        read.requireView();
        if (++keyCount > KEYS_MAX) {
          call.fail(TOO_MANY);
          return;
        }
        lockName(key, lease)
            .ifPresent(name ->
                queues
                    .computeIfAbsent(name, _ -> new ArrayList<>())
                    .add(new Contender(lease, createRevision(key))));
      }
    }
    result.complete(longestQueues(queues));
  }

  private List<HeldLock> longestQueues(Map<ByteString, List<Contender>> queues) {
    return queues.entrySet().stream()
        .sorted(Comparator.comparingInt(queue -> -queue.getValue().size()))
        .limit(LOCKS_MAX)
        .map(queue -> message(queue.getKey(), queue.getValue()))
        .toList();
  }

  private Optional<ByteString> lockName(Bytes key, long lease) {
    String text = new String(key.toArray(), StandardCharsets.ISO_8859_1);
    boolean isQueued =
        keyspace.entry().kind() == KeyspaceEntry.Kind.ZNODES
            ? text.startsWith("/") && LOCK_ZNODE.matcher(text).find()
            : text.endsWith("/" + Long.toString(lease, 16));
    return isQueued
        ? Optional.of(shortened(key.slice(0, text.lastIndexOf('/'))))
        : Optional.empty();
  }

  /// A checksum keeps long names apart that begin alike.
  private static ByteString shortened(Bytes name) {
    ByteString start = RequestKeys.truncated(ByteString.copyFrom(name.asBuffer()));
    return start.size() == name.length()
        ? start
        : start.concat(ByteString.copyFromUtf8("...%08x".formatted(name.crc32c())));
  }

  private long createRevision(Bytes key) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(key.asBuffer()))
            .setKeysOnly(true)
            .build();
    KeyValue found =
        ((KvResponse.Range) read.view().range(RequestMapper.range(request))).kvs().getFirst();
    return found.createRevision();
  }

  private HeldLock message(ByteString name, List<Contender> queue) {
    HeldLock.Builder lock =
        HeldLock.newBuilder()
            .setKeyspace(keyspace.entry().name())
            .setName(name)
            .setWaiters(queue.size() - 1);
    queue.sort(Comparator.comparingLong(Contender::createRevision));
    for (Contender each : queue.subList(0, Math.min(QUEUE_MAX, queue.size()))) {
      LockContender.Builder contender = lock.addQueueBuilder().setLease(each.lease);
      activity
          .leaseOwner(keyspace.entry().group(), each.lease)
          .ifPresent(owner -> contender.setClient(owner.toMessage()));
    }
    return lock.build();
  }
}
