package io.quorate.runtime.request;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.HeldChange;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.CopyCheckRequest;
import io.quorate.runtime.codec.PeerMessage.CopyCheckRequest.Depth;
import io.quorate.runtime.codec.PeerMessage.CopyCheckResponse;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a leader from taking away the last good copy of a value. A member leaves only when one of
/// the remaining voters has just confirmed that its copy is intact. Where damage that nobody has
/// noticed could cost a value, it reads all its files for that: see [#mustRead]. So does a voter
/// beside a damaged one, which may have the same damage, or have forgotten it in a restart.
///
/// No answer is kept: each check and each change asks anew, so damage that is found between the two
/// holds the change. A voter that does not answer confirms nothing.
///
/// Owned by the node's thread, except for [#held].
public final class CopyGuard {
  private static final Logger LOG = LoggerFactory.getLogger(CopyGuard.class);

  /// A change counts as held for so long after its last refusal. Its driver tries more often.
  private static final int HELD_ELECTION_TIMEOUTS = 2;

  /// @param fullDepth at which a voter reads all its files for this change
  private record Check(
      Configuration current,
      Configuration target,
      Depth fullDepth,
      long until,
      Consumer<Optional<Reason>> reply) {}

  /// The answers of the voters to one request.
  private record Poll(
      Check check, Depth depth, Set<NodeId> unanswered, Set<NodeId> intact, Set<NodeId> damaged) {}

  private final NodeContext context;
  private final Peers peers;
  private final long group;
  private final Engine engine;
  private final Mailbox mailbox;
  private final boolean repairsFiles;
  private final BiConsumer<CopyCheckRequest, Consumer<CopyCheckResponse>> ownCopy;

  /// By the numbers of their requests, oldest first.
  private final Map<Long, Poll> polls = new LinkedHashMap<>();

  private long nextNumber;
  private volatile @Nullable HeldChange held;
  private long heldUntil = Long.MAX_VALUE;

  /// @param repairsFiles see [io.quorate.runtime.StateMachine#repairsFiles]. Other replicas stop
  ///   when they find damage, so they have none that they could report
  /// @param ownCopy answers for this replica
  public CopyGuard(
      NodeContext context,
      Peers peers,
      GroupState state,
      boolean repairsFiles,
      BiConsumer<CopyCheckRequest, Consumer<CopyCheckResponse>> ownCopy) {
    this.context = context;
    this.peers = peers;
    this.group = state.group();
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.repairsFiles = repairsFiles;
    this.ownCopy = ownCopy;
    this.nextNumber = context.origin();
  }

  /// Whether a change to these members needs a [#check].
  boolean guards(Configuration target) {
    Configuration current = engine.status().configuration();
    return repairsFiles
        && HeldChange.leaving(current, target).stream()
            .filter(member -> current.isVoter(member) || peers.knownPeers().hasMet(member))
            .anyMatch(member -> !peers.forcedRemovals().isForced(group, member));
  }

  /// Asks the remaining voters. The reply is the objection, if any. It comes within half of an
  /// election timeout, so that it can still reach another node that has asked.
  ///
  /// @param fullDepth how a voter checks its copy if the others may be unable to repair it
  void check(Configuration target, Depth fullDepth, Consumer<Optional<Reason>> reply) {
    Engine.Status status = engine.status();
    Configuration current = status.configuration();
    boolean leavesOneVoter = target.voters().size() == 1;
    List<NodeId> voters = target.voters().stream().filter(current::isMember).toList();
    if (voters.isEmpty()) {
      // New voters fetch the state before the change is complete, but only members can be asked.
      reply.accept(leavesOneVoter ? Optional.of(Reason.LEARNER_BEHIND) : Optional.empty());
      return;
    }
    long until = context.now() + context.electionTimeoutNanos() / 2;
    Check check = new Check(current, target, fullDepth, until, reply);
    poll(check, mustRead(current, target) ? fullDepth : Depth.KNOWN, voters);
  }

  /// Nobody could repair a single voter later, nor two with damage of the same value. But two do
  /// not read for a member that is down: it can repair nothing, and the read would delay its
  /// replacement while the group tolerates no further failure.
  private boolean mustRead(Configuration current, Configuration target) {
    return switch (target.voters().size()) {
      case 1 -> true;
      case 2 -> HeldChange.leaving(current, target).stream().anyMatch(this::isUp);
      default -> false;
    };
  }

