package io.quorate.runtime.snapshot;

import io.quorate.bytes.InvariantViolation;
import io.quorate.runtime.SnapshotOptions;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// Decides when a replica takes a snapshot, in which format, and how much of its log stays. Pure:
/// it reads a [Situation] and has no effects. [Snapshots] carries out its decisions.
///
/// | state | input | next state |
/// | --- | --- | --- |
/// | idle or waiting | [#update], and a [Reason] applies | waiting for its turn |
/// | idle or waiting | [#update] without a reason, or [#withdraw] | idle |
/// | waiting | [#begin] | taking |
/// | taking | [#written], [#failed] or [#refused] | idle |
///
/// A snapshot meets the requests that arrived before it began. Later ones cause the next snapshot.
final class SnapshotPolicy {
  /// A snapshot may keep this many bytes on the disk that the state does not need.
  static final long UNNEEDED_BYTES_MAX = 64 << 20;

  /// The pause after a snapshot that has failed or has the former format.
  static final long RETRY_NANOS = Duration.ofMinutes(1).toNanos();

  /// The first pause after the state machine could not write a snapshot. It doubles up to
  /// [#RETRY_NANOS].
  static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /// Why a snapshot is due.
  enum Reason {
    /// The group has applied enough commands since its last snapshot.
    LONG_LOG,
    /// A start would read or apply too much because of this group, or could not read its entries.
    REPLAY,
    /// The node's log has to give up all entries of this group, for example because the disk is
    /// full.
    NODE_LOG,
    /// The newest snapshot keeps state files that the state does not need, for example after a
    /// compaction, and they are large or the disk is full. An idle group would keep them forever.
    DISK_SPACE,
    /// A member needs a newer snapshot, an intact one, or one in another format.
    MEMBER,
    /// The state machine has requested a snapshot.
    STATE_MACHINE,
    /// The snapshot for the state machine has failed, the state machine could not write one, or the
    /// newest one has the former format, from which a start needs much memory.
    RETRY
  }

  /// How a snapshot stores the state. More releases can read a later format.
  enum Format {
    /// With state files.
    PRESENT_FILES,
    /// With state files as releases before paged keys read them.
    FORMER_FILES,
    /// Without state files.
    COMPLETE
  }

  sealed interface State {}

  record Idle() implements State {}

  /// A snapshot is due, and waits for [its turn][SnapshotTurns].
  record Waiting() implements State {}

  /// @param index the last entry that the snapshot covers
  /// @param replacesLog whether members must not be added before the snapshot has replaced the log:
  ///   their release may not know the commands there
  /// @param overridesFetch whether the log is cut even if a member is fetching the snapshot before.
  ///   Otherwise a fetch that has begun meanwhile keeps the log that it needs
  record Taking(
      long index, Set<Reason> reasons, Format format, boolean replacesLog, boolean overridesFetch)
      implements State {
    /// Whether the log keeps none of the entries that the snapshot covers.
    boolean keepsNoEntries() {
      return replacesLog || reasons.contains(Reason.NODE_LOG);
    }
  }

  /// What the policy needs to know of the replica. An interface and not a record, because every
  /// step of a replica asks, and most steps need only a few of the answers.
  interface Situation {
    long now();

    long appliedIndex();

    /// The last entry that the newest snapshot covers, or 0.
    long snapshotIndex();

    /// The length of the newest snapshot's own file.
    long snapshotBytes();

    /// The length of the newest snapshot with its state files.
    long bytesToFetch();

    /// The length of the state files that the newest snapshot needs and the state does not.
    long unneededBytes();

    boolean isNewestInFormerFormat();

    boolean isDiskFull();

    /// Whether a member may need the log that follows the newest snapshot.
    boolean isBeingFetched();

    /// Whether another member's snapshot of the applied index is being stored. A snapshot of this
    /// replica would be the same file.
    boolean isReceivingAppliedIndex();

    boolean isOnlyMember();

    /// Whether a member cannot read snapshots that need state files.
    boolean hasMemberWithoutStateFiles();
  }

