package io.quorate.runtime.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.StateFiles.MissingParts;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.StatePart;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the other members for parts of the state that are damaged here. One is asked after the
/// other. What none could help with is asked again in the next round, after a pause. There may be
/// many questions, so a round has no pauses.
///
/// A part counts as lost when every other member has answered that it does not have it either, and
/// this replica has applied all that they had applied by then. So nobody has executed a command
/// with that part which others would have to execute without it:
///
/// | | this member | member 2 | member 3 |
/// | --- | --- | --- | --- |
/// | value of `a` | damaged | damaged | damaged since entry 9 |
/// | entry 8 compares `a` | waits | waits | was executed |
///
/// Member 3 has applied more. If a command waits here, the replica continues with its state.
///
/// *All members are asked twice.* One that lacks the part can get it from another one after it has
/// answered, and that one can lose it before it is asked, for example with its disk. So only
/// answers to requests count that were sent when all members had answered before.
///
/// The first member that takes a part for lost goes on, and has soon applied more than the others.
/// So it tells them from which entry on it has done without the part. A replica that has applied
/// all before does the same.
///
/// *A lost part never comes back.* A restarted replica repeats the commands after its last
/// snapshot, and could get the part again from the one that made it. It would then execute later
/// commands with the part, and the others without. So a member says that it lacks a part, or takes
/// it for lost, only when its newest snapshot covers all that it had applied when it missed the
/// part. The disk may also read a damaged part again after a restart. So that snapshot must not
/// need the part either: the state machine has [recorded][MissingParts#isMissingForGood] that it is
/// missing.
///
/// For the same reason the answer of a member that is behind does not count: it may still get the
/// part with its log. A member that has lost its log cannot. Nobody waits for a new member that was
/// never started ([#mayHaveState]).
///
/// *A part may be under way* while its last holder loses it and all members say that they lack it.
/// So a member that has said so for good takes nothing from the answers to its earlier requests. It
/// asks again, and says so no more until it has the next answer.
///
/// If an answer is late, the next member is asked. An answer to any request with the same question
/// counts: the network may always be slower than the node asks. When there is another question, a
/// late answer can still [repair][MissingParts#answeredLate] something, but says nothing about what
/// is lost. So the next request to that member may take longer.
///
/// Owned by the node's thread.
@SuppressWarnings("deprecation") // a part of MissingParts is deprecated for users only
public final class StateParts {
  private static final Logger LOG = LoggerFactory.getLogger(StateParts.class);
  private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(100).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofMinutes(1).toNanos();
  private static final long REPORT_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  /// The longest time for an answer, as a multiple of the shortest.
  private static final int ANSWER_TIMES_MAX = 16;

  /// While a command waits.
  private static final long SHORT_PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /// A member asks for one part after the other, and again for the first. So it must not be
  /// forgotten meanwhile.
  private static final int QUESTIONS_MAX = 10_000;

  private final Replica<?, ?> replica;
  private final Node node;
  private final Snapshots snapshots;
  private Optional<MissingParts> missing = Optional.empty();

  /// A member that has applied so much knows whether it has the missing parts.
  private long knownFrom;

  /// The present question of [#missing], and the members that were not asked yet.
  private Bytes question = Bytes.EMPTY;

  private final ArrayDeque<NodeId> left = new ArrayDeque<>();

  /// The member whose answer is awaited.
  private Optional<NodeId> asked = Optional.empty();

  /// Identifies the last request, the first one with the present question, and the first one about
  /// the present state.
  private long number;

  private long firstNumber;
  private long firstOfState;

  /// The first request since this replica has said that it lacks a part for good.
  private long firstSinceLack;

  /// The members that have answered an earlier one with a part, and have not answered since.
  private final Set<NodeId> ignored = new TreeSet<>();

  /// How many answers had something that was not ignored.
  private long partsTaken;

  /// Whether all members have answered once that they do not have the part.
  private boolean wereAllWithout;

  /// When the requests without an answer were sent, by their numbers, and how long each member took
  /// for its last answer.
  private final Map<Long, Long> askedAt = new HashMap<>();

  private final Map<NodeId, Long> answerNanos = new HashMap<>();

  /// The members that have not answered.
  private final Set<NodeId> silent = new TreeSet<>();

  /// Those that have answered, but may still get the part with their log, or read it again.
  private final Set<NodeId> undecided = new TreeSet<>();