  private boolean isUp(NodeId member) {
    return member.equals(context.self())
        || peers.heartbeats().wasHeardLately(member, context.now());
  }

  private void poll(Check check, Depth depth, Collection<NodeId> voters) {
    long number = nextNumber++;
    polls.put(
        number, new Poll(check, depth, new TreeSet<>(voters), new TreeSet<>(), new TreeSet<>()));
    mailbox.activate();
    CopyCheckRequest request =
        new CopyCheckRequest(group, number, engine.status().commitIndex(), depth);
    if (voters.contains(context.self())) {
      ownCopy.accept(request, response -> answered(context.self(), response));
    }
    for (NodeId voter : voters) {
      if (polls.containsKey(number) && !voter.equals(context.self())) {
        ask(voter, request);
      }
    }
  }

  /// A voter of an earlier release cannot be asked, and counts as intact.
  private void ask(NodeId voter, CopyCheckRequest request) {
    if (peers.versions().checksCopies(voter)) {
      peers.outbox().send(voter, request);
    } else if (peers.versions().isBefore(PeerMessage.Version.COPY_CHECKS, voter)) {
      end(request.number(), Optional.empty());
    }
  }

  public void answered(NodeId from, CopyCheckResponse response) {
    long number = response.number();
    Poll poll = polls.get(number);
    if (poll == null || !poll.unanswered.remove(from)) {
      return;
    }
    (response.isIntact() ? poll.intact : poll.damaged).add(from);
    if (poll.intact.isEmpty()) {
      if (poll.unanswered.isEmpty()) {
        end(number, Optional.of(true));
      }
    } else if (poll.depth == Depth.KNOWN && !poll.damaged.isEmpty()) {
      polls.remove(number);
      poll.intact.addAll(poll.unanswered);
      poll(poll.check, poll.check.fullDepth, poll.intact);
    } else if (poll.depth != Depth.KNOWN || poll.unanswered.isEmpty()) {
      end(number, Optional.empty());
    }
  }

  /// @param isDamaged why the change is held; empty if it is not
  private void end(long number, Optional<Boolean> isDamaged) {
    Poll poll = polls.remove(number);
    if (poll == null) {
      return;
    }
    Check check = poll.check;
    Optional<HeldChange> change =
        isDamaged.map(it -> HeldChange.of(check.current, check.target, it));
    if (change.isPresent() && !change.equals(held())) {
      LOG.warn("{}", change.get().describe(context.names().of(group), context.names()::of));
    }
    hold(change);
    check.reply.accept(change.map(_ -> Reason.QUORUM_AT_RISK));
  }

  /// Tells a node that has asked about a change why it gets this objection, if that is the reason.
  void explain(NodeId to, Configuration target, Reason objection) {
    held()
        .filter(change -> change.explains(target, objection) && peers.versions().checksCopies(to))
        .ifPresent(change ->
            peers.outbox().send(to, new PeerMessage.ChangeHeld(group, target, change.isDamaged())));
  }

  public void heldByLeader(PeerMessage.ChangeHeld change) {
    Configuration current = engine.status().configuration();
    hold(Optional.of(HeldChange.of(current, change.target(), change.isDamaged())));
  }

  private void hold(Optional<HeldChange> change) {
    held = change.orElse(null);
    heldUntil =
        change.isPresent()
            ? context.now() + HELD_ELECTION_TIMEOUTS * context.electionTimeoutNanos()
            : Long.MAX_VALUE;
    mailbox.activate();
  }

  /// The change that this replica has just refused, or has asked the leader about in vain. May be
  /// called by any thread.
  public Optional<HeldChange> held() {
    return Optional.ofNullable(held);
  }

  public long nextDeadline() {
    if (polls.isEmpty()) {
      return heldUntil;
    }
    long first = heldUntil;
    for (Poll poll : polls.values()) {
      first = Math.min(first, poll.check.until);
    }
    return first;
  }

  public void due(long now) {
    if (nextDeadline() > now) {
      return;
    }
    new LinkedHashMap<>(polls)
        .forEach((number, poll) -> {
          if (poll.check.until <= now) {
            end(number, poll.intact.isEmpty() ? Optional.of(false) : Optional.empty());
          }
        });
    if (heldUntil <= now) {
      hold(Optional.empty());
    }
  }
}
