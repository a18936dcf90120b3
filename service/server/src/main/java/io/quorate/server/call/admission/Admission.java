package io.quorate.server.call.admission;

import io.grpc.Status;
import io.quorate.memory.Account;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.metrics.MetricsText.Kind;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.call.Call;
import io.quorate.server.call.Effect;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.Work;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ChunkedMap;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.TaggedSettings;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Applies the [RateLimit] of a keyspace to its unary calls, and a [RequestWindow] while several
/// keyspaces are active. Calls come here after the check of their rights, so nobody can use up the
/// limit of a keyspace without access to it.
///
/// Thread-safe, except for [#reconcile] and the duty, which run on the node's thread.
public final class Admission implements MetricSource, KeyspaceDuty {
  /// A keyspace stays active for so long, so that a client with rare requests is protected, too.
  private static final long ACTIVE_NANOS = Duration.ofSeconds(10).toNanos();

  private final int windowMin;
  private final Account commands;
  private final LongSupplier clock;

  // By keyspace.
  private final Map<String, RateLimit> limits = new ConcurrentHashMap<>();
  private final Map<String, KeyspaceTurns> turns = new ConcurrentHashMap<>();

  private volatile boolean areSeveralActive;

  // The keyspace that was used last, and until when it and the one before it are active.
  private @Nullable KeyspaceTurns latest;
  private long latestActiveUntil;
  private long otherActiveUntil;

  private Catalogue seenCatalogue = Catalogue.INITIAL;
  private ChunkedMap<String, Keyspace> seenKeyspaces = ChunkedMap.empty();

  /// Of keyspaces that are not hosted any more, and in which requests may still wait.
  private final List<KeyspaceTurns> retired = new ArrayList<>();

  /// @param windowMin the smallest size of a window; with 0, no request is held back
  /// @param commands the account for requests that wait
  /// @param clock monotonic nanoseconds, for any thread
  public Admission(int windowMin, Account commands, LongSupplier clock) {
    this.windowMin = windowMin;
    this.commands = commands;
    this.clock = clock;
    this.latestActiveUntil = clock.getAsLong();
    this.otherActiveUntil = latestActiveUntil;
  }

  /// A [io.quorate.server.call.Step]. Streams have no limits here, so watches and keep-alives
  /// always work.
  public void admit(Call<?, ?> call) {
    if ((turns.size() <= 1 && limits.isEmpty())
        || call.attachment().isResumed()
        || !(call instanceof UnaryCall<?, ?> unary)
        || !unary.work().effect().usesKeyspace()) {
      call.proceed();
    } else if (unary.work().parts().isEmpty()) {
      admitInKeyspace(unary);
    } else {
      admitParts(unary);
    }
  }

  /// A transaction counts at its coordinator, in each of its keyspaces. It may wait for others, so
  /// it must not hold a turn.
  private void admitParts(UnaryCall<?, ?> call) {
    for (Work.Part part : call.work().parts()) {
      if (isRefused(limitFor(part.keyspace(), part.effect()), false, part.bytes(), call)) {
        return;
      }
    }
    call.proceed();
  }

  private void admitInKeyspace(UnaryCall<?, ?> call) {
    Effect effect = call.work().effect();
    RateLimit limit = limitFor(call.keyspace(), effect);
    if (isRefused(limit, !effect.isChange(), call.requestBytes(), call)) {
      return;
    }
    if (limit != null) {
      call.listen(limit);
    }
    if (!offer(call.keyspace(), effect, call.requestBytes(), turn -> begin(call, turn))) {
      call.fail(Errors.withoutEffect(call.repeat().error(Reason.OVERLOADED)));
    }
  }

  /// Begins requests of another protocol, now or later and on any thread. They are never refused,
  /// since their client could only be disconnected, and its connection is charged for them.
  ///
  /// @param execution gets what it has to run when the requests have their result
  public void admit(String keyspace, Effect effect, int bytes, Consumer<Runnable> execution) {
    Consumer<RequestWindow.@Nullable Turn> begin =
        turn -> execution.accept(turn == null ? () -> {} : () -> turn.end(true));
    if (!effect.usesKeyspace() || !offer(keyspace, effect, bytes, begin)) {
      begin.accept(null);
    }
  }

