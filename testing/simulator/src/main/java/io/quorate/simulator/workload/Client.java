package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Conflict;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.RangeResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.runtime.Attempts;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.session.SessionResult;
import io.quorate.runtime.session.Sessions;
import io.quorate.simulator.event.TraceEvent.Kind;
import io.quorate.simulator.world.KvReplica;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Violation;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// Sends one request after another to any running node, either once or in a session with retries.
final class Client {
  private static final Rule ANSWERS_MATCH_REQUESTS = new Rule("AnswersMatchRequests");
  private static final Rule ONE_OUTCOME_PER_REQUEST = new Rule("OneOutcomePerRequest");

  private static final long RETRY_NANOS_MAX = 200_000_000;
  private static final int ATTEMPTS_MAX = 20;

  /// One of this number of clients with a session shares the session of another. The limit of
  /// sessions should be exceeded sometimes.
  private static final int SHARED_SESSIONS = 4;

  /// After one of this number of attempts, a client sends the command again before it is answered.
  private static final int IMPATIENT_ATTEMPTS = 4;

  /// After one of this number of writes, a late copy of the client's previous write arrives.
  private static final int LATE_COPIES = 4;

  /// After one of this number of requests, a client with a session pauses, perhaps until the
  /// session has expired.
  private static final int LONG_PAUSES = 500;

  /// One of this number of requests compacts the store.
  private static final int COMPACTIONS = 100;

  /// One of this number of reads accepts a stale state.
  private static final int STALE_READS = 8;

  /// The maximum staleness, and how often it is halved at most: short bounds are as likely as long
  /// ones.
  private static final long AGE_NANOS_MAX = 2_000_000_000L;

  private static final int AGE_HALVINGS = 13;
  private static final long LONG_PAUSE_NANOS_MAX = 10_000_000_000L;

  private final int number;
  private final World world;
  private final Workload.Behaviour behaviour;
  private final long pauseNanosMax;
  private final Clients all;
  private final RandomGenerator random;
  private int requests;
  private long begins;
  private boolean stopped;
  private boolean waiting;
  private Optional<RetriedWrite> previous = Optional.empty();

  /// A client with a session repeats a write until it is answered.
  private final Optional<SharedSession> session;

  Client(int number, World world, Workload.Behaviour behaviour, long pauseNanosMax, Clients all) {
    this.number = number;
    this.world = world;
    this.behaviour = behaviour;
    this.pauseNanosMax = pauseNanosMax;
    this.all = all;
    this.random = world.newRandom("client");
    this.session =
        random.nextInt(3) == 0
            ? Optional.of(all.session(random.nextInt(SHARED_SESSIONS) == 0))
            : Optional.empty();
  }

  boolean waiting() {
    return waiting;
  }

  /// Sends no further requests.
  void stop() {
    stopped = true;
  }

  /// Schedules the next request relative to the start of the last one, however long that took.
  void scheduleNext() {
    long now = world.time().toNanos();
    boolean rests = session.isPresent() && random.nextInt(LONG_PAUSES) == 0;
    long pause = random.nextLong(rests ? LONG_PAUSE_NANOS_MAX : pauseNanosMax);
    begins = Math.max(now, begins + pause);
    world.after(begins - now, this::sendNext);
  }

  private Optional<KvReplica> anyReplica() {
    List<Member> members = all.group().members();
    return members.get(random.nextInt(members.size())).replica();
  }

  private void sendNext() {
    if (stopped) {
      return;
    }
    Optional<KvReplica> replica = anyReplica();
    if (replica.isEmpty() || session.filter(shared -> !shared.hasRoom()).isPresent()) {
      scheduleNext();
      return;
    }
    waiting = true;
    Optional<Command.Compact> compaction =
        random.nextInt(COMPACTIONS) == 0 ? all.compaction() : Optional.empty();
    if (compaction.isPresent()) {
      compact(replica.get(), compaction.get());
      return;
    }
    switch (behaviour.next("c" + number + "-" + ++requests, random)) {
      case Request.Write write -> write(replica.get(), write);
      case Request.Change change -> change(replica.get(), change);
      case Request.Read read when random.nextInt(STALE_READS) == 0 ->
          staleRead(replica.get(), read);
      case Request.Read read -> read(replica.get(), read);
      case Request.LocalRead read -> localRead(replica.get(), read);
      case Request.EarlierRead read -> localRead(replica.get(), atRevision(read));
    }
  }

  private Request.LocalRead atRevision(Request.EarlierRead read) {
    long revision = all.readableRevision(random);
    return new Request.LocalRead(
        new KvOperation.Range(read.key(), read.rangeEnd(), 0, revision), revision, _ -> {});
  }

