package io.quorate.migrate.etcd;

import static java.util.Objects.requireNonNull;

import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Retry;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.ReadOptions;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The target with what this copy has written. Nobody else may write there. Each txn raises the
/// revision by one, so other changes are noticed.
final class Target {
  private final Cluster cluster;
  private final LeaseCopy leases;
  private final String remedy;
  private long revision;
  private @Nullable KeyValue marker; // as it is stored
  private boolean diverged;

  /// @param remedy for the operator, if another client writes
  Target(Cluster cluster, LeaseCopy leases, String remedy) throws InterruptedException {
    this.remedy = remedy;
    this.cluster = cluster;
    this.leases = leases;
    this.revision = cluster.revision();
    this.marker = storedMarker();
  }

  private @Nullable KeyValue storedMarker() throws InterruptedException {
    return cluster.get(KeyRange.key(Marker.KEY), ReadOptions.DEFAULT).first().orElse(null);
  }

  /// The revision after the last write.
  long revision() {
    return revision;
  }

  Optional<Marker> marker() {
    return Optional.ofNullable(marker).map(stored -> Marker.decode(stored.value()));
  }

  /// Whether the target may lack something that was copied, such as keys whose lease has ended here
  /// before it has ended at the source.
  boolean hasDiverged() {
    return diverged;
  }

  /// All keys were compared.
  void isRepaired() {
    diverged = false;
  }

  /// Notices changes since the marker was written.
  void checkSinceMarker() throws InterruptedException {
    if (marker != null && Marker.decode(marker.value()).next().isEmpty()) {
      explain(marker.modRevision() + 1, revision, List.of());
    }
  }

  /// Notices changes since the last write.
  void check() throws InterruptedException {
    long latest = cluster.revision();
    explain(revision + 1, latest, List.of());
    revision = latest;
  }

  /// Writes changes in their order, in one txn if they fit.
  ///
  /// @param then becomes the marker with the last of them
  void write(List<WatchEvent> changes, Marker then) throws InterruptedException {
    leases.grant(changes);
    List<List<WatchEvent>> parts = Txns.divide(changes);
    for (int i = 0; i < parts.size(); i++) {
      List<WatchEvent> part = parts.get(i);
      if (Txns.isLarge(part)) {
        execute(Txns.of(part).build(), part, revision + 1);
      } else if (i < parts.size() - 1) {
        writeWith(part, requireNonNull(marker).value());
      } else {
        writeWith(part, then.encode());
        return;
      }
    }
    writeWith(List.of(), then.encode());
  }

  private void writeWith(List<WatchEvent> changes, Bytes position) throws InterruptedException {
    KeyValue next = new KeyValue(Marker.KEY, position, 0, 0, 0, 0);
    List<WatchEvent> all = new ArrayList<>(changes);
    all.add(new WatchEvent.Put(next, Optional.empty()));
    execute(Txns.of(all).addCompare(isMarkerSame()).build(), all, revision + 1);
    marker = new KeyValue(Marker.KEY, position, 0, revision, 0, 0);
  }

  /// Prevents that another migration, or a delayed request, changes something.
  private Compare isMarkerSame() {
    long last = marker == null ? 0 : marker.modRevision();
    return Txns.lastChange(Marker.KEY, Compare.CompareResult.EQUAL, last);
  }

  /// Writes changes in any order. The marker must say that the target is incomplete.
  void writeUnordered(List<WatchEvent> changes) throws InterruptedException {
    leases.grant(changes);
    List<List<WatchEvent>> missing = Txns.divide(changes);
    while (!missing.isEmpty()) {
      missing = writeTogether(missing);
    }
    revision = cluster.revision();
  }

