package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.RangeResult;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.UnavailableValueException;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.TransactionResult.AbortReason;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces puts that keep the value of their key by puts of that value, before a transaction is
/// submitted.
///
/// So a command contains all that it writes. Otherwise a keyspace would need values from files when
/// it applies a commit or replays its log, and they may be lost by then. Each value becomes part of
/// the read set: if it changes before the keyspace locks its key, the transaction is aborted.
///
/// Used on the node's thread.
final class KeptValues {
  private static final Logger LOG = LoggerFactory.getLogger(KeptValues.class);

  private final Scheduler scheduler;
  private final int bytesMax;
  private final List<Branch> left;
  private final List<Branch> complete = new ArrayList<>();
  private final Consumer<List<Branch>> done;
  private final Consumer<AbortReason> refused;

  private KeptValues(
      List<Branch> branches,
      Scheduler scheduler,
      int bytesMax,
      Consumer<List<Branch>> done,
      Consumer<AbortReason> refused) {
    this.scheduler = scheduler;
    this.bytesMax = bytesMax;
    this.left = new ArrayList<>(branches);
    this.done = done;
    this.refused = refused;
  }

  /// Calls `done` with the branches, or `refused`.
  ///
  /// @param bytesMax the largest part of a transaction
  static void resolve(
      List<Branch> branches,
      Scheduler scheduler,
      int bytesMax,
      Consumer<List<Branch>> done,
      Consumer<AbortReason> refused) {
    new KeptValues(branches, scheduler, bytesMax, done, refused).next();
  }

  /// Whether a branch has such puts.
  static boolean areIn(Branch branch) {
    return branch.part().writes().stream().anyMatch(KeptValues::keepsValue);
  }

  private static boolean keepsValue(KvOperation.Write write) {
    return write instanceof Command.Put put && put.ignoreValue();
  }

  private void next() {
    while (!left.isEmpty() && !areIn(left.getFirst())) {
      complete.add(left.removeFirst());
    }
    if (left.isEmpty()) {
      done.accept(complete);
      return;
    }
    Branch branch = left.removeFirst();
    List<KvOperation.Range> reads =
        branch.part().writes().stream()
            .filter(KeptValues::keepsValue)
            .map(write -> new KvOperation.Range(write.key()))
            .toList();
    branch.participant().readRanges(reads, outcome -> read(branch, outcome));
  }

  private void read(Branch branch, Outcome<List<RangeResult>> outcome) {
    Participant keyspace = branch.participant();
    switch (outcome) {
      case Outcome.Done(var found, _) -> {
        List<KvResponse.Range> responses = new ArrayList<>();
        for (RangeResult each : found) {
          switch (each) {
            case KvResponse.Range response -> responses.add(response);
            case KvError error -> {
              refused.accept(new AbortReason.Refused(keyspace.name(), error));
              return;
            }
          }
        }
        if (responses.stream().allMatch(KvResponse.Range::isInMemory)) {
          complete(branch, responses).run();
        } else {
          scheduler.runInBackground(() -> scheduler.execute(complete(branch, responses)));
        }
      }
      case Outcome.Refused(var reason) ->
          refused.accept(AbortReason.Unavailable.keyspace(keyspace, reason));
      case Outcome.Unknown(_) ->
          refused.accept(AbortReason.Unavailable.keyspace(keyspace, Outcome.Reason.NO_LEADER));
    }
  }

  /// Reads the values, which may wait for a disk, and returns how to continue.
  private Runnable complete(Branch branch, List<KvResponse.Range> found) {
    String keyspace = branch.participant().name();
    List<ReadSetEntry> readSet = new ArrayList<>(branch.part().readSet());
    Map<Bytes, Bytes> values = new HashMap<>();
    long bytes = 0;
    try {
      for (KvResponse.Range response : found) {
        if (response.kvs().isEmpty()) {
          return () -> refused.accept(new AbortReason.Refused(keyspace, KvError.KEY_NOT_FOUND));
        }
        KeyValue kv = response.kvs().getFirst();
        bytes += kv.value().length();
        if (bytes > bytesMax) {
          return () -> refused.accept(new AbortReason.Refused(keyspace, KvError.REQUEST_TOO_LARGE));
        }
        values.put(kv.key(), kv.value());
        readSet.add(ReadSetEntry.of(kv.key(), response));
      }
      List<KvOperation.Write> writes =
          branch.part().writes().stream().map(write -> withValue(write, values)).toList();
      Branch resolved = new Branch(branch.participant(), new TransactionPart(readSet, writes));
      return () -> {
        complete.add(resolved);
        next();
      };
    } catch (LostValueException _) {
      return () -> refused.accept(new AbortReason.Refused(keyspace, KvError.VALUE_LOST));
    } catch (UnavailableValueException | UncheckedIOException e) {
      return () -> refused.accept(new AbortReason.Unavailable("keyspace " + keyspace + ": " + e));
    } catch (RuntimeException | Error e) {
      // Such as too little memory. On another thread nobody else would answer the client.
      LOG.error("cannot read the values that a transaction keeps in keyspace {}", keyspace, e);
      return () -> refused.accept(new AbortReason.Unavailable("keyspace " + keyspace + ": " + e));
    }
  }

  private static KvOperation.Write withValue(KvOperation.Write write, Map<Bytes, Bytes> values) {
    return write instanceof Command.Put put && put.ignoreValue()
        ? new Command.Put(
            put.key(),
            values.getOrDefault(put.key(), Bytes.EMPTY),
            put.lease(),
            false,
            false,
            put.ignoreLease())
        : write;
  }
}
