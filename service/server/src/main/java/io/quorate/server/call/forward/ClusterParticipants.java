package io.quorate.server.call.forward;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceSet;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.transaction.LocalParticipant;
import io.quorate.transaction.Participant;
import io.quorate.transaction.ParticipantServer;
import io.quorate.transaction.Participants;
import io.quorate.transaction.RemoteParticipant;
import io.quorate.transaction.Scheduler;
import io.quorate.transaction.TransactionOptions;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The keyspaces of the cluster as transactions see them: through this member's replica if that
/// serves, and through other members otherwise. Only the catalogue says that a keyspace was
/// dropped.
///
/// Thread-safe.
public final class ClusterParticipants implements Participants {
  private static final String METHOD = "participant";

  /// The response of a member that has not executed a request, because it does not serve the
  /// keyspace.
  private static final Bytes DECLINED = Bytes.EMPTY;

  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(100));

  private final ClusterState state;
  private final HostedKeyspaces hosted;
  private final KeyspaceRoutes routes;
  private final MemberCalls calls;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final ParticipantServer server;
  private final KeyspaceSet withPrepared =
      new KeyspaceSet(keyspace -> keyspace.keys().replica().hasPrepared());

  /// Also serves the requests of other members.
  public ClusterParticipants(
      ClusterState state,
      HostedKeyspaces hosted,
      KeyspaceRoutes routes,
      MemberCalls calls,
      TransactionOptions options) {
    this.state = state;
    this.hosted = hosted;
    this.routes = routes;
    this.calls = calls;
    this.scheduler = hosted.scheduler();
    this.timeout = options.answerWithin();
    this.server = new ParticipantServer(scheduler, options);
    hosted.visits().add(withPrepared);
    calls.serve(METHOD, (_, request, respond) -> serve(request, respond));
  }

  @Override
  public Optional<Participant> find(String name) {
    Optional<Keyspace> replica =
        routes.isLocal(name) && !routes.hasFitterReplica(name)
            ? hosted.find(name)
            : Optional.empty();
    return replica.isPresent()
        ? replica.map(Keyspace::participant)
        : Optional.ofNullable(state.catalogue().named(name)).map(this::remote);
  }

  private Participant remote(KeyspaceEntry entry) {
    return new RemoteParticipant(
        entry.name(),
        new NodeId(entry.group()),
        (request, isRepeatable, reply) ->
            calls.execute(() -> new ReplicaCall(entry, request, isRepeatable, reply).beginRound()),
        hosted.decisions().commandBytesMax(),
        scheduler);
  }

  @Override
  public List<Participant> all() {
    return state.catalogue().byName().keySet().stream()
        .flatMap(name -> find(name).stream())
        .toList();
  }

  @Override
  public List<LocalParticipant> replicasWithPrepared() {
    return withPrepared.members().stream().map(Keyspace::participant).toList();
  }

  @Override
  public void refresh(Consumer<Outcome<?>> then) {
    hosted.refresh(then);
  }

  @Override
  public boolean isDropped(NodeId participant) {
    return state.catalogue().hasDropped(participant.value());
  }

  @Override
  public boolean isRestoring(String name) {
    KeyspaceEntry entry = state.catalogue().named(name);
    return entry != null && entry.isRestoring();
  }

  private void serve(Bytes request, Consumer<Bytes> respond) {
    Decoder<IllegalArgumentException> in = Decoder.of(request, IllegalArgumentException::new);
    long group = in.u64();
    routes
        .served(in.text())
        .filter(replica -> replica.entry().group() == group)
        .ifPresentOrElse(
            replica -> server.handle(replica.participant(), in.rest(), respond),
            () -> respond.accept(DECLINED));
  }

  /// Tries the replicas in rounds until one takes the request. A request that is not repeatable
  /// goes to a second replica only if the first has certainly not executed it.
  private final class ReplicaCall {
    private final KeyspaceEntry entry;
    private final Bytes request;
    private final boolean isRepeatable;
    private final Consumer<Outcome<Bytes>> reply;
    private final long begunNanos = scheduler.nanoTime();

    ReplicaCall(
        KeyspaceEntry entry, Bytes request, boolean isRepeatable, Consumer<Outcome<Bytes>> reply) {
      this.entry = entry;
      this.request = new Encoder().u64(entry.group()).text(entry.name()).raw(request).toBytes();
      this.isRepeatable = isRepeatable;
      this.reply = reply;
    }

    void beginRound() {
      tryNext(routes.replicas(entry.name()).iterator());
    }

    private void tryNext(Iterator<NodeId> members) {
      Duration left = timeout.minusNanos(scheduler.nanoTime() - begunNanos);
      if (!left.isPositive() || (!members.hasNext() && isDropped(new NodeId(entry.group())))) {
        reply.accept(new Outcome.Refused<>(Outcome.Reason.NO_LEADER));
      } else if (members.hasNext()) {
        NodeId member = members.next();
        calls.call(
            member,
            METHOD,
            request,
            left,
            outcome -> {
              if (outcome instanceof Outcome.Unknown<Bytes>) {
                routes.slow().note(entry.name(), member, scheduler.nanoTime());
              }
              if (isFinal(outcome)) {
                reply.accept(outcome);
              } else {
                tryNext(members);
              }
            });
      } else {
        scheduler.schedule(BACKOFF.pause(scheduler::random), this::beginRound);
      }
    }

    private boolean isFinal(Outcome<Bytes> outcome) {
      return switch (outcome) {
        case Outcome.Done(var response, _) -> !response.equals(DECLINED);
        case Outcome.Refused(_) -> false;
        case Outcome.Unknown(_) -> !isRepeatable;
      };
    }
  }
}
