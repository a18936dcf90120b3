package io.quorate.runtime.session;

import static org.apiguardian.api.API.Status.DEPRECATED;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.bytes.Bytes;
import io.quorate.runtime.Attempts;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.PeerMessage.Version;
import io.quorate.runtime.request.RequestFuture;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;

/// A client's session with a group through one node. A command is retried until its outcome is
/// known or it was tried [#ATTEMPTS_MAX] times. It is executed at most once, even if leaders change
/// or nodes restart in the meantime.
///
/// A session ends when it was not used for ten minutes, or when it is the least recently used one
/// and there are too many. Later commands are refused with [Reason#SESSION_ENDED].
///
/// Any thread may use a session. Several commands may be pending at once; their order is not
/// defined. Actions that depend on a future run on the node's thread and must not block.
///
/// @deprecated use a [RetryingGroup], which opens sessions by itself. The client of a server has
///   another class with this name
@API(status = DEPRECATED)
@Deprecated
public final class Session<S extends StateMachine<R>, R> {
  /// How often a command is submitted. The node itself retries each submission until the request
  /// timeout.
  private static final int ATTEMPTS_MAX = 4;

  /// More pending commands are refused at once. The group's own [SessionLimits] may be lower; they
  /// are not known here.
  private static final int OPEN_MAX = SessionLimits.DEFAULT.openMax();

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Group<Sessions<S, R>, SessionResult<R>> group;
  private final long id;
  private final TreeSet<Long> open = new TreeSet<>();
  private long next = 1;

  private Session(Group<Sessions<S, R>, SessionResult<R>> group, long id) {
    this.group = group;
    this.id = id;
  }

  /// Opens a session.
  public static <S extends StateMachine<R>, R> CompletableFuture<Outcome<Session<S, R>>> open(
      Group<Sessions<S, R>, SessionResult<R>> group) {
    return group
        .query(
            Consistency.SERIALIZABLE,
            sessions -> sessions.hasRandomIds() || group.areMembersAtLeast(Version.SESSION_IDS))
        .thenCompose(areKnown ->
            group.submit(
                areKnown instanceof Outcome.Done(Boolean known, _) && known
                    ? Sessions.openCommand(RANDOM.nextLong(1, Long.MAX_VALUE))
                    : Sessions.openCommand()))
        .thenApply(outcome ->
            outcome.map(
                result -> new Session<>(group, ((SessionResult.Opened<R>) result).session())));
  }

  public long id() {
    return id;
  }

  /// Executes a command once. It is refused if a thousand others are pending, or as many as the
  /// group allows.
  ///
  /// @throws IllegalArgumentException if the command is too long for the group, or the state
  ///   machine [cannot read it][StateMachine#objectionTo]
  @CheckReturnValue
  public CompletableFuture<Outcome<R>> submit(Bytes command) {
    requireFits(command);
    CompletableFuture<Outcome<R>> future = new RequestFuture<>();
    begin(command, future)
        .ifPresentOrElse(
            Call::begin, () -> future.complete(new Outcome.Refused<>(Reason.OVERLOADED)));
    return future;
  }

  /// Ends the session and discards its results.
  public CompletableFuture<Outcome<SessionResult<R>>> close() {
    return group.submit(Sessions.closeCommand(id));
  }

  private void requireFits(Bytes command) {
    int bytesMax = group.commandBytesMax() - SessionCommand.EXECUTE_HEAD;
    if (command.length() > bytesMax) {
      throw new IllegalArgumentException(
          "a command of %d bytes exceeds the limit of %d in a session"
              .formatted(command.length(), bytesMax));
    }
  }

  private synchronized Optional<Call> begin(Bytes command, CompletableFuture<Outcome<R>> future) {
    long lowest = open.isEmpty() ? next : open.first();
    if (next - lowest >= OPEN_MAX) {
      return Optional.empty();
    }
    Bytes encoded = Sessions.executeCommand(id, next, lowest, command);
    open.add(next);
    return Optional.of(new Call(next++, encoded, future));
  }

  /// The client needs no result for this number any more. A copy of the command that is still on
  /// its way is refused once the table knows this.
  private synchronized void acknowledge(long number) {
    open.remove(number);
  }

  /// A command until its outcome is known.
  private final class Call {
    private final long number;
    private final Bytes encoded;
    private final CompletableFuture<Outcome<R>> future;
    private int attempts;
    private boolean mayBeExecuted;

    Call(long number, Bytes encoded, CompletableFuture<Outcome<R>> future) {
      this.number = number;
      this.encoded = encoded;
      this.future = future;
    }

    /// A number that is never sent must not stay open: it would count as pending for ever, and the
    /// group would keep the results of all later commands.
    void begin() {
      try {
        attempt();
      } catch (IllegalArgumentException refused) {
        acknowledge(number);
        throw refused;
      }
    }

    private void attempt() {
      attempts++;
      group.submitIdempotent(encoded, this::onOutcome);
    }

    private void onOutcome(Attempts<SessionResult<R>> tried) {
      mayBeExecuted |= tried.several();
      switch (tried.last()) {
        case Outcome.Done(SessionResult.Executed(var result), var index) ->
            end(new Outcome.Done<>(result, index));
        case Outcome.Done(SessionResult.Refused(var reason), _) -> end(refused(reason));
        case Outcome.Done(var result, _) ->
            throw new IllegalStateException("command %d: %s".formatted(number, result));
        case Outcome.Refused(var reason) when reason == Reason.NO_LEADER && mayBeExecuted ->
            retry(Doubt.TIMED_OUT);
        case Outcome.Refused(var reason) -> end(refused(reason, Doubt.TIMED_OUT));
        case Outcome.Unknown(var doubt) -> {
          mayBeExecuted = true;
          retry(doubt);
        }
      }
    }

    private void retry(Doubt doubt) {
      if (doubt == Doubt.TIMED_OUT && attempts < ATTEMPTS_MAX) {
        attempt();
      } else {
        end(new Outcome.Unknown<>(doubt));
      }
    }

    private Outcome<R> refused(SessionResult.Reason reason) {
      return switch (reason) {
        case SESSION_ENDED -> refused(Reason.SESSION_ENDED, Doubt.SESSION_ENDED);
        case TOO_MANY_OPEN -> refused(Reason.OVERLOADED, Doubt.TIMED_OUT);
        case ACKNOWLEDGED ->
            throw new IllegalStateException(
                "command %d was acknowledged before it completed".formatted(number));
      };
    }

    /// The refusal of this attempt does not tell whether an earlier attempt was or will be
    /// executed.
    private Outcome<R> refused(Reason reason, Doubt doubt) {
      return mayBeExecuted ? new Outcome.Unknown<>(doubt) : new Outcome.Refused<>(reason);
    }

    private void end(Outcome<R> outcome) {
      acknowledge(number);
      future.complete(outcome);
    }
  }
}