  private void write(KvReplica replica, Request.Write write) {
    if (session.isEmpty()) {
      writeOnce(replica, new Write(write));
    } else if (session.get().isOpen()) {
      new RetriedWrite(session.get(), new Write(write)).attempt(replica);
    } else {
      openSession(replica, session.get());
    }
  }

  /// A write in progress.
  private final class Write {
    private final Bytes command;
    private final RecordedRequest asked;
    private final long begin = all.realTimeOrder().begin();
    private final Consumer<RecordedRequest> onDone;

    Write(Request.Write request) {
      this.command = KvCodec.encode(request.command());
      this.asked = all.writes().call(number, (KvOperation) request.command(), command);
      this.onDone = request.done();
    }

    /// Ends the write with its outcome.
    void end(Outcome<KvResult> outcome) {
      all.group().tell(each -> each.onOutcome(command, outcome));
      switch (outcome) {
        case Outcome.Done(KvResponse response, _) -> done(response);
        case Outcome.Done(var other, _) -> throw wasAnswered(other);
        case Outcome.Refused(_), Outcome.Unknown(_) -> {}
      }
    }

    /// Like [#end], for a command that may have been sent several times.
    void endOnce(KvResult result) {
      switch (result) {
        case KvResponse response -> done(response);
        case KvError _, Conflict _ -> throw wasAnswered(result);
      }
    }

    private void done(KvResponse response) {
      all.realTimeOrder().end("a write", begin, response.revision());
      asked.answered(response);
      onDone.accept(asked);
    }

    private Violation wasAnswered(KvResult result) {
      return ANSWERS_MATCH_REQUESTS.broken("%s was answered with %s".formatted(asked, result));
    }
  }

  private void writeOnce(KvReplica replica, Write write) {
    Call<SessionResult<KvResult>> call =
        new Call<>("write", replica, outcome -> write.end(withoutSession(outcome)));
    replica.group().group().submit(Sessions.plainCommand(write.command), call::end);
  }

  private void change(KvReplica replica, Request.Change change) {
    Bytes command = KvCodec.encode(change.command());
    long begin = all.realTimeOrder().begin();
    Call<SessionResult<KvResult>> call =
        new Call<>(
            "change",
            replica,
            outcome -> {
              Outcome<KvResult> told = withoutSession(outcome);
              all.group().tell(each -> each.onOutcome(command, told));
              if (told instanceof Outcome.Done(var result, _)) {
                if (result instanceof KvResponse response) {
                  all.realTimeOrder().end("a change", begin, response.revision());
                }
                change.done().accept(result);
              }
            });
    replica.group().group().submit(Sessions.plainCommand(command), call::end);
  }

  private static Outcome<KvResult> withoutSession(Outcome<SessionResult<KvResult>> outcome) {
    return outcome.map(result -> {
      if (result instanceof SessionResult.Executed(var executed)) {
        return executed;
      }
      throw ANSWERS_MATCH_REQUESTS.broken("a plain command: " + result);
    });
  }

  /// Opens a session instead of sending a write. Its id is unique rather than random.
  private void openSession(KvReplica replica, SharedSession shared) {
    Call<SessionResult<KvResult>> call =
        new Call<>(
            "open",
            replica,
            outcome -> {
              if (outcome instanceof Outcome.Done(SessionResult.Opened(var opened), _)) {
                shared.opened(opened);
              }
            });
    long id = (number + 1L) << Integer.SIZE | requests;
    replica.group().group().submit(Sessions.openCommand(id), call::end);
  }

  /// A write in a session. It is sent again through any node until it is answered or given up,
  /// sometimes while earlier attempts are still in progress.
  private final class RetriedWrite {
    private final SharedSession shared;
    private final Write writing;
    private final SharedSession.Numbered numbered;
    private int attempts;
    private boolean over;

    RetriedWrite(SharedSession shared, Write write) {
      this.shared = shared;
      this.writing = write;
      this.numbered = shared.next(write.command);
    }

    void attempt(KvReplica replica) {
      attempts++;
      Attempt attempt = new Attempt(replica);
      replica.group().group().submitIdempotent(numbered.encoded(), attempt::end);
      if (random.nextInt(IMPATIENT_ATTEMPTS) == 0) {
        world.after(random.nextLong(1, RETRY_NANOS_MAX), attempt::next);
      }
    }

    private void again() {
      Optional<KvReplica> replica = anyReplica();
      if (over) {
        return;
      }
      if (attempts >= ATTEMPTS_MAX || stopped) {
        finish("given up");
      } else if (replica.isEmpty()) {
        soonAgain();
      } else {
        attempt(replica.get());
      }
    }

    private void soonAgain() {
      world.after(random.nextLong(1, RETRY_NANOS_MAX), this::again);
    }