  /// A member that cannot send parts, but its whole state.
  private Optional<NodeId> ofEarlierRelease = Optional.empty();

  /// The member that has applied most, and how much.
  private Optional<NodeId> mostAdvanced = Optional.empty();

  private long appliedIndexMax;

  /// What this replica could not answer, by the hashes of the questions: how much it had applied
  /// when it was asked for the first time.
  private final Map<Bytes, Long> missed = new LinkedHashMap<>();

  /// The hashes of the questions that were asked in this round.
  private final Set<Bytes> round = new HashSet<>();

  /// When the next round may begin.
  private long nextRoundAt;

  /// The time between the next round and the one after it.
  private long pause = FIRST_PAUSE_NANOS;

  private long dueAt = Long.MAX_VALUE;

  /// When to report for whom commands wait, if they do.
  private long reportAt = Long.MAX_VALUE;

  private Runnable next = this::begin;

  StateParts(Replica<?, ?> replica, Node node, Snapshots snapshots) {
    this.replica = replica;
    this.node = node;
    this.snapshots = snapshots;
    this.number = node.origin;
    this.firstSinceLack = number + 1;
  }

  void fetch(MissingParts parts) {
    boolean isOtherState = !missing.equals(Optional.of(parts));
    missing = Optional.of(parts);
    knownFrom = replica.state.appliedIndex();
    if (isOtherState) {
      firstOfState = number + 1; // an answer for the former state says nothing about this one
      firstNumber = firstOfState;
      wereAllWithout = false;
      pause = FIRST_PAUSE_NANOS;
      begin();
    } else {
      shortenPause();
      if (asked.isEmpty()) {
        proceed();
      }
    }
  }

  /// A command waits for a damaged part. That may have been missing for long.
  public void commandWaits() {
    if (missing.isPresent() && nextRoundAt - node.now() > SHORT_PAUSE_NANOS_MAX) {
      shortenPause();
      if (asked.isEmpty()) {
        proceed();
      }
    }
  }

  private void shortenPause() {
    pause = Math.min(pause, SHORT_PAUSE_NANOS_MAX);
    nextRoundAt = Math.min(nextRoundAt, node.now() + pause);
  }

  long nextDeadline() {
    return dueAt;
  }

  void due(long now) {
    if (dueAt - now <= 0) {
      dueAt = Long.MAX_VALUE;
      replica.betweenCommands(next);
    }
  }

  private void at(long time, Runnable action) {
    dueAt = time;
    next = action;
  }

  /// Begins a round.
  private void begin() {
    round.clear();
    nextRoundAt = node.now() + pause;
    long pauseMax = replica.state.hasPostponed() ? SHORT_PAUSE_NANOS_MAX : PAUSE_NANOS_MAX;
    pause = Math.min(2 * pause, pauseMax);
    proceed();
  }

  /// Asks what was not asked in this round.
  private void proceed() {
    Optional<Bytes> what = missing.flatMap(MissingParts::question);
    if (what.isEmpty()) {
      end();
      return;
    }
    if (!what.get().equals(question)) {
      question = what.get();
      firstNumber = number + 1;
      wereAllWithout = false;
    }
    if (round.add(hash(question))) {
      askAll();
    } else {
      asked = Optional.empty();
      at(nextRoundAt, this::begin);
    }
  }

  private void end() {
    missing = Optional.empty();
    asked = Optional.empty();
    dueAt = Long.MAX_VALUE;
    reportAt = Long.MAX_VALUE;
    ignored.clear();
  }

  private void askAll() {
    left.clear();
    left.addAll(replica.members.members());
    left.remove(node.self);
    ignored.retainAll(left);
    silent.clear();
    undecided.clear();
    mostAdvanced = Optional.empty();
    ofEarlierRelease = Optional.empty();
    appliedIndexMax = 0;
    askNext();
  }

  private void askNext() {
    while (!left.isEmpty()) {
      NodeId member = left.remove();
      if (node.versions.of(member) >= PeerMessage.Version.STATE_PARTS) {
        asked = Optional.of(member);
        number++;
        node.outbox.send(member, new PeerMessage.StatePartRequest(replica.group, number, question));
        askedAt.values().removeIf(since -> node.now() - since > answerTimeoutMaxNanos());
        askedAt.put(number, node.now());
        at(node.now() + answerTimeoutNanos(member), this::notAnswered);
        return;
      }
      if (mayHaveState(member)) {
        silent.add(member);
      }
      if (node.versions.isBefore(PeerMessage.Version.STATE_PARTS, member)) {
        ofEarlierRelease = Optional.of(member);
      }
    }
    asked = Optional.empty();
    conclude();
  }

