package io.quorate.client.connection;

import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.client.connection.Login.Token;
import io.quorate.client.timer.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A call that begins when there is a token. If the server refuses the token, it has not executed
/// the request, so the call begins again with a new one, once.
final class AuthenticatedCall<Q, R> extends ClientCall<Q, R> {
  private final Function<@Nullable Token, CompletableFuture<Token>> tokens;
  private final Supplier<ClientCall<Q, R>> calls;
  private final Login.Errors errors;
  private final @Nullable Deadline deadline;

  /// Executes one task at a time, so the fields below need no locks.
  private final SynchronizationContext context =
      new SynchronizationContext((thread, error) -> fail(error));

  private volatile @Nullable ClientCall<Q, R> call; // null while there is no token
  private @Nullable Listener<R> listener; // null before the start and after the end
  private Metadata headers = new Metadata();
  private @Nullable Token token;
  private boolean repeated;
  private CompletableFuture<Void> timer = CompletableFuture.completedFuture(null);

  /// What the caller has done until the server accepts the token.
  private final List<Q> sent = new ArrayList<>();

  private boolean halfClosed;
  private int requested;
  private boolean accepted;

  /// @param tokens returns the present token, or another one than the given one
  /// @param calls begins a call to the server
  AuthenticatedCall(
      Function<@Nullable Token, CompletableFuture<Token>> tokens,
      Supplier<ClientCall<Q, R>> calls,
      Login.Errors errors,
      @Nullable Deadline deadline) {
    this.tokens = tokens;
    this.calls = calls;
    this.errors = errors;
    this.deadline = deadline;
  }

  @Override
  public void start(Listener<R> responses, Metadata callHeaders) {
    context.execute(() -> {
      listener = responses;
      headers = callHeaders;
      begin();
    });
  }

  private void begin() {
    CompletableFuture<Token> next = tokens.apply(token);
    if (!next.isDone() && deadline != null) {
      long nanos = Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS));
      timer =
          Timers.after(
              Duration.ofNanos(nanos),
              context,
              () -> end(Status.DEADLINE_EXCEEDED.withDescription("no login in time"), null));
    }
    var unused =
        next.whenComplete((found, error) ->
            context.execute(() -> {
              timer.cancel(false);
              if (listener == null) {
                return;
              } else if (error != null) {
                end(Status.fromThrowable(error), null);
              } else {
                begin(found);
              }
            }));
  }

  private void begin(Token found) {
    token = found;
    Metadata all = new Metadata();
    all.merge(headers);
    found.addTo(all);
    ClientCall<Q, R> next = calls.get();
    call = next;
    next.start(new Responses(next), all);
    if (requested > 0) {
      next.request(requested);
    }
    sent.forEach(next::sendMessage);
    if (halfClosed) {
      next.halfClose();
    }
  }

  @Override
  public void request(int messages) {
    context.execute(() -> {
      if (!accepted) {
        requested += messages;
      }
      if (call != null) {
        call.request(messages);
      }
    });
  }

  @Override
  public void sendMessage(Q message) {
    context.execute(() -> {
      if (!accepted) {
        sent.add(message);
      }
      if (call != null) {
        call.sendMessage(message);
      }
    });
  }

  @Override
  public void halfClose() {
    context.execute(() -> {
      halfClosed = true;
      if (call != null) {
        call.halfClose();
      }
    });
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    context.execute(() -> {
      if (call != null) {
        call.cancel(message, cause);
      } else {
        end(Status.CANCELLED.withDescription(message).withCause(cause), null);
      }
    });
  }

  @Override
  public boolean isReady() {
    ClientCall<Q, R> current = call;
    return current != null && current.isReady();
  }

  private void fail(Throwable error) {
    cancel("a response that cannot be handled", error);
  }

  private void end(Status status, @Nullable Metadata trailers) {
    Listener<R> caller = listener;
    listener = null;
    if (caller != null) {
      caller.onClose(status, trailers == null ? new Metadata() : trailers);
    }
  }

  private boolean isRefusal(Object message) {
    return message instanceof WatchResponse response
        && response.getCanceled()
        && errors.refusesWatchToken().test(response.getCancelReason());
  }

  private boolean isTokenRefused(Status status) {
    return !status.isOk() && errors.refusesToken().test(status);
  }

  /// The responses to one attempt.
  private final class Responses extends Listener<R> {
    private final ClientCall<Q, R> attempt;
    private boolean replaced; // by another attempt

    Responses(ClientCall<Q, R> attempt) {
      this.attempt = attempt;
    }

    /// Ignores what comes after the end, and after another attempt has begun.
    private void tell(Consumer<Listener<R>> event) {
      context.execute(() -> {
        Listener<R> caller = listener;
        if (!replaced && caller != null) {
          event.accept(caller);
        }
      });
    }

    private void repeat() {
      replaced = true;
      repeated = true;
      call = null;
      begin();
    }

    @Override
    public void onHeaders(Metadata all) {
      tell(caller -> caller.onHeaders(all));
    }

    @Override
    public void onMessage(R message) {
      tell(caller -> {
        if (!accepted && !repeated && isRefusal(message)) {
          attempt.cancel("the token was refused", null);
          repeat();
          return;
        }
        accepted = true;
        sent.clear();
        caller.onMessage(message);
      });
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      tell(caller -> {
        if (!accepted && !repeated && isTokenRefused(status)) {
          repeat();
        } else {
          end(status, trailers);
        }
      });
    }

    @Override
    public void onReady() {
      tell(Listener::onReady);
    }
  }
}
