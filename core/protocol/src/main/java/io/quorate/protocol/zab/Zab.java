package io.quorate.protocol.zab;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Timer;
import io.quorate.protocol.Write;
import io.quorate.protocol.leadership.Timeouts;
import io.quorate.protocol.zab.ZabMessage.CurrentEpoch;
import io.quorate.protocol.zab.ZabMessage.FromFollower;
import io.quorate.protocol.zab.ZabMessage.FromLeader;
import io.quorate.protocol.zab.ZabMessage.Heartbeat;
import io.quorate.protocol.zab.ZabMessage.Nomination;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// One process. It follows a leader, which may be itself, or waits for one.
///
/// The paper assumes an oracle that names the leader. Here timers do: a process that hears no
/// leader for the election timeout nominates itself, and all processes without a leader follow it.
public final class Zab implements Engine {
  private final NodeId self;
  private final Configuration members;
  private final Timeouts timeouts;
  private final long electionTimeoutNanos;
  private final Follower follower;

  /// Its part as a leader, while it is or wants to be one.
  private Optional<Leader> leadership = Optional.empty();

  /// The leader that it follows, which may be itself.
  private Optional<NodeId> leader = Optional.empty();

  /// From this time on it follows any process that wants to lead.
  private long freeAt = Long.MIN_VALUE;

  /// The followers that the leader has heard since it last checked whether they are a quorum.
  private final Set<NodeId> heard = new TreeSet<>();

  private long now;
  private boolean started;

  /// @param options only the timeouts matter
  /// @param state what its disk holds
  public Zab(NodeId self, Configuration members, EngineOptions options, ZabState state) {
    this.self = self;
    this.members = members;
    this.timeouts = new Timeouts(options.electionTimeout(), options.heartbeatInterval());
    this.electionTimeoutNanos = options.electionTimeout().toNanos();
    this.follower = new Follower(state);
  }

  @Override
  public List<Effect> step(long time, List<Input> inputs) {
    now = time;
    List<Effect> effects = new ArrayList<>();
    if (!started) {
      started = true;
      effects.add(timeouts.electionTimeout());
    }
    inputs.forEach(input -> effects.addAll(step(input)));
    return effects;
  }

  private List<Effect> step(Input input) {
    return switch (input) {
      case Input.Propose(var values) ->
          leadership
              .map(it -> it.propose(values))
              .orElseGet(() -> List.of(new Effect.Emit(new Event.Refused(values))));
      case Input.Deliver(var from, FromLeader message) -> receive(from, message);
      case Input.Deliver(var from, FromFollower message) -> receive(from, message);
      case Input.Expired(var timer) -> expire(timer);
      case Input.Persisted(var number) -> {
        follower.persisted(number);
        yield List.of();
      }
      default -> throw new IllegalArgumentException("Zab has no such input: " + input);
    };
  }

  // ---- instead of a leader oracle

  private List<Effect> receive(NodeId from, FromLeader message) {
    List<Effect> effects = new ArrayList<>();
    if (!leader.equals(Optional.of(from))) {
      if (!shouldFollow(message)) {
        return List.of();
      }
      effects.addAll(leave());
      leader = Optional.of(from);
    }
    freeAt = now + electionTimeoutNanos;
    effects.add(timeouts.electionTimeout());
    effects.addAll(follower.receive(from, message));
    return Collections.unmodifiableList(effects);
  }

  /// Whether to follow another leader. An epoch has one leader at most, so the leader of a later
  /// epoch, or of the promised one, has replaced the former leader.
  private boolean shouldFollow(FromLeader message) {
    return switch (message) {
      case Nomination _ -> now >= freeAt;
      case Heartbeat heartbeat -> now >= freeAt || heartbeat.epoch() >= follower.promised();
      default -> false;
    };
  }

  private List<Effect> receive(NodeId from, FromFollower message) {
    if (leadership.isEmpty()) {
      return List.of();
    }
    heard.add(from);
    return message instanceof CurrentEpoch current && leadership.get().isLate(current)
        ? nominate()
        : leadership.get().receive(from, message);
  }

  private List<Effect> expire(Timer timer) {
    return switch (timer) {
      case ELECTION -> nominate();
      case HEARTBEAT -> heartbeat();
      case CHECK_QUORUM -> checkQuorum();
      case NEXT_ROUND -> List.of();
    };
  }

  /// Begins an iteration as its leader.
  private List<Effect> nominate() {
    leader = Optional.of(self);
    freeAt = now + electionTimeoutNanos;
    leadership = Optional.of(new Leader(self, members, follower));
    heard.clear();
    List<Effect> effects = new ArrayList<>();
    effects.add(new Effect.Disarm(Timer.ELECTION));
    effects.add(timeouts.quorumCheck());
    effects.addAll(heartbeat());
    return effects;
  }

  private List<Effect> heartbeat() {
    List<Effect> effects = new ArrayList<>();
    effects.add(timeouts.heartbeat());
    leadership.ifPresent(it -> effects.addAll(it.heartbeat()));
    return effects;
  }

  /// Gives up if no quorum has followed since the last check.
  private List<Effect> checkQuorum() {
    boolean holds =
        leadership.filter(Leader::isPrimary).isPresent() && members.isQuorum(heard::contains);
    heard.clear();
    if (holds) {
      freeAt = now + electionTimeoutNanos;
      return List.of(timeouts.quorumCheck());
    }
    List<Effect> effects = new ArrayList<>(leave());
    effects.add(timeouts.electionTimeout());
    return Collections.unmodifiableList(effects);
  }

  /// Has no leader any more.
  private List<Effect> leave() {
    boolean led = leadership.isPresent();
    leadership = Optional.empty();
    leader = Optional.empty();
    freeAt = now;
    return led
        ? List.of(new Effect.Disarm(Timer.HEARTBEAT), new Effect.Disarm(Timer.CHECK_QUORUM))
        : List.of();
  }

  // ---- state

  /// The transactions that it has accepted, in order.
  public List<Transaction> history() {
    return List.copyOf(follower.history());
  }

  /// The last epoch whose leader it has accepted.
  public long accepted() {
    return follower.accepted();
  }

  @Override
  public List<NodeId> supporters() {
    return leadership.map(Leader::supporters).orElse(List.of());
  }

  @Override
  public Status status() {
    return new Status(
        self,
        leadership.map(Leader::role).orElse("follower"),
        follower.promised(),
        leader,
        0,
        follower.history().size(),
        follower.delivered(),
        members,
        0);
  }

  // ---- what only the server's engines have

  @Override
  public Optional<SnapshotHead> snapshotHead(long index) {
    return Optional.empty();
  }

  @Override
  public Optional<Event.ChangeRefused.Reason> objectionTo(Input.ChangeMembers change) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Write checkpoint() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Write retainedLog() {
    throw new UnsupportedOperationException();
  }
}