  /// A learner that no member has met was added and never started. It gets everything from the
  /// others, and they tell each other whom they have met.
  private boolean mayHaveState(NodeId member) {
    return node.peers.hasMet(member) || replica.engine.status().configuration().isVoter(member);
  }

  private long answerTimeoutNanos(NodeId member) {
    return Math.clamp(
        2 * answerNanos.getOrDefault(member, 0L),
        SnapshotFetch.sourceTimeoutNanos(node.options),
        answerTimeoutMaxNanos());
  }

  private long answerTimeoutMaxNanos() {
    return ANSWER_TIMES_MAX * SnapshotFetch.sourceTimeoutNanos(node.options);
  }

  private void notAnswered() {
    asked.ifPresent(member -> {
      silent.add(member);
      answerNanos.remove(member); // it may have stopped
    });
    askNext();
  }

  /// A member has answered.
  public void arrived(NodeId from, StatePart part) {
    Optional.ofNullable(askedAt.remove(part.number()))
        .ifPresent(since -> answerNanos.put(from, node.now() - since));
    if (isAsked(from) && isLate(part)) {
      at(node.now() + answerTimeoutNanos(from), this::notAnswered); // the next may be as slow
    }
    if (isOfState(part)) {
      if (isAsked(from) && !isLate(part)) {
        dueAt = Long.MAX_VALUE;
      }
      replica.betweenCommands(() -> answered(from, part));
    }
  }

  private boolean isOfState(StatePart part) {
    return missing.isPresent() && part.number() - firstOfState >= 0 && part.number() - number <= 0;
  }

  /// Whether this answers an earlier question.
  private boolean isLate(StatePart part) {
    return part.number() - firstNumber < 0;
  }

  private boolean isAsked(NodeId member) {
    return asked.equals(Optional.of(member));
  }

  private void answered(NodeId from, StatePart part) {
    if (!isOfState(part)) {
      return;
    }
    if (part.number() - firstSinceLack >= 0) {
      ignored.remove(from);
      partsTaken += part.content().isEmpty() ? 0 : 1;
    } else if (!part.content().isEmpty()) {
      ignore(from, part);
      return;
    }
    if (isLate(part)) {
      missing.ifPresent(parts -> parts.answeredLate(part.content()));
      return;
    }
    missing.ifPresent(parts -> parts.answered(part.content()));
    if (!missing.flatMap(MissingParts::question).equals(Optional.of(question))) {
      proceed();
      return;
    }
    silent.remove(from);
    if ((part.appliedIndex() < knownFrom || !answersForGood(from))
        && missing.filter(MissingParts::isMissingElsewhere).isEmpty()) {
      undecided.add(from);
    }
    if (part.appliedIndex() > appliedIndexMax && part.appliedIndex() != StatePart.NO_STATE) {
      appliedIndexMax = part.appliedIndex();
      mostAdvanced = Optional.of(from);
    }
    if (isAsked(from)) {
      askNext();
    }
  }

  /// The others may have taken this part for lost since it was sent. If not, it is sent again.
  private void ignore(NodeId from, StatePart part) {
    ignored.add(from);
    if (isAsked(from) && !isLate(part)) {
      left.addFirst(from);
      askNext();
    }
  }

  /// Earlier releases say that they lack a part although a restart could make it again, such as the
  /// one for their upgrade.
  private boolean answersForGood(NodeId member) {
    return node.versions.of(member) >= PeerMessage.Version.NO_STATE;
  }

