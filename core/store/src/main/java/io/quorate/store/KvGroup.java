package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Staleness;
import io.quorate.runtime.session.SessionResult;
import io.quorate.runtime.session.Sessions;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// A client's handle on a keyspace with etcd's keys, at one node: commands, commands of sessions,
/// and reads. What is the same for all groups, such as the status and the members, is in [#group].
///
/// The rules of [Group] apply: any thread may use it, and callbacks run on the node's thread.
public final class KvGroup {
  private final Sessions<KvStateMachine, KvResult> sessions;
  private final Group<Sessions<KvStateMachine, KvResult>, SessionResult<KvResult>> group;
  private final RevisionFloor floor = new RevisionFloor(this);

  private KvGroup(
      Sessions<KvStateMachine, KvResult> sessions,
      Group<Sessions<KvStateMachine, KvResult>, SessionResult<KvResult>> group) {
    this.sessions = sessions;
    this.group = group;
  }

  /// Hosts a keyspace.
  ///
  /// @param sessions from [KvStateMachine#withSessions]
  /// @param host hosts them as a group of the node
  public static KvGroup host(
      Sessions<KvStateMachine, KvResult> sessions,
      Function<
              Sessions<KvStateMachine, KvResult>,
              Group<Sessions<KvStateMachine, KvResult>, SessionResult<KvResult>>>
          host) {
    return new KvGroup(sessions, host.apply(sessions));
  }

  /// The group, for what does not concern its keys, and for encoded commands, such as those that
  /// open and close sessions.
  public Group<Sessions<KvStateMachine, KvResult>, SessionResult<KvResult>> group() {
    return group;
  }

  /// The keys on this node.
  public KvStateMachine replica() {
    return sessions.state();
  }

  /// The sessions on this node. To be used on its thread.
  public Sessions<KvStateMachine, KvResult> sessions() {
    return sessions;
  }

  /// The methods with a callback observe it. Those who write through [#group] must do that, too.
  public RevisionFloor floor() {
    return floor;
  }

  private <R> void aboveFloor(Runnable request, Consumer<Outcome<R>> reply) {
    if (floor.isReached()) {
      request.run();
    } else {
      floor.reach(request, reply);
    }
  }

  /// A weaker read may return an old state.
  private boolean needsFloor(Consistency consistency) {
    return !floor.isReached() && consistency.equals(Consistency.LINEARIZABLE);
  }

  // ---- commands

  /// Executes a command once.
  public void submit(Command command, Consumer<Outcome<KvResult>> reply) {
    aboveFloor(
        () -> group.submit(encode(command), outcome -> reply.accept(executed(outcome))), reply);
  }

  /// As [#submit(Command, Consumer)].
  public CompletableFuture<Outcome<KvResult>> submit(Command command) {
    return group.submit(encode(command)).thenApply(KvGroup::executed);
  }

  /// As [#submit(Command, Consumer)], for a command that may be executed more than once without
  /// harm; see [Group#submitIdempotent].
  public void submitIdempotent(Command command, Consumer<Outcome<KvResult>> reply) {
    aboveFloor(
        () ->
            group.submitIdempotent(
                encode(command), attempts -> reply.accept(executed(attempts.last()))),
        reply);
  }

  private static Outcome<KvResult> executed(Outcome<SessionResult<KvResult>> outcome) {
    return outcome.map(result -> ((SessionResult.Executed<KvResult>) result).result());
  }

  /// Encodes a command that belongs to no session.
  public static Bytes encode(Command command) {
    return KvCodec.encode(Sessions.plainHead(), command);
  }

  /// Encodes a command of a session; see [Sessions#executeCommand].
  public static Bytes encode(long session, long number, long lowest, Command command) {
    return KvCodec.encode(Sessions.executeHead(session, number, lowest), command);
  }

  // ---- reads

  /// See [Group#query(Consistency, Function, Consumer)].
  public <A> void query(
      Consistency consistency, Function<KvStore, A> question, Consumer<Outcome<A>> reply) {
    if (needsFloor(consistency)) {
      floor.reach(() -> query(consistency, question, reply), reply);
    } else {
      group.query(consistency, _ -> question.apply(replica().store()), reply);
    }
  }

  /// See [Group#query(Consistency, Function)].
  public <A> CompletableFuture<Outcome<A>> query(
      Consistency consistency, Function<KvStore, A> question) {
    return group.query(consistency, _ -> question.apply(replica().store()));
  }

  /// See [Group#queryWhen(Consistency, Predicate, BiFunction, Consumer)].
  public <A> void queryWhen(
      Consistency consistency,
      Predicate<KvStore> awaited,
      BiFunction<KvStore, Staleness, A> question,
      Consumer<Outcome<A>> reply) {
    if (needsFloor(consistency)) {
      floor.reach(() -> queryWhen(consistency, awaited, question, reply), reply);
      return;
    }
    group.queryWhen(
        consistency,
        _ -> awaited.test(replica().store()),
        (_, staleness) -> question.apply(replica().store(), staleness),
        reply);
  }
}
