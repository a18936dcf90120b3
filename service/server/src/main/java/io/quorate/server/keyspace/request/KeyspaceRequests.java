package io.quorate.server.keyspace.request;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.Staleness;
import io.quorate.runtime.session.SessionResult;
import io.quorate.runtime.session.Sessions;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.RequestTimer.Stage;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.request.PendingWrite.Kind;
import io.quorate.store.KvGroup;
import io.quorate.transaction.ReadReservations;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// The requests of a keyspace's clients: submits commands and queries to its group, and converts
/// their outcomes to answers or gRPC errors.
///
/// Thread-safe. Answers are delivered on the node's thread.
public final class KeyspaceRequests {
  private final long clusterId;
  private final KeyspaceEntry entry;
  private final KvGroup keys;
  private final AtomicReference<Optional<NodeId>> chosenLeader =
      new AtomicReference<>(Optional.empty());
  private final Runnable requestVisit;
  private final ReadReservations reservations;
  private final KeyspaceHistory history;
  private final PendingWrite.Shared writes;

  public KeyspaceRequests(
      long clusterId,
      KeyspaceEntry entry,
      KvGroup keys,
      ReadReservations reservations,
      KeyspaceHistory history,
      LongSupplier now,
      LongSupplier applyingSince,
      Runnable requestVisit) {
    this.requestVisit = requestVisit;
    this.clusterId = clusterId;
    this.entry = entry;
    this.keys = keys;
    this.reservations = reservations;
    this.history = history;
    this.writes =
        new PendingWrite.Shared(
            keys, now, applyingSince, new LongAdder(), new LongAdder(), new LongAdder());
  }

  /// Number of commands without an outcome.
  public long proposalsPending() {
    long ended = writes.succeeded().sum() + writes.failed().sum();
    return Math.max(0, writes.proposals().sum() - ended);
  }

  /// Number of commands that were refused, or whose outcome is unknown.
  public long proposalsFailed() {
    return writes.failed().sum();
  }

  // ---- commands

  /// Executes a command at most once, as a [PendingWrite]. Passes the result to `done`, or an error
  /// to the reply.
  public void write(Command command, OpenCall reply, Consumer<KvResponse> done) {
    boolean isOfLease =
        command instanceof Command.GrantLease || command instanceof Command.RevokeLease;
    Kind kind = isOfLease ? Kind.RETRIED_BY_CLIENTS : Kind.ONCE;
    new PendingWrite(writes, kind, KvGroup.encode(command), reply, done).begin();
  }

  /// As [#write], for a command that may be executed more than once without harm. It survives a
  /// change of the leader.
  public void writeRepeatedly(Command command, OpenCall reply, Consumer<KvResponse> done) {
    new PendingWrite(writes, Kind.IDEMPOTENT, KvGroup.encode(command), reply, done).begin();
  }

  /// Executes a numbered command of a session, like [#write]. If the session has already executed
  /// this number, `done` receives the stored result.
  public void execute(
      long session,
      long number,
      long lowest,
      Command command,
      OpenCall reply,
      Consumer<KvResponse> done) {
    Bytes numbered = KvGroup.encode(session, number, lowest, command);
    new PendingWrite(writes, Kind.IDEMPOTENT, numbered, reply, done).begin();
  }

  /// Opens a session and passes its id to `done`.
  ///
  /// @param command from [SessionIds]
  public void openSession(Bytes command, OpenCall reply, LongConsumer done) {
    keys.group()
        .submit(
            command,
            outcome ->
                reply.continueChange(
                    outcome,
                    result -> done.accept(((SessionResult.Opened<KvResult>) result).session())));
  }

  /// Closes a session. Succeeds if the session does not exist.
  public void closeSession(long session, OpenCall reply, Runnable done) {
    keys.group()
        .submitIdempotent(
            Sessions.closeCommand(session),
            attempts -> reply.continueChange(attempts.last(), _ -> done.run()));
  }

  // ---- reads

  /// Queries the state. Passes the answer to `done`, or an error to the reply.
  public <A> void read(
      Consistency consistency, Function<KvStore, A> question, OpenCall reply, Consumer<A> done) {
    keys.query(consistency, question, outcome -> reply.continueRead(outcome, done));
  }

  /// Executes a read with the client's options. A linearizable read waits for transactions that may
  /// be committed but have not yet written the requested keys.
  public <A> void read(
      ReadOptions options,
      KvOperation request,
      boolean serializable,
      Function<KvStore, A> question,
      OpenCall reply,
      Consumer<A> done) {
    reply.enter(Stage.READ_INDEX, writes.now().getAsLong());
    Consistency consistency = options.consistency(serializable);
    boolean isNew = consistency.equals(Consistency.LINEARIZABLE);
    long sessionRevision = options.sessionRevision(request);
    long minRevision = Math.max(options.minRevision(), sessionRevision);
    Predicate<KvStore> awaited = store -> store.revision() >= minRevision;
    // The replica may have learned of another history while the read has waited.
    BiFunction<KvStore, Staleness, Optional<A>> answer =
        (store, staleness) -> {
          long present = keys.sessions().history();
          if (present != 0 && !isOfSession(options, present)) {
            return Optional.empty();
          }
          if (!isNew) {
            options.staleness().accept(staleness);
          }
          reply.enter(Stage.READ, writes.now().getAsLong());
          return Optional.of(question.apply(store));
        };
    Consumer<Outcome<Optional<A>>> end =
        outcome -> {
          if (outcome instanceof Outcome.Refused(var reason)
              && reason == Reason.STATE_NOT_REACHED) {
            reply.fail(notReached(options.minRevision(), sessionRevision));
          } else {
            reply.continueRead(
                outcome,
                found -> found.ifPresentOrElse(done, () -> reply.fail(Errors.OTHER_SESSION)));
          }
        };
    if (consistency.equals(Consistency.SERIALIZABLE)) {
      keys.queryWhen(consistency, awaited, answer, end);
    } else {
      reservations.read(consistency, awaited, request, reply::isAbandoned, answer, end);
    }
  }