  /// @return what has to be written again
  private List<List<WatchEvent>> writeTogether(List<List<WatchEvent>> parts)
      throws InterruptedException {
    List<CompletableFuture<TxnResponse>> answers = new ArrayList<>();
    for (List<WatchEvent> part : parts) {
      TxnRequest.Builder txn = Txns.of(part);
      if (!Txns.isLarge(part)) {
        txn.addCompare(isMarkerSame());
      }
      answers.add(cluster.client().callAsync(KVGrpc.getTxnMethod(), txn.build()));
    }
    List<List<WatchEvent>> failed = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      try {
        if (!Cluster.await(answers.get(i)).getSucceeded()) {
          throw changedByOthers("key '%s'".formatted(Marker.KEY.toUtf8()));
        }
      } catch (EtcdException e) {
        recover(e.failure(), parts.get(i));
        failed.add(parts.get(i));
      }
    }
    return failed;
  }

  /// Creates keys, those of each group with a later revision than those of the group before. The
  /// marker must say that the target is incomplete.
  void writeInOrder(List<List<WatchEvent>> groups) throws InterruptedException {
    leases.grant(groups.stream().flatMap(List::stream).toList());
    List<List<WatchEvent>> parts = groups.stream().map(Txns::divide).flatMap(List::stream).toList();
    int done = 0;
    while (done < parts.size()) {
      done += writeNext(parts.subList(done, parts.size()));
    }
    revision = cluster.revision();
  }

  /// Sends many txns at once. A server may handle them in any order, so each has the condition that
  /// the one before was executed. A large value is written without conditions, and therefore alone.
  ///
  /// @return how many were executed
  private int writeNext(List<List<WatchEvent>> parts) throws InterruptedException {
    List<CompletableFuture<TxnResponse>> answers = new ArrayList<>();
    boolean isLarge = Txns.isLarge(parts.get(0));
    for (int i = 0; i < parts.size() && (i == 0 || !(isLarge || Txns.isLarge(parts.get(i)))); i++) {
      TxnRequest.Builder txn = Txns.of(parts.get(i));
      if (!isLarge) {
        txn.addCompare(isMarkerSame());
      }
      if (i > 0) {
        txn.addCompare(Txns.exists(parts.get(i - 1).get(0).key()));
      }
      answers.add(cluster.client().callAsync(KVGrpc.getTxnMethod(), txn.build()));
    }
    for (CompletableFuture<TxnResponse> answer : answers) {
      CompletableFuture<Void> end = answer.handle((response, error) -> null);
      end.join();
    }
    int executed = 0;
    try {
      while (executed < answers.size() && Cluster.await(answers.get(executed)).getSucceeded()) {
        executed++;
      }
    } catch (EtcdException e) {
      recover(e.failure(), parts.get(executed));
      return executed;
    }
    if (executed == 0) {
      throw changedByOthers("key '%s'".formatted(Marker.KEY.toUtf8()));
    }
    return executed;
  }

  /// Executes a txn until it is known that it has succeeded.
  ///
  /// @param changes what it changes
  /// @param expected the revision that it has if nobody else writes
  void execute(TxnRequest txn, List<WatchEvent> changes, long expected)
      throws InterruptedException {
    while (true) {
      Outcome<TxnResponse> outcome = cluster.client().txn(txn);
      if (outcome instanceof Outcome.Done<TxnResponse> done && done.value().getSucceeded()) {
        executed(done.value().getHeader().getRevision(), expected, changes);
        return;
      } else if (isLatest(changes, expected)) {
        executed(expected, expected, changes);
        return;
      }
      recover(failure(outcome), changes);
    }
  }

  /// Own txns were executed.
  ///
  /// @param latest the revision of the last one
  /// @param expected the revision that it has if nobody else writes
  void executed(long latest, long expected, List<WatchEvent> changes) throws InterruptedException {
    if (latest > expected) {
      explain(revision + 1, latest, changes);
    }
    diverged |= latest != expected;
    revision = latest;
    if (changes.stream().anyMatch(change -> change.key().equals(Marker.KEY))) {
      marker = storedMarker();
    }
  }

  private static Failure failure(Outcome<TxnResponse> outcome) {
    if (outcome instanceof Outcome.Failed<TxnResponse> failed) {
      return failed.failure();
    } else if (outcome instanceof Outcome.Unknown<TxnResponse> unknown) {
      return unknown.failure();
    }
    return new Failure("ABORTED", "another client writes to the same keys");
  }

  /// Returns when a txn can be sent again.
  ///
  /// @throws MigrationException if the same failure would follow
  private void recover(Failure failure, List<WatchEvent> changes) throws InterruptedException {
    if (failure.reason() == Failure.Reason.LEASE_NOT_FOUND) {
      leases.grantAgain(changes);
    } else if (Cluster.isTemporary(failure)) {
      Retry.with(Cluster.BACKOFF).pause();
    } else {
      check();
      throw new MigrationException("%s refuses a write: %s".formatted(cluster.name(), failure));
    }
  }

  /// Whether these are the latest changes, and have this revision. This finds out whether a txn
  /// without an answer was executed.
  boolean isLatest(List<WatchEvent> changes, long expected) throws InterruptedException {
    if (cluster.revision() != expected) {
      return false;
    }
    for (WatchEvent change : changes) {
      Optional<KeyValue> stored =
          cluster.get(KeyRange.key(change.key()), ReadOptions.DEFAULT).first();
      boolean same =
          change instanceof WatchEvent.Put put
              ? stored.isPresent()
                  && stored.get().modRevision() == expected
                  && stored.get().value().equals(put.keyValue().value())
              : stored.isEmpty();
      if (!same) {
        return false;
      }
    }
    return true;
  }

  /// Accepts changes without the marker only if leases have ended, or if they are so large that the
  /// copy writes them alone.
  ///
  /// @param own changes of the same keys are accepted, too
  private void explain(long first, long last, List<WatchEvent> own) throws InterruptedException {
    if (first > last) {
      return;
    }
    diverged = true;
    Set<Bytes> keys = own.stream().map(WatchEvent::key).collect(Collectors.toSet());
    WatchOptions options = WatchOptions.DEFAULT.fromRevision(first).withPrevious();
    try (Watch watch = cluster.ask(client -> client.watch(Cluster.ALL_KEYS, options))) {
      long next = first;
      while (next <= last) {
        if (!(watch.next() instanceof WatchResult.Changed changed)) {
          throw changedByOthers("its history since revision " + first + " is compacted");
        }
        for (WatchEvent event : changed.events()) {
          if (event.revision() <= last
              && !keys.contains(event.key())
              && !isEndOfLease(event)
              && !Txns.isLarge(event)) {
            throw changedByOthers(
                "key '%s' at revision %d".formatted(event.key().toUtf8(), event.revision()));
          }
        }
        next = changed.revision() + 1;
      }
    }
  }

  private static boolean isEndOfLease(WatchEvent event) {
    return event instanceof WatchEvent.Delete
        && event.previous().filter(deleted -> deleted.lease() != 0).isPresent();
  }

  private MigrationException changedByOthers(String what) {
    return new MigrationException(
        "%s was changed by another client (%s), so nothing more is copied; %s"
            .formatted(cluster.name(), what, remedy));
  }
}
