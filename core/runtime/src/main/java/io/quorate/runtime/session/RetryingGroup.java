package io.quorate.runtime.session;

import static org.apiguardian.api.API.Status.STABLE;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.bytes.Bytes;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.StateMachine;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// A group that repeats a command until its outcome is known, and executes it at most once, even if
/// leaders change or nodes restart in the meantime.
///
/// All nodes have to host the group in this way, from its first start on. It keeps the results of
/// commands for repetitions, also in snapshots, which is why it needs a [ResultCodec].
///
/// Any thread may use it. Actions that depend on a future run on the node's thread and must not
/// block.
///
/// @param <S> the state machine
/// @param <R> the result of its commands
@API(status = STABLE)
@SuppressWarnings("deprecation") // Session is deprecated for programs only
public final class RetryingGroup<S extends StateMachine<R>, R> {
  private final Group<Sessions<S, R>, SessionResult<R>> group;

  /// Guarded by this object's lock. Null before the first command, and after the session has ended.
  private @Nullable CompletableFuture<Outcome<Session<S, R>>> session;

  /// For a group that a node hosts in another way than [#host], such as with [LiveNode#join].
  public RetryingGroup(Group<Sessions<S, R>, SessionResult<R>> group) {
    this.group = group;
  }

  /// Hosts a group, as [LiveNode#host(long, StateMachine)].
  public static <S extends StateMachine<R>, R> RetryingGroup<S, R> host(
      LiveNode node, long group, S stateMachine, ResultCodec<R> results) {
    return new RetryingGroup<>(node.host(group, new Sessions<>(stateMachine, results)));
  }

  /// Executes a command once. It is refused if a thousand others are pending.
  ///
  /// @return fails with an [IllegalArgumentException] if the command is too long, or the state
  ///   machine [cannot read it][StateMachine#objectionTo]
  @CheckReturnValue
  public CompletableFuture<Outcome<R>> submit(Bytes command) {
    return submit(command, true);
  }

  private CompletableFuture<Outcome<R>> submit(Bytes command, boolean mayOpenAnother) {
    CompletableFuture<Outcome<Session<S, R>>> opening = session();
    return opening.thenCompose(opened ->
        switch (opened) {
          case Outcome.Done(var open, _) ->
              open.submit(command)
                  .thenCompose(outcome -> {
                    if (!outcome.equals(new Outcome.Refused<R>(Reason.SESSION_ENDED))) {
                      return CompletableFuture.completedFuture(outcome);
                    }
                    forget(opening);
                    return mayOpenAnother
                        ? submit(command, false)
                        : CompletableFuture.completedFuture(outcome);
                  });
          case Outcome.Refused(var reason) -> notSubmitted(opening, reason);
          case Outcome.Unknown(var doubt) ->
              notSubmitted(opening, doubt == Doubt.STOPPED ? Reason.STOPPED : Reason.NO_LEADER);
        });
  }

  private CompletableFuture<Outcome<R>> notSubmitted(
      CompletableFuture<Outcome<Session<S, R>>> opening, Reason reason) {
    forget(opening);
    return CompletableFuture.completedFuture(new Outcome.Refused<>(reason));
  }

  private synchronized CompletableFuture<Outcome<Session<S, R>>> session() {
    if (session == null) {
      session = Session.open(group);
    }
    return session;
  }

  /// The next command opens another session.
  @SuppressWarnings("ReferenceEquality") // unless another command has opened one already
  private synchronized void forget(CompletableFuture<Outcome<Session<S, R>>> ended) {
    if (session == ended) {
      session = null;
    }
  }

  /// Reads the state, as [Group#query(Consistency, Function)].
  @CheckReturnValue
  public <A> CompletableFuture<Outcome<A>> query(Consistency consistency, Function<S, A> question) {
    return group.query(consistency, sessions -> question.apply(sessions.state()));
  }

  /// The group itself, for its status and its members.
  public Group<Sessions<S, R>, SessionResult<R>> group() {
    return group;
  }

  /// As [#host], for a node that is added to an existing group; see [LiveNode#join].
  public static <S extends StateMachine<R>, R> RetryingGroup<S, R> join(
      LiveNode node, long group, S stateMachine, ResultCodec<R> results) {
    return new RetryingGroup<>(node.join(group, new Sessions<>(stateMachine, results)));
  }
}