  /// See [ReadReservations#reserveAll]. Called on the node's thread.
  public Runnable reserveAll() {
    return reservations.reserveAll();
  }

  /// The error if a read has waited too long. Called on the node's thread.
  private Status notReached(long minRevision, long sessionRevision) {
    long revision = keys.replica().store().revision();
    if (revision < minRevision) {
      return Errors.of(Reason.STATE_NOT_REACHED);
    }
    return revision < sessionRevision ? Errors.sessionNotReached(sessionRevision) : Errors.LOCKED;
  }

  /// Whether the session of a request is one of this keyspace, as far as this member knows.
  /// Otherwise its revisions mean nothing here.
  public boolean isOfSession(ReadOptions options) {
    return isOfSession(options, history.present());
  }

  private boolean isOfSession(ReadOptions options, long present) {
    return options
        .session()
        .flatMap(SessionOptions::token)
        .map(token ->
            token.cluster() == clusterId
                && token.group() == entry.group()
                && (token.history() == present || token.history() == 0))
        .orElse(true);
  }

  /// Continues if the session of a request is one of this keyspace, which this member may not have
  /// learned yet. Otherwise it fails.
  public void confirmSession(ReadOptions options, OpenCall reply, Runnable then) {
    keys.query(
        Consistency.LINEARIZABLE,
        _ -> keys.sessions().history(),
        outcome ->
            reply.continueRead(
                outcome,
                present -> {
                  if (isOfSession(options, present)) {
                    then.run();
                  } else {
                    reply.fail(Errors.OTHER_SESSION);
                  }
                }));
  }

  /// Tells the session of a request, if it has one, what it depends on after this answer.
  public void answered(ReadOptions options, KvOperation request, KvResponse response) {
    options
        .session()
        .ifPresent(session ->
            session
                .next()
                .accept(
                    new SessionToken(
                        clusterId,
                        entry.group(),
                        history.of(session),
                        session.seen().after(request, response))));
  }

  /// Reads the revision of this replica, and how old its state may be.
  public void readStaleness(OpenCall reply, BiConsumer<Long, Staleness> done) {
    record Read(long revision, Staleness staleness) {}
    keys.queryWhen(
        Consistency.SERIALIZABLE,
        _ -> true,
        (store, staleness) -> new Read(store.revision(), staleness),
        outcome -> reply.continueRead(outcome, read -> done.accept(read.revision, read.staleness)));
  }

  /// The state of a keyspace at one moment.
  ///
  /// @param revision of the last change
  public record Moment(long history, long revision) {}

  /// Reads the present moment linearizably.
  public void now(Consumer<Moment> done, OpenCall reply) {
    keys.query(
        Consistency.LINEARIZABLE,
        store -> new Moment(keys.sessions().history(), store.revision()),
        outcome -> reply.continueRead(outcome, done));
  }

  /// Executes an empty read to check whether reads work. Passes the error to `failure`, or empty if
  /// they do. An overloaded node counts as healthy for serializable reads.
  public void probe(Consistency consistency, Consumer<Optional<String>> failure) {
    probe(keys.group(), consistency, failure);
  }

  /// The same for any group.
  public static void probe(
      Group<?, ?> group, Consistency consistency, Consumer<Optional<String>> failure) {
    group.query(
        consistency,
        _ -> true,
        outcome ->
            failure.accept(
                switch (outcome) {
                  case Outcome.Done<Boolean> _ -> Optional.empty();
                  case Outcome.Refused(var reason)
                      when reason == Reason.OVERLOADED
                          && consistency.equals(Consistency.SERIALIZABLE) ->
                      Optional.empty();
                  case Outcome.Refused(var reason) -> description(Errors.of(reason));
                  case Outcome.Unknown(var doubt) -> description(Errors.of(doubt));
                }));
  }

  private static Optional<String> description(Status status) {
    return Optional.of(String.valueOf(status.getDescription()));
  }

  public boolean hasChosenLeader() {
    return chosenLeader.get().isPresent();
  }

  /// The target of the last successful [#moveLeader], if there was one since the previous call.
  public Optional<NodeId> takeChosenLeader() {
    return chosenLeader.getAndSet(Optional.empty());
  }

  /// Transfers the leadership, then calls `done`, or passes an error to the reply. As in etcd, a
  /// transfer from the leader to itself succeeds immediately.
  public void moveLeader(NodeId target, OpenCall reply, Runnable done) {
    Runnable moved =
        () -> {
          chosenLeader.set(Optional.of(target));
          requestVisit.run();
          done.run();
        };
    Engine.Status engine = keys.group().status().engine();
    if (engine.leads() && target.equals(engine.self())) {
      moved.run();
      return;
    }
    var _ =
        keys.group()
            .transferLeadership(target)
            .thenAccept(outcome ->
                reply.continueChange(
                    outcome,
                    objection -> objection.map(Errors::of).ifPresentOrElse(reply::fail, moved)));
  }
}