  private static final Reason[] REASONS = Reason.values();
  private static final State IDLE = new Idle();
  private static final State WAITING = new Waiting();

  private final SnapshotOptions options;

  /// The reasons that were reported since the last snapshot began.
  private final Set<Reason> requested = EnumSet.noneOf(Reason.class);

  private State state = IDLE;
  private Format requestedFormat = Format.PRESENT_FILES;

  /// The commands that were applied since the last snapshot began.
  private long commandCount;

  private long commandBytes;

  /// See [#meetsStateMachine].
  private boolean meetsStateMachine = true;

  /// [Reason#DISK_SPACE] and [Reason#RETRY] do not apply before this time.
  private long retryAt;

  /// The last pause after [#refused]; 0 once a snapshot is written.
  private long pauseNanos;

  /// See [#pauseEnd].
  private long pauseEnd = Long.MAX_VALUE;

  SnapshotPolicy(SnapshotOptions options) {
    this.options = options;
  }

  // ---- inputs

  void applied(long bytes) {
    commandCount++;
    commandBytes += bytes;
  }

  void requestForReplay() {
    requested.add(Reason.REPLAY);
  }

  void requestForNodeLog() {
    requested.add(Reason.NODE_LOG);
  }

  /// @param format the member can read this format and later ones
  void requestForMember(Format format) {
    requested.add(Reason.MEMBER);
    if (format.compareTo(requestedFormat) > 0) {
      requestedFormat = format;
    }
  }

  void requestForStateMachine() {
    requested.add(Reason.STATE_MACHINE);
    meetsStateMachine = false;
    pauseEnd = Long.MAX_VALUE;
  }

  /// Ends the pause after a failure, because the disk is full.
  void retryNow(long now) {
    retryAt = now;
  }

  /// Another member's snapshot has become the newest one. The replica may keep its own state, and
  /// that snapshot may have values that this state has given up.
  void received() {
    meetsStateMachine = false;
  }

  /// Waits for a turn if a snapshot is due, and otherwise not.
  void update(Situation situation) {
    if (!isTaking()) {
      state = isDue(situation) ? WAITING : IDLE;
    }
  }

  /// Gives up the wait for a turn.
  void withdraw() {
    if (isWaiting()) {
      state = IDLE;
    }
  }

  Taking begin(Situation situation) {
    InvariantViolation.unless(isWaiting(), "a snapshot begins in the state %s", state);
    Set<Reason> reasons = EnumSet.allOf(Reason.class);
    reasons.removeIf(reason -> !requested.contains(reason) && !applies(reason, situation));
    // The state machine and the node may need snapshots more often than a member can fetch one.
    boolean isForState =
        (!meetsStateMachine || requested.contains(Reason.REPLAY)) && !isLogLong(situation);
    Taking taking =
        new Taking(
            situation.appliedIndex(),
            Collections.unmodifiableSet(reasons),
            situation.hasMemberWithoutStateFiles() ? Format.COMPLETE : requestedFormat,
            willReplaceLog(situation),
            requested.contains(Reason.NODE_LOG) || (situation.isBeingFetched() && !isForState));
    state = taking;
    requested.clear();
    requestedFormat = Format.PRESENT_FILES;
    commandCount = 0;
    commandBytes = 0;
    return taking;
  }

  /// The snapshot is durable.
  ///
  /// @param isNewest whether a start begins with it; another member's may have overtaken it
  void written(boolean isNewest, long now) {
    pauseNanos = 0;
    if (end().format == Format.FORMER_FILES) {
      retryAt = now + RETRY_NANOS;
    }
    if (isNewest) {
      meetsStateMachine = !requested.contains(Reason.STATE_MACHINE);
    }
  }

  /// The snapshot was not written.
  void failed(long now) {
    var _ = end();
    retryAt = now + RETRY_NANOS;
    if (!meetsStateMachine) {
      requested.add(Reason.RETRY);
    }
  }

