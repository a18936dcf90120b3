package io.quorate.protocol.repair;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.repair.Situation.Ability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/// Asks the other members, one after the other, for the parts of the state that are damaged here.
/// What none could help with is asked again in the next round, after a pause. There may be many
/// questions, so a round has no pauses.
public final class PartSearch {
  private static final long FIRST_PAUSE_NANOS = 100_000_000;
  private static final long PAUSE_NANOS_MAX = 60_000_000_000L;

  /// Used without jitter, because a protocol has no randomness.
  private static final Backoff FIRST_BACKOFF =
      Backoff.exponential(Duration.ofNanos(FIRST_PAUSE_NANOS), Duration.ofNanos(PAUSE_NANOS_MAX));

  /// While a command waits.
  private static final long SHORT_PAUSE_NANOS_MAX = 1_000_000_000;

  private sealed interface State {
    /// Nothing is missing.
    record Idle() implements State {}

    /// The answer of a member is awaited.
    record Asking(NodeId member, long until) implements State {}

    /// All lack the part, and one of them has applied more than this replica.
    record CatchingUp(long until) implements State {}

    /// The next question of this round follows.
    record Proceeding(long at) implements State {}

    /// All questions were asked in this round.
    record Pausing(long until) implements State {}
  }

  private final NodeId self;
  private final UnaryOperator<Bytes> digest;
  private final Requests requests;
  private State state = new State.Idle();
  private Bytes question = Bytes.EMPTY;
  private Poll poll = new Poll(List.of());

  /// Whether all members have said once before that they lack the part.
  private boolean isSecondPoll;

  /// Whether a member has not answered the last question that nobody could help with.
  private boolean wasAnySilent;

  /// A member that has applied so much knows whether it has the missing parts.
  private long knownFrom;

  /// The members whose last answer had a part that this replica could not take.
  private final Set<NodeId> ignored = new TreeSet<>();

  private long partsTaken;

  /// The digests of the questions in this round.
  private final Set<Bytes> round = new LinkedHashSet<>();

  private long nextRoundAt;

  /// The time between the next round and the one after it.
  private Backoff backoff = FIRST_BACKOFF;

  /// @param origin requests are numbered from there; another one for each process
  /// @param timeoutNanos the shortest time that a member gets for its answer
  /// @param digest stands for a question where many are remembered, since each may be long
  public PartSearch(NodeId self, long origin, long timeoutNanos, UnaryOperator<Bytes> digest) {
    this.digest = digest;
    this.self = self;
    this.requests = new Requests(origin, timeoutNanos);
  }

  // ---- rounds

  /// The state machine misses something.
  ///
  /// @param isOtherState whether its state was replaced since the last call, or nothing was missing
  public List<SearchEffect> missing(boolean isOtherState, Situation at) {
    knownFrom = at.appliedIndex();
    if (!isOtherState) {
      return hurry(at);
    }
    requests.stateReplaced();
    isSecondPoll = false;
    backoff = FIRST_BACKOFF;
    return beginRound(at);
  }

  /// A command waits for a part, which may have been missing for long.
  public List<SearchEffect> commandWaits(Situation at) {
    return state instanceof State.Idle || nextRoundAt - at.now() <= SHORT_PAUSE_NANOS_MAX
        ? List.of()
        : hurry(at);
  }

  private List<SearchEffect> hurry(Situation at) {
    backoff = backoff.withMaxNanos(SHORT_PAUSE_NANOS_MAX);
    nextRoundAt = Math.min(nextRoundAt, at.now() + backoff.ceilingNanos());
    return state instanceof State.Asking ? List.of() : List.of(new SearchEffect.NextQuestion());
  }

  private List<SearchEffect> beginRound(Situation at) {
    round.clear();
    nextRoundAt = at.now() + backoff.ceilingNanos();
    backoff =
        backoff.withMaxNanos(at.commandWaits() ? SHORT_PAUSE_NANOS_MAX : PAUSE_NANOS_MAX).doubled();
    return List.of(new SearchEffect.NextQuestion());
  }

  /// When to call [#due].
  public long deadline() {
    return switch (state) {
      case State.Idle _ -> Long.MAX_VALUE;
      case State.Asking(_, var until) -> until;
      case State.CatchingUp(var until) -> until;
      case State.Proceeding(var at) -> at;
      case State.Pausing(var until) -> until;
    };
  }

  public List<SearchEffect> due(Situation at) {
    if (at.now() < deadline()) {
      return List.of();
    }
    return switch (state) {
      case State.Idle _ -> List.of();
      case State.Asking(var member, _) -> {
        poll.silent.add(member);
        requests.notAnswered(member);
        yield askNext(at);
      }
      case State.CatchingUp _ -> conclude(at);
      case State.Proceeding _ -> List.of(new SearchEffect.NextQuestion());
      case State.Pausing _ -> beginRound(at);
    };
  }

  // ---- one question

  /// @param next what the state machine wants to ask; empty if nothing is missing
  public List<SearchEffect> ask(Optional<Bytes> next, Situation at) {
    if (next.isEmpty()) {
      state = new State.Idle();
      ignored.clear();
      return List.of();
    }
    if (!next.get().equals(question)) {
      question = next.get();
      requests.askAnew();
      isSecondPoll = false;
    }
    if (round.add(digest.apply(question))) {
      return askAll(at);
    }
    state = new State.Pausing(nextRoundAt);
    return List.of();
  }

  private List<SearchEffect> askAll(Situation at) {
    poll = new Poll(at.others().keySet());
    ignored.retainAll(poll.left);
    return askNext(at);
  }

