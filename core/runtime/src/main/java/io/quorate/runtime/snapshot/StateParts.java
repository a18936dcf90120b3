package io.quorate.runtime.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.repair.PartSearch;
import io.quorate.protocol.repair.SearchEffect;
import io.quorate.protocol.repair.Situation;
import io.quorate.protocol.repair.Situation.Ability;
import io.quorate.runtime.StateFiles.MissingParts;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.StatePart;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.KnownMembers;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.PeerVersions;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Steps a replica's [PartSearch] between commands, and carries out its effects.
///
/// Owned by the node's thread.
@SuppressWarnings("deprecation") // a part of MissingParts is deprecated for users only
public final class StateParts {
  private static final Logger LOG = LoggerFactory.getLogger(StateParts.class);
  private static final long REPORT_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  private final NodeContext context;
  private final PeerVersions versions;
  private final KnownPeers knownPeers;
  private final Outbox outbox;
  private final long group;
  private final Engine engine;
  private final KnownMembers members;
  private final ApplyQueue applyQueue;
  private final StateMachine<?> stateMachine;
  private final Snapshots snapshots;
  private final PartSearch search;
  private final PartSender sender;
  private final StandAside standAside;
  private Optional<MissingParts> missing = Optional.empty();

  /// Whether the search is due, and waits for the end of a long command.
  private boolean isDue;

  /// When to report for whom commands wait, if they do.
  private long reportAt = Long.MAX_VALUE;

  public StateParts(
      NodeContext context,
      Peers peers,
      TransferPorts transfers,
      GroupState state,
      StateMachine<?> stateMachine,
      Snapshots snapshots) {
    this.context = context;
    this.versions = peers.versions();
    this.knownPeers = peers.knownPeers();
    this.outbox = peers.outbox();
    this.group = state.group();
    this.engine = state.engine();
    this.members = state.members();
    this.applyQueue = state.applyQueue();
    this.stateMachine = stateMachine;
    this.snapshots = snapshots;
    this.search =
        new PartSearch(
            context.self(), context.origin(), transfers.sourceTimeoutNanos(), PartSender::digest);
    this.sender = new PartSender(transfers);
    this.standAside = new StandAside(engine, context.electionTimeoutNanos());
  }

  /// Whether the replica has to ignore its engine's messages; see [StandAside].
  public boolean standsAside() {
    return standAside.isAside(context.now());
  }

  /// Another member misses a part.
  public void requested(NodeId from, PeerMessage.StatePartRequest request) {
    applyQueue.betweenCommands(() -> {
      long partsTaken = search.partsTaken();
      sender.respond(
          from,
          request,
          stateMachine,
          applyQueue.appliedIndex(),
          lackingSince -> {
            snapshots.cover(lackingSince);
            return snapshots.covers(lackingSince) && search.saysLacking(partsTaken);
          });
    });
  }

  void fetch(MissingParts parts) {
    boolean isOtherState = !missing.equals(Optional.of(parts));
    missing = Optional.of(parts);
    carryOut(search.missing(isOtherState, situation()));
  }

  /// A command waits for a damaged part.
  public void commandWaits() {
    carryOut(search.commandWaits(situation()));
  }

  public long nextDeadline() {
    return isDue ? Long.MAX_VALUE : search.deadline();
  }

  public void due(long now) {
    if (nextDeadline() <= now) {
      isDue = true;
      applyQueue.betweenCommands(() -> {
        isDue = false;
        carryOut(search.due(situation()));
      });
    }
  }

  /// A member has answered.
  public void arrived(NodeId from, StatePart part) {
    applyQueue.betweenCommands(() -> answered(from, part));
  }

  private void answered(NodeId from, StatePart part) {
    for (var effect :
        search.answered(from, part.number(), !part.content().isEmpty(), situation())) {
      switch (effect) {
        case SearchEffect.Take _ -> take(from, part, missing.orElseThrow());
        case SearchEffect.TakeLate _ -> missing.orElseThrow().answeredLate(part.content());
        default -> carryOut(List.of(effect));
      }
    }
  }

  private void take(NodeId from, StatePart part, MissingParts parts) {
    parts.answered(part.content());
    OptionalLong applied =
        part.appliedIndex() == StatePart.NO_STATE
            ? OptionalLong.empty()
            : OptionalLong.of(part.appliedIndex());
    carryOut(search.taken(from, applied, parts.isMissingElsewhere(), question(), situation()));
  }