  /// Nobody could help.
  private void conclude() {
    long applied = replica.state.appliedIndex();
    long lostElsewhere = missing.map(MissingParts::lostElsewhere).orElse(Long.MAX_VALUE);
    boolean isLostElsewhere = lostElsewhere <= applied;
    boolean isBehind = applied < appliedIndexMax && !isLostElsewhere;
    boolean areAllWithout = silent.isEmpty() && undecided.isEmpty();
    boolean commandWaits = replica.state.hasPostponed();
    if (isBehind && commandWaits) {
      mostAdvanced.ifPresent(member -> snapshots.needed(member, applied + 1, node.now()));
    } else if (commandWaits && ofEarlierRelease.isPresent()) {
      snapshots.needed(ofEarlierRelease.get(), applied + 1, node.now());
    } else if (isBehind && areAllWithout) {
      at(node.now() + FIRST_PAUSE_NANOS, this::conclude);
      return;
    }
    boolean isLost = isLostElsewhere || (areAllWithout && !isBehind);
    wereAllWithout &= undecided.isEmpty();
    if (isLost && isMissingForGood() && snapshots.covers(knownFrom)) {
      if (!isLostElsewhere && !wereAllWithout) {
        wereAllWithout = true;
        firstNumber = number + 1;
        askAll();
        return;
      }
      missing.ifPresent(parts -> parts.lost(Math.min(applied, lostElsewhere)));
    } else {
      Set<NodeId> giveUpLate = isLost ? Set.of(node.self) : undecided;
      missing.ifPresent(parts -> {
        parts.undecided(giveUpLate);
        parts.notFoundWithout(silent);
      });
      report(commandWaits, giveUpLate);
    }
    at(node.now(), this::proceed); // not from here: there may be many questions
  }

  /// Tells the operator for whom commands wait. Not at once: members give up a part after some
  /// seconds.
  private void report(boolean commandWaits, Set<NodeId> giveUpLate) {
    long next = node.now() + REPORT_INTERVAL_NANOS;
    if (!commandWaits || reportAt == Long.MAX_VALUE) {
      reportAt = commandWaits ? next : Long.MAX_VALUE;
    } else if (reportAt - node.now() <= 0) {
      reportAt = next;
      LOG.warn(
          "{}: commands wait for a damaged part of the state that no member has sent. Without an"
              + " answer: {}. Not given up yet, maybe because the disk is full: {}",
          node.names.of(replica.group),
          names(silent),
          names(giveUpLate));
    }
  }

  private String names(Set<NodeId> members) {
    return members.isEmpty()
        ? "none"
        : members.stream().map(node.names::of).collect(Collectors.joining(", "));
  }

  private boolean isMissingForGood() {
    return missing.filter(MissingParts::isMissingForGood).isPresent();
  }

  // ---- parts that others miss

  /// Another member asks for a part. The answer says how much was applied when the part was read.
  public void requested(NodeId from, PeerMessage.StatePartRequest request) {
    replica.betweenCommands(() -> {
      Callable<Bytes> answer;
      try {
        answer = replica.stateMachine.part(request.question());
      } catch (UnavailableStateException _) {
        answerLater(from, request);
        return;
      }
      long appliedIndex = replica.state.appliedIndex();
      long takenBefore = partsTaken;
      node.background(
          () -> ifAvailable(answer),
          found ->
              found.ifPresentOrElse(
                  part -> {
                    if (!part.isEmpty()) {
                      answer(from, request, appliedIndex, part);
                    } else if (isGone(request.question(), appliedIndex)
                        && partsTaken == takenBefore) {
                      firstSinceLack = number + 1;
                      answer(from, request, appliedIndex, part);
                    } else {
                      answerLater(from, request);
                    }
                  },
                  () -> answerLater(from, request)));
    });
  }

  private static Optional<Bytes> ifAvailable(Callable<Bytes> part) throws Exception {
    try {
      return Optional.of(part.call());
    } catch (UnavailableStateException _) {
      return Optional.empty();
    }
  }

  /// This replica may get the part with its log, or read it after a restart.
  private void answerLater(NodeId to, PeerMessage.StatePartRequest request) {
    answer(to, request, 0, Bytes.EMPTY);
  }

  private void answer(
      NodeId to, PeerMessage.StatePartRequest request, long appliedIndex, Bytes part) {
    node.outbox.send(to, new StatePart(replica.group, request.number(), appliedIndex, part));
  }

  /// Whether this replica cannot get a part again that it does not have.
  private boolean isGone(Bytes what, long appliedIndex) {
    Bytes hash = hash(what);
    if (missed.size() >= QUESTIONS_MAX && !missed.containsKey(hash)) {
      missed.remove(missed.keySet().iterator().next());
    }
    return snapshots.covers(missed.computeIfAbsent(hash, _ -> appliedIndex)) && ignored.isEmpty();
  }

  private static Bytes hash(Bytes question) {
    try {
      return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(question.toArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }
}