  private List<SearchEffect> askNext(Situation at) {
    for (NodeId next = poll.left.poll(); next != null; next = poll.left.poll()) {
      Situation.Member member = at.others().get(next);
      if (member == null) {
        continue; // it was removed meanwhile
      }
      if (member.ability().compareTo(Ability.PARTS) >= 0) {
        await(next, at);
        return List.of(new SearchEffect.Ask(next, requests.next(at.now()), question));
      }
      if (member.mayHaveState()) {
        poll.silent.add(next);
      }
      if (member.ability() == Ability.SNAPSHOTS) {
        poll.withSnapshotsOnly = Optional.of(next);
      }
    }
    return conclude(at);
  }

  private void await(NodeId member, Situation at) {
    state = new State.Asking(member, at.now() + requests.timeoutNanos(member));
  }

  private boolean isAsked(NodeId member) {
    return state instanceof State.Asking asking && asking.member.equals(member);
  }

  /// A member has answered a request.
  public List<SearchEffect> answered(NodeId from, long number, boolean hasPart, Situation at) {
    requests.answered(from, number, at.now());
    boolean isLate = requests.isLate(number);
    if (isLate && isAsked(from)) {
      await(from, at); // its next answer may be as slow
    }
    if (state instanceof State.Idle || !requests.isOfState(number)) {
      return List.of();
    }
    if (!requests.precedesLack(number)) {
      ignored.remove(from);
      partsTaken += hasPart ? 1 : 0;
    } else if (hasPart) {
      // The others may have taken the part for lost since it was sent. If not, it is sent again.
      ignored.add(from);
      if (isLate || !isAsked(from)) {
        return List.of();
      }
      poll.left.addFirst(from);
      return askNext(at);
    }
    return List.of(isLate ? new SearchEffect.TakeLate() : new SearchEffect.Take());
  }

  /// The state machine has taken an answer to the present question.
  ///
  /// @param applied how much the member had applied; empty if it has no state, and cannot get the
  ///   part with its log
  /// @param hasHadIt whether the answer says that the member has had the part, and has no more
  /// @param next as for [#ask]
  public List<SearchEffect> taken(
      NodeId from, OptionalLong applied, boolean hasHadIt, Optional<Bytes> next, Situation at) {
    if (!next.equals(Optional.of(question))) {
      return ask(next, at);
    }
    poll.silent.remove(from);
    boolean hasGivenUp =
        applied.orElse(knownFrom) >= knownFrom && at.abilityOf(from) == Ability.GIVING_UP;
    if (!hasGivenUp && !hasHadIt) {
      poll.undecided.add(from);
    }
    applied.ifPresent(index -> poll.hasApplied(from, index));
    return isAsked(from) ? askNext(at) : List.of();
  }

  // ---- nobody could help

  private List<SearchEffect> conclude(Situation at) {
    boolean isLostElsewhere = at.lostElsewhere() <= at.appliedIndex();
    boolean isBehind = at.appliedIndex() < poll.appliedIndexMax && !isLostElsewhere;
    Optional<NodeId> source = isBehind ? poll.mostAdvanced : poll.withSnapshotsOnly;
    List<SearchEffect> effects = new ArrayList<>();
    if (at.commandWaits()) {
      source.ifPresent(it -> effects.add(new SearchEffect.FetchState(it, at.appliedIndex() + 1)));
    } else if (isBehind && poll.haveAllGivenUp()) {
      state = new State.CatchingUp(at.now() + FIRST_PAUSE_NANOS);
      return effects;
    }
    if (wasAnySilent && poll.silent.isEmpty()) {
      // Giving a part up takes several rounds, which must not inherit the pauses of a long wait.
      backoff = FIRST_BACKOFF;
      nextRoundAt = Math.min(nextRoundAt, at.now() + FIRST_PAUSE_NANOS);
    }
    wasAnySilent = !poll.silent.isEmpty();
    isSecondPoll &= poll.undecided.isEmpty();
    state = new State.Proceeding(at.now());
    effects.add(
        isLostElsewhere || (poll.haveAllGivenUp() && !isBehind)
            ? new SearchEffect.GiveUp(knownFrom)
            : new SearchEffect.NotFound(poll.silent, poll.undecided));
    return effects;
  }

  /// Members that have answered the last question may still get the part. As after a silent member,
  /// the next rounds have short pauses.
  public void keepWaiting() {
    wasAnySilent = true;
  }

  /// The answer to [SearchEffect.GiveUp].
  public List<SearchEffect> givenUp(boolean isDurable, Situation at) {
    if (!isDurable) {
      return List.of(new SearchEffect.NotFound(poll.silent, Collections.singleton(self)));
    }
    if (isSecondPoll || at.lostElsewhere() <= at.appliedIndex()) {
      return List.of(new SearchEffect.Lost(Math.min(at.appliedIndex(), at.lostElsewhere())));
    }
    isSecondPoll = true;
    requests.askAnew();
    return askAll(at);
  }

  // ---- what this replica tells others

  /// Grows with each part that arrives.
  public long partsTaken() {
    return partsTaken;
  }

  /// Whether this replica may say that it lacks a part which it has given up. If so, it must.
  ///
  /// @param takenBefore [#partsTaken] when it began to look for the part in its state
  public boolean saysLacking(long takenBefore) {
    boolean says = ignored.isEmpty() && partsTaken == takenBefore;
    if (says) {
      requests.saidLacking();
    }
    return says;
  }
}