  private Optional<Bytes> question() {
    Optional<Bytes> next = missing.flatMap(MissingParts::question);
    if (next.isEmpty()) {
      missing = Optional.empty();
      reportAt = Long.MAX_VALUE;
      standAside.reset();
    }
    return next;
  }

  private void carryOut(List<SearchEffect> effects) {
    for (SearchEffect effect : effects) {
      switch (effect) {
        case SearchEffect.Ask(var member, var number, var question) ->
            outbox.send(member, new PeerMessage.StatePartRequest(group, number, question));
        case SearchEffect.NextQuestion _ -> carryOut(search.ask(question(), situation()));
        case SearchEffect.FetchState(var member, var atLeast) -> snapshots.fetch(member, atLeast);
        case SearchEffect.GiveUp(var index) -> {
          boolean isGivenUp = missing.orElseThrow().isMissingForGood();
          if (isGivenUp) {
            snapshots.cover(index);
          }
          carryOut(search.givenUp(isGivenUp && snapshots.covers(index), situation()));
        }
        case SearchEffect.Lost(var since) -> missing.orElseThrow().lost(since);
        case SearchEffect.NotFound(var silent, var undecided) -> {
          missing.orElseThrow().undecided(undecided);
          missing.orElseThrow().notFoundWithout(awaited(silent, undecided));
          report(silent, undecided);
        }
        case SearchEffect.Take _, SearchEffect.TakeLate _ ->
            throw new IllegalStateException("there is no answer to take");
      }
    }
  }

  /// The members that may have a part, or get it. The damaged file has to stay while there are any.
  private Set<NodeId> awaited(Set<NodeId> silent, Set<NodeId> undecided) {
    if (!silent.isEmpty()) {
      standAside.reset();
      return silent;
    }
    boolean wasAside = standsAside();
    List<NodeId> voters = standAside.awaited(undecided, context.now());
    if (!voters.isEmpty()) {
      search.keepWaiting();
    }
    if (standsAside() && !wasAside) {
      LOG.warn(
          "{}: no other member has executed the entries with a damaged part of the state. This"
              + " member gives up the leadership, so that the others recover them from their logs",
          context.names().of(group));
    }
    return new TreeSet<>(voters);
  }

  private Situation situation() {
    SortedMap<NodeId, Situation.Member> others = new TreeMap<>();
    for (NodeId member : members.members()) {
      // Members tell each other whom they have met.
      boolean mayHaveState =
          knownPeers.hasMet(member) || engine.status().configuration().isVoter(member);
      others.put(member, new Situation.Member(abilityOf(member), mayHaveState));
    }
    others.remove(context.self());
    return new Situation(
        context.now(),
        others,
        applyQueue.appliedIndex(),
        applyQueue.hasPostponed(),
        missing.map(MissingParts::lostElsewhere).orElse(Long.MAX_VALUE));
  }

  private Ability abilityOf(NodeId member) {
    if (versions.of(member) >= PeerMessage.Version.NO_STATE) {
      return Ability.GIVING_UP;
    }
    if (versions.of(member) >= PeerMessage.Version.STATE_PARTS) {
      return Ability.PARTS;
    }
    return versions.isBefore(PeerMessage.Version.STATE_PARTS, member)
        ? Ability.SNAPSHOTS
        : Ability.UNKNOWN;
  }

  /// Tells the operator for whom commands wait. Not at once: members give up a part after some
  /// seconds.
  private void report(Set<NodeId> silent, Set<NodeId> undecided) {
    long next = context.now() + REPORT_INTERVAL_NANOS;
    boolean commandWaits = applyQueue.hasPostponed();
    if (!commandWaits || reportAt == Long.MAX_VALUE) {
      reportAt = commandWaits ? next : Long.MAX_VALUE;
    } else if (reportAt - context.now() <= 0) {
      reportAt = next;
      LOG.warn(
          "{}: commands wait for a damaged part of the state that no member has sent. Without an"
              + " answer: {}. Not given up yet, maybe because the disk is full: {}",
          context.names().of(group),
          names(silent),
          names(undecided));
    }
  }

  private String names(Set<NodeId> members) {
    return members.isEmpty()
        ? "none"
        : members.stream().map(context.names()::of).collect(Collectors.joining(", "));
  }
}