    private void finish(String how) {
      over = true;
      shared.close(numbered);
      finished("retried write: " + how);
      previous
          .filter(_ -> random.nextInt(LATE_COPIES) == 0)
          .ifPresent(earlier -> world.after(random.nextLong(pauseNanosMax), earlier::sendLateCopy));
      previous = Optional.of(this);
    }

    private void sendLateCopy() {
      anyReplica().filter(_ -> !stopped).ifPresent(this::attempt);
    }

    /// One attempt to send it. The process that received it may exit before it answers.
    private final class Attempt {
      private final Runnable listener = this::lost;
      private final KvReplica replica;
      private boolean answered;
      private boolean followed;

      Attempt(KvReplica replica) {
        this.replica = replica;
        replica.process().onExit(listener);
      }

      void lost() {
        answered = true;
        next();
      }

      /// Schedules the next attempt.
      void next() {
        if (!followed) {
          followed = true;
          soonAgain();
        }
      }

      void end(Attempts<SessionResult<KvResult>> tried) {
        if (answered) {
          return;
        }
        answered = true;
        replica.process().removeExitListener(listener);
        switch (tried.last()) {
          case Outcome.Done(SessionResult.Executed(var result), _) -> done(result);
          case Outcome.Done(SessionResult.Refused(var reason), _) ->
              refused(reason, tried.several() || attempts > 1);
          case Outcome.Done(var other, _) ->
              throw ANSWERS_MATCH_REQUESTS.broken(
                  "session %d: %s".formatted(numbered.session(), other));
          case Outcome.Refused(_), Outcome.Unknown(_) -> next();
        }
      }
    }

    /// All attempts get the same result, even those that the client no longer waits for.
    private void done(KvResult result) {
      all.group().tell(each -> each.onRetriedResult(writing.command, result));
      if (!over) {
        writing.endOnce(result);
        finish("done");
      }
    }

    /// An attempt whose result is no longer needed may be rejected, and the session may have
    /// expired.
    private void refused(SessionResult.Reason reason, boolean inDoubt) {
      if (over) {
        return;
      }
      ANSWERS_MATCH_REQUESTS.require(
          reason == SessionResult.Reason.SESSION_ENDED,
          "session %d: %s",
          numbered.session(),
          reason);
      shared.ended(numbered);
      writing.end(
          inDoubt
              ? new Outcome.Unknown<>(Outcome.Doubt.SESSION_ENDED)
              : new Outcome.Refused<>(Outcome.Reason.SESSION_ENDED));
      finish("session ended");
    }
  }

  private void read(KvReplica replica, Request.Read read) {
    long begin = all.realTimeOrder().begin();
    RecordedRequest recorded = RecordedRequest.linearizable(all.history(), number, read.range());
    Call<RangeResult> call =
        new Call<>(
            "read",
            replica,
            outcome -> {
              switch (outcome) {
                case Outcome.Done(KvResponse.Range response, _) -> {
                  all.realTimeOrder().end("a read", begin, response.revision());
                  recorded.answered(response);
                  read.done().accept(response);
                }
                case Outcome.Done(KvError error, _) ->
                    throw ANSWERS_MATCH_REQUESTS.broken("a read was answered with " + error);
                case Outcome.Refused(_), Outcome.Unknown(_) -> {}
              }
            });
    replica
        .group()
        .query(
            Consistency.LINEARIZABLE,
            store -> store.range(read.range()),
            outcome -> call.endInMemory(outcome, Function.identity(), (_, found) -> found));
  }

  /// @param revision one that must be visible because of the staleness that the node has reported
  private record StaleRead(RangeResult result, long revision) {
    StaleRead with(RangeResult other) {
      return new StaleRead(other, revision);
    }
  }

  /// A read with bounded staleness, or any staleness. It must see everything that was visible
  /// before the bound, and the reported staleness must be correct. The node's own clock counts.
  private void staleRead(KvReplica replica, Request.Read read) {
    Optional<Duration> bound =
        random.nextBoolean()
            ? Optional.of(Duration.ofNanos(AGE_NANOS_MAX >> random.nextInt(AGE_HALVINGS)))
            : Optional.empty();
    long begin = bound.map(age -> revisionSeenBefore(replica, age)).orElse(0L);
    Call<StaleRead> call =
        new Call<>(
            "aged read",
            replica,
            outcome -> {
              if (outcome
                  instanceof Outcome.Done(StaleRead(KvResponse.Range response, var told), _)) {
                all.realTimeOrder().end("an aged read", Math.max(begin, told), response.revision());
                RecordedRequest.stale(all.history(), number, read.range()).answered(response);
                read.done().accept(response);
              }
            });
    replica
        .group()
        .queryWhen(
            bound.map(Consistency::notOlderThan).orElse(Consistency.SERIALIZABLE),
            _ -> true,
            (store, staleness) ->
                new StaleRead(
                    store.range(read.range()),
                    staleness.confirmed().map(age -> revisionSeenBefore(replica, age)).orElse(0L)),
            outcome -> call.endInMemory(outcome, StaleRead::result, StaleRead::with));
  }

