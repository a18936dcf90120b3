package io.quorate.server.admission;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Status;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.memory.Account;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.KeyspaceLimits;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.metrics.MetricsText;
import io.quorate.server.metrics.MetricsText.Kind;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.ReplyTask;
import io.quorate.server.rpc.UnaryMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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

  // By keyspace. The maps are replaced, never modified.
  private volatile Map<String, RateLimit> limits = Map.of();
  private volatile Map<String, KeyspaceTurns> turns = Map.of();

  private volatile boolean areSeveralActive;

  // The keyspace that was used last, and until when it and the one before it are active.
  private @Nullable KeyspaceTurns latest;
  private long latestActiveUntil;
  private long otherActiveUntil;

  private Catalogue seenCatalogue = Catalogue.EMPTY;
  private List<Keyspace> seenKeyspaces = List.of();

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

  /// The method with the limits. Streams have none, so watches and keep-alives always work.
  public ApiMethod limit(ApiMethod method) {
    return method instanceof UnaryMethod<?, ?> unary ? limitUnary(unary) : method;
  }

  private <Q, A> UnaryMethod<Q, A> limitUnary(UnaryMethod<Q, A> unary) {
    return new UnaryMethod<>(
        unary.method(),
        (request, reply) -> {
          if (turns.size() <= 1 && limits.isEmpty()) {
            unary.handler().accept(request, reply);
          } else {
            admit(
                (MessageLite) request,
                reply,
                admitted -> unary.handler().accept(request, admitted));
          }
        });
  }

  private <A> void admit(MessageLite request, Reply<A> reply, Consumer<Reply<A>> handler) {
    RequestKind kind = RequestKind.of(request);
    if (kind == RequestKind.UNLIMITED) {
      handler.accept(reply);
    } else if (request instanceof CommitRequest commit) {
      admitParts(commit.getPartsList(), reply, handler);
    } else if (request instanceof ReadAgainRequest read) {
      admitParts(read.getPartsList(), reply, handler);
    } else {
      admitInKeyspace(request, kind, reply, handler);
    }
  }

  /// A transaction counts at its coordinator, in each of its keyspaces.
  private <A> void admitParts(List<Part> parts, Reply<A> reply, Consumer<Reply<A>> handler) {
    for (Part part : parts) {
      boolean isRelease = RequestKind.ofOperations(part.getWritesList()) == RequestKind.RELEASE;
      if (!isRelease
          && isRefused(limits.get(part.getKeyspace()), RequestKind.BLOCKING, part, reply)) {
        return;
      }
    }
    handler.accept(reply);
  }

  private <A> void admitInKeyspace(
      MessageLite request, RequestKind kind, Reply<A> reply, Consumer<Reply<A>> handler) {
    String name = KeyspaceSelector.selected();
    RateLimit limit = kind == RequestKind.RELEASE ? null : limits.get(name);
    if (isRefused(limit, kind, request, reply)) {
      return;
    }
    KeyspaceTurns own = turns.get(name);
    RequestWindow window =
        own != null && areSeveralActive && windowMin > 0 ? own.window(kind) : null;
    if (window == null) {
      handler.accept(limit == null ? reply : new AdmittedReply<>(reply, limit, null));
    } else {
      offer(window, request, kind, limit, reply, handler);
    }
    if (own != null) {
      own.noteRequest();
      own.requestVisit();
    }
  }

  private static <A> void offer(
      RequestWindow window,
      MessageLite request,
      RequestKind kind,
      @Nullable RateLimit limit,
      Reply<A> reply,
      Consumer<Reply<A>> handler) {
    Context context = Context.current();
    Consumer<RequestWindow.Turn> begin =
        turn -> {
          Reply<A> admitted = new AdmittedReply<>(reply, limit, turn);
          if (reply.isAbandoned()) {
            turn.end(false);
            reply.drop();
          } else {
            context.run(new ReplyTask(admitted, () -> handler.accept(admitted)));
          }
        };
    if (!window.offer(request.getSerializedSize(), begin)) {
      reply.fail(
          Errors.withoutEffect(
              kind.isRead()
                  ? Errors.ofRepeatable(Reason.OVERLOADED)
                  : Errors.of(Reason.OVERLOADED)));
    }
  }

  private static boolean isRefused(
      @Nullable RateLimit limit, RequestKind kind, MessageLite request, OpenCall call) {
    Optional<Status> refusal =
        limit == null ? Optional.empty() : limit.admit(kind, request.getSerializedSize());
    refusal.ifPresent(call::fail);
    return refusal.isPresent();
  }

  /// Follows the limits and the hosted keyspaces. To be called before each run of the visits.
  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  public void reconcile(Catalogue catalogue, List<Keyspace> hosted) {
    if (catalogue != seenCatalogue) {
      seenCatalogue = catalogue;
      followLimits();
    }
    if (hosted != seenKeyspaces) {
      seenKeyspaces = hosted;
      followKeyspaces();
    }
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
  private void followLimits() {
    Map<String, RateLimit> next = new LinkedHashMap<>();
    seenCatalogue
        .byName()
        .forEach((name, entry) -> {
          KeyspaceLimits wanted = entry.limits();
          RateLimit known = limits.get(name);
          if (known != null && known.limits().equals(wanted)) {
            next.put(name, known);
          } else if (wanted.requestsPerSecond() > 0 || wanted.bytesPerSecond() > 0) {
            next.put(name, new RateLimit(name, wanted, clock));
          }
        });
    limits = next;
  }

  private void followKeyspaces() {
    Map<String, KeyspaceTurns> next = new LinkedHashMap<>();
    for (Keyspace keyspace : seenKeyspaces) {
      String name = keyspace.entry().name();
      KeyspaceTurns known = turns.get(name);
      KeyspaceTurns own = known != null ? known : new KeyspaceTurns(windowMin, commands, clock);
      own.follow(keyspace);
      next.put(name, own);
    }
    turns.forEach((name, each) -> {
      if (!next.containsKey(name)) {
        retired.add(each);
      }
    });
    turns = next;
  }

  @Override
  public void writeTo(MetricsText text) {
    Map<String, KeyspaceTurns> hosted = turns;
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
