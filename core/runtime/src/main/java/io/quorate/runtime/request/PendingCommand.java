package io.quorate.runtime.request;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.Attempts;
import io.quorate.runtime.Outcome;
import java.util.function.Consumer;

/// A command that waits for its outcome.
///
/// An *idempotent* command may be proposed again although it may have been executed. From then on
/// it is *in doubt*: if it is given up later, its outcome is unknown, even if it only waits for a
/// leader at that moment. An earlier attempt can end it, too.
final class PendingCommand<R> extends PendingRequest<R> {
  private final Commands<R> commands;
  private final Object client;
  private final Bytes payload;
  private final boolean idempotent;
  private final Consumer<Attempts<R>> reply;
  private long number;
  private long proposedAt;
  private long proposedAfterIndex;
  private int attempts;
  private boolean inDoubt;
  private boolean ended;

  /// @param client whose commands stay in order; see [ForwardOrder]
  PendingCommand(
      Commands<R> commands,
      Object client,
      Bytes payload,
      boolean idempotent,
      Consumer<Attempts<R>> reply) {
    super(payload.length(), commands.groupPart());
    this.commands = commands;
    this.client = client;
    this.payload = payload;
    this.idempotent = idempotent;
    this.reply = reply;
  }

  @Override
  public void enter(long now) {
    commands.enter(this, now);
  }

  @Override
  void end(Outcome<R> outcome) {
    ended = true;
    reply.accept(new Attempts<>(outcome, inDoubt));
  }

  Object client() {
    return client;
  }

  Bytes payload() {
    return payload;
  }

  boolean hasEnded() {
    return ended;
  }

  /// @param newNumber that of this attempt among the pending requests
  /// @param committedIndex up to which the log was committed before this attempt, at least
  void proposed(long newNumber, long leadersEpoch, long committedIndex, long now) {
    number = newNumber;
    proposedAfterIndex = committedIndex;
    givenIn(leadersEpoch);
    proposedAt = now;
    attempts++;
  }

  /// The leader has refused the last attempt. It is not late, however often that happens.
  void notTaken() {
    attempts--;
  }

  /// Whether the snapshot at this index may contain the last attempt.
  boolean mayBeInSnapshot(long index) {
    return index > proposedAfterIndex;
  }

  /// The number of the last attempt.
  long number() {
    return number;
  }

  /// Whether the last attempt should have been applied by now. Each attempt has twice as much time
  /// as the one before. Otherwise a slow cluster would get more and more copies of its commands,
  /// and become slower.
  boolean isLate(long now, long timeout) {
    return now - proposedAt >= timeout << Math.min(attempts - 1, 10);
  }

  boolean isIdempotent() {
    return idempotent;
  }

  boolean isInDoubt() {
    return inDoubt;
  }

  void doubt() {
    inDoubt = true;
  }
}