  private void localRead(KvReplica replica, Request.LocalRead read) {
    RecordedRequest recorded = RecordedRequest.stale(all.history(), number, read.range());
    Call<RangeResult> call =
        new Call<>(
            "local read",
            replica,
            outcome -> {
              switch (outcome) {
                case Outcome.Done(KvResponse.Range response, _) -> {
                  recorded.answered(response);
                  read.done().accept(recorded);
                }
                case Outcome.Done(KvError error, _) ->
                    ANSWERS_MATCH_REQUESTS.require(
                        error == KvError.COMPACTED && all.isCompacted(read.range().revision()),
                        "%s was answered with %s",
                        read.range(),
                        error);
                case Outcome.Refused(_), Outcome.Unknown(_) -> {}
              }
            });
    replica
        .group()
        .queryWhen(
            Consistency.SERIALIZABLE,
            store -> store.revision() >= read.minRevision(),
            (store, _) -> store.range(read.range()),
            outcome -> call.endInMemory(outcome, result -> result, (_, result) -> result));
  }

  private long revisionSeenBefore(KvReplica replica, Duration age) {
    return all.realTimeOrder().begin(replica.process().machine().pace().worldTimeBefore(age));
  }

  /// A later compaction may be applied first.
  private void compact(KvReplica replica, Command.Compact request) {
    Bytes command = KvCodec.encode(request);
    Call<SessionResult<KvResult>> call =
        new Call<>(
            "compaction",
            replica,
            outcome -> {
              Outcome<KvResult> told = withoutSession(outcome);
              all.group().tell(each -> each.onOutcome(command, told));
              switch (told) {
                case Outcome.Done(KvResponse.Compact response, _) ->
                    all.realTimeOrder()
                        .end("a compaction", request.revision(), response.revision());
                case Outcome.Done(var result, _) ->
                    ANSWERS_MATCH_REQUESTS.require(
                        result == KvError.COMPACTED, "%s was answered with %s", request, result);
                case Outcome.Refused(_), Outcome.Unknown(_) -> {}
              }
            });
    replica.group().group().submit(Sessions.plainCommand(command), call::end);
  }

  private void finished(String how) {
    waiting = false;
    all.requestEnded(how);
    world
        .trace()
        .add(Kind.CLIENT, 0, how.hashCode() + number, () -> "client " + number + ": " + how);
    scheduleNext();
  }

  /// A request that waits for its outcome or for the exit of the process.
  private final class Call<A> {
    private final String what;
    private final KvReplica replica;
    private final Consumer<Outcome<A>> onOutcome;
    private final Runnable listener = this::lost;
    private boolean over;

    Call(String what, KvReplica replica, Consumer<Outcome<A>> onOutcome) {
      this.what = what;
      this.replica = replica;
      this.onOutcome = onOutcome;
      replica.process().onExit(listener);
    }

    void end(Outcome<A> outcome) {
      ONE_OUTCOME_PER_REQUEST.require(!over, "a second outcome of a %s: %s", what, outcome);
      over = true;
      replica.process().removeExitListener(listener);
      onOutcome.accept(outcome);
      finished(what + ": " + describe(outcome));
    }

    /// Ends it when the values that were found are in memory. Another thread reads them from the
    /// disk if necessary.
    ///
    /// @param found returns what was found, as part of the answer
    /// @param with replaces that part
    void endInMemory(
        Outcome<A> outcome, Function<A, RangeResult> found, BiFunction<A, RangeResult, A> with) {
      if (outcome instanceof Outcome.Done<A>(var answer, var index)
          && found.apply(answer) instanceof KvResponse.Range response
          && !response.isInMemory()) {
        replica
            .process()
            .readInBackground(
                response::inMemory,
                read ->
                    read.ifPresentOrElse(
                        values -> end(new Outcome.Done<>(with.apply(answer, values), index)),
                        this::cannotRead));
      } else {
        end(outcome);
      }
    }

    private void cannotRead() {
      replica.process().removeExitListener(listener);
      over = true;
      finished(what + ": unreadable");
    }

    private void lost() {
      if (!over) {
        over = true;
        finished(what + ": lost");
      }
    }
  }

  private static String describe(Outcome<?> outcome) {
    return switch (outcome) {
      case Outcome.Done<?> _ -> "done";
      case Outcome.Refused<?>(var reason) -> "refused, " + reason;
      case Outcome.Unknown<?>(var doubt) -> "unknown, " + doubt;
    };
  }
}
