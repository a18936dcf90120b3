package io.quorate.transaction;

import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.RangeResult;
import io.quorate.kv.TransactionPart;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A keyspace that takes part in transactions. Answers come on the node's thread.
public abstract class Participant {
  private final String name;
  private final NodeId id;

  /// @param id identifies the keyspace in decisions. No other keyspace ever has this id
  Participant(String name, NodeId id) {
    this.name = name;
    this.id = id;
  }

  /// The keyspace's name.
  public final String name() {
    return name;
  }

  /// Identifies the keyspace in decisions.
  public final NodeId id() {
    return id;
  }

  /// Whether the keyspace may grow by so many bytes, as far as this node knows.
  abstract boolean hasRoomFor(long growth);

  /// See [io.quorate.runtime.Group#commandBytesMax].
  abstract int commandBytesMax();

  /// Executes a command at most once.
  public abstract void submit(Command command, Consumer<Outcome<KvResult>> reply);

  /// Executes a command that may be executed more than once without harm.
  public abstract void submitIdempotent(Command command, Consumer<Outcome<KvResult>> reply);

  /// Whether a state of the keyspace has this history and has reached this revision.
  ///
  /// @param history see [io.quorate.runtime.session.Sessions#history]; 0 for any
  abstract void hasReached(
      Consistency consistency, long history, long revision, Consumer<Outcome<Boolean>> reply);

  /// Why the keyspace would refuse a part now, if it would. Linearizable, as all following reads.
  abstract void validate(TransactionPart part, Consumer<Outcome<Optional<KvResult>>> reply);

  /// The ids and notes of the prepared transactions. Their parts may be left out.
  abstract void listPrepared(Consumer<Outcome<List<Command.Prepare>>> reply);

  /// Reads ranges when no prepared transaction is about to change them. An error may end the list.
  abstract void readRanges(
      List<KvOperation.Range> ranges, Consumer<Outcome<List<RangeResult>>> reply);

  /// Reads each entry of a part's read set when none of the part's keys is locked.
  ///
  /// @param onlyIfChanged whether the answer is empty if the read set is still valid
  abstract void readAgain(
      TransactionPart part,
      boolean onlyIfChanged,
      BooleanSupplier isAbandoned,
      Consumer<Outcome<List<KvResponse.Range>>> reply);

  /// Replaces the keyspace's history and ends its sessions, because acknowledged writes may be
  /// lost.
  ///
  /// @param history a random number above 0
  public abstract void replaceHistory(long history, Consumer<Outcome<?>> reply);

  /// Reserves the keys of a request ([ReadReservations]). On the node's thread.
  ///
  /// @return ends the reservation
  abstract Runnable reserve(KvOperation accesses);

  /// Runs an action when the reservations have ended that conflict now with `part`. On the node's
  /// thread.
  abstract void afterConflictingReads(TransactionPart part, Runnable action);
}