  /// Returns false if a request would have to wait, and there is no room for that.
  ///
  /// @param begin gets null if the request needs no turn
  private boolean offer(
      String keyspace, Effect effect, int bytes, Consumer<RequestWindow.@Nullable Turn> begin) {
    KeyspaceTurns own = turns.get(keyspace);
    RequestWindow window =
        own != null && areSeveralActive && windowMin > 0 ? own.window(effect) : null;
    boolean isTaken = window == null || window.offer(bytes, begin);
    if (window == null) {
      begin.accept(null);
    }
    if (own != null) {
      own.noteRequest();
      own.requestVisit();
    }
    return isTaken;
  }

  private static void begin(UnaryCall<?, ?> call, RequestWindow.@Nullable Turn turn) {
    if (turn == null) {
      call.proceed();
    } else if (call.isAbandoned()) {
      turn.end(false);
      call.drop();
    } else {
      call.listen(turn);
      call.answerBy(Runnable::run, call::proceed);
    }
  }

  private @Nullable RateLimit limitFor(String keyspace, Effect effect) {
    return effect.isRateLimited() ? limits.get(keyspace) : null;
  }

  private static boolean isRefused(
      @Nullable RateLimit limit, boolean isRead, int requestBytes, OpenCall call) {
    Optional<Status> refusal = limit == null ? Optional.empty() : limit.admit(isRead, requestBytes);
    refusal.ifPresent(call::fail);
    return refusal.isPresent();
  }

  /// Follows the limits and the hosted keyspaces. To be called before each run of the visits.
  public void reconcile(Catalogue catalogue, ChunkedMap<String, Keyspace> hosted) {
    catalogue
        .changesSince(seenCatalogue)
        .forEach(change -> followLimit(change.key(), change.after()));
    seenCatalogue = catalogue;
    hosted
        .changesSince(seenKeyspaces)
        .forEach(change -> followKeyspace(change.key(), change.after()));
    seenKeyspaces = hosted;
    areSeveralActive = otherActiveUntil - clock.getAsLong() > 0;
    retired.forEach(KeyspaceTurns::maintain);
    retired.removeIf(KeyspaceTurns::isAtRest);
  }

  @Override
  public void perform(Keyspace keyspace) {
    KeyspaceTurns own = turns.get(keyspace.entry().name());
    if (own == null) {
      return;
    }
    own.noteRevision(keyspace.keys().replica().store().revision());
    if (own.maintain()) {
      long now = clock.getAsLong();
      if (own != latest) {
        latest = own;
        otherActiveUntil = latestActiveUntil;
        areSeveralActive = otherActiveUntil - now > 0;
      }
      latestActiveUntil = now + ACTIVE_NANOS;
    }
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    KeyspaceTurns own = turns.get(keyspace.entry().name());
    return own == null || !own.isAtRest();
  }

  /// A changed limit starts with full buckets, so an operator can end a debt.
  private void followLimit(String name, @Nullable KeyspaceEntry entry) {
    TaggedSettings wanted = entry == null ? TaggedSettings.NONE : entry.settings();
    RateLimit known = limits.get(name);
    if (wanted.requestsPerSecond() <= 0 && wanted.bytesPerSecond() <= 0) {
      limits.remove(name);
    } else if (known == null || !known.limits().equals(wanted)) {
      limits.put(name, new RateLimit(name, wanted, clock));
    }
  }

  private void followKeyspace(String name, @Nullable Keyspace keyspace) {
    if (keyspace == null) {
      Optional.ofNullable(turns.remove(name)).ifPresent(retired::add);
      return;
    }
    KeyspaceTurns known = turns.get(name);
    KeyspaceTurns own = known != null ? known : new KeyspaceTurns(windowMin, commands, clock);
    own.follow(keyspace);
    turns.put(name, own);
  }

  @Override
  public void writeTo(MetricsText text) {
    Map<String, KeyspaceTurns> hosted = new TreeMap<>(turns);
    text.family(
        "quorate_keyspace_waiting_requests",
        Kind.GAUGE,
        "Requests that wait for their turn because other keyspaces are active.");
    hosted.forEach((name, each) -> text.sample(each.waitingCount(), "keyspace", name));
    text.family(
        "quorate_keyspace_rate_limited_total",
        Kind.COUNTER,
        "Requests that the keyspace's present rate limits have refused.");
    Map<String, Long> refusals = new TreeMap<>();
    hosted.keySet().forEach(name -> refusals.put(name, 0L));
    limits.forEach((name, limit) -> refusals.put(name, limit.refusals()));
    refusals.forEach((name, count) -> text.sample(count, "keyspace", name));
  }
}