  /// The state machine could not write the snapshot. Its reasons hold again after a pause, which
  /// only [#requestForStateMachine] cuts short: the others would repeat the failure at full speed.
  void refused(long now) {
    requested.addAll(end().reasons);
    requested.add(Reason.RETRY);
    pauseNanos = Math.clamp(2 * pauseNanos, FIRST_PAUSE_NANOS, RETRY_NANOS);
    pauseEnd = now + pauseNanos;
  }

  /// @return whether the pause after [#refused] has ended just now
  boolean endsPause(long now) {
    boolean ends = pauseEnd != Long.MAX_VALUE && now - pauseEnd >= 0;
    if (ends) {
      pauseEnd = Long.MAX_VALUE;
    }
    return ends;
  }

  private Taking end() {
    if (!(state instanceof Taking taking)) {
      throw new InvariantViolation("a snapshot ends in the state " + state);
    }
    state = IDLE;
    return taking;
  }

  // ---- questions

  /// When the pause after [#refused] ends; [Long#MAX_VALUE] without one.
  long pauseEnd() {
    return pauseEnd;
  }

  boolean isWaiting() {
    return state instanceof Waiting;
  }

  boolean isTaking() {
    return state instanceof Taking;
  }

  /// Whether the newest snapshot has all that the state machine has requested snapshots for.
  boolean meetsStateMachine() {
    return meetsStateMachine;
  }

  /// See [Taking#replacesLog]; also of a snapshot that has not begun.
  boolean mustPrecedeNewMembers(Situation situation) {
    return (state instanceof Taking taking && taking.replacesLog) || willReplaceLog(situation);
  }

  /// No member of a group of one can ever need the entries that a snapshot covers. Members that are
  /// added later start from the snapshot.
  private boolean willReplaceLog(Situation situation) {
    return (requested.contains(Reason.MEMBER) || requested.contains(Reason.STATE_MACHINE))
        && situation.isOnlyMember();
  }

  private boolean isDue(Situation situation) {
    for (Reason reason : REASONS) {
      if (applies(reason, situation)) {
        return pauseEnd == Long.MAX_VALUE
            && situation.appliedIndex() >= situation.snapshotIndex()
            && !situation.isReceivingAppliedIndex();
      }
    }
    return false;
  }

  /// Only a snapshot of new entries shortens the log. For the other reasons, a snapshot may replace
  /// one of the same index.
  boolean applies(Reason reason, Situation situation) {
    return switch (reason) {
      case LONG_LOG -> isLogLong(situation) && hasNewEntries(situation);
      case REPLAY, NODE_LOG -> requested.contains(reason) && hasNewEntries(situation);
      case DISK_SPACE ->
          isWorthFreeing(situation.unneededBytes(), situation) && mayReplace(situation);
      case MEMBER, STATE_MACHINE -> requested.contains(reason);
      case RETRY ->
          (requested.contains(reason) || situation.isNewestInFormerFormat())
              && mayReplace(situation);
    };
  }

  private static boolean hasNewEntries(Situation situation) {
    return situation.appliedIndex() > situation.snapshotIndex();
  }

  private boolean mayReplace(Situation situation) {
    return situation.now() - retryAt >= 0 && !situation.isBeingFetched();
  }

  /// While a member fetches the newest snapshot, the next one waits: it would delete the log that
  /// the member needs, and the member would have to start again. It waits for as many more bytes of
  /// log as the member has to fetch. If the log grows more slowly than the snapshot is sent, that
  /// is enough.
  private boolean isLogLong(Situation situation) {
    long bytes = options.bytesAfter(situation.snapshotBytes());
    return (commandBytes >= bytes || commandCount >= options.everyCommands())
        && (commandBytes >= bytes + situation.bytesToFetch() || !situation.isBeingFetched());
  }

  /// Whether this many bytes on the disk are worth a snapshot, or the loss of the older one.
  static boolean isWorthFreeing(long bytes, Situation situation) {
    long worth = Math.max(situation.snapshotBytes(), situation.bytesToFetch() / 4);
    return bytes > 0 && (situation.isDiskFull() || bytes >= Math.min(UNNEEDED_BYTES_MAX, worth));
  }
}
