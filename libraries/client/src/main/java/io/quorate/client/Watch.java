package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.client.callback.CallerFuture;
import io.quorate.client.wire.ProtoBytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Returns the changes of a range of keys, each exactly once and in the order of revisions.
///
/// If the connection breaks, or the node has no leader, the watch continues at the next node after
/// the last revision that it has received. While no node can be reached, it waits.
///
/// It ends if its keyspace is dropped, also if there is another one with the same name.
///
/// A watch fetches one result in advance. The next ones stay at the server until the caller takes
/// that one. A caller that is too slow loses nothing until the changes are compacted.
///
/// Thread-safe.
@API(status = STABLE)
public final class Watch implements AutoCloseable {
  private final UnaryCalls calls;
  private final WatchCreateRequest request;
  private final ResumingStream<WatchRequest, WatchResponse> stream;
  private final Executor context;
  private final CompletableFuture<Watch> started;

  // Used in the stream's context only.
  private final ArrayDeque<CompletableFuture<WatchResult>> callers = new ArrayDeque<>();
  private final ArrayDeque<WatchResult> ready = new ArrayDeque<>();

  /// Events of a revision of which more may follow.
  private final List<Event> incomplete = new ArrayList<>();

  /// Whether a node has accepted the watch. The caller may learn that later, on its own thread.
  private boolean accepted;

  private boolean requested;
  private @Nullable EtcdException failure;

  /// The first revision that is missing; 0 until the first node has accepted a watch that begins
  /// now.
  private long next;

  private Watch(
      UnaryCalls calls, KeyRange keys, WatchOptions options, CompletableFuture<Watch> started) {
    this.calls = calls;
    this.started = started;
    request =
        WatchCreateRequest.newBuilder()
            .setKey(ProtoBytes.of(keys.first()))
            .setRangeEnd(ProtoBytes.of(keys.end()))
            .setPrevKv(options.previous())
            .setProgressNotify(true)
            .setFragment(true)
            .build();
    stream = new ResumingStream<>(calls, WatchGrpc.getWatchMethod(), true, new Responses());
    context = stream.context();
    next = options.revision();
  }

  /// Starts a watch. The future ends when a node has accepted it, or fails after the client's
  /// timeout. If it is cancelled before, the watch ends.
  static CompletableFuture<Watch> start(UnaryCalls calls, KeyRange keys, WatchOptions options) {
    CompletableFuture<Watch> started = new CompletableFuture<>();
    Watch watch = new Watch(calls, keys, options, started);
    watch.context.execute(watch.stream::open);
    CompletableFuture<Void> timer =
        calls.environment().after(calls.timeout(), watch.context, watch::failUnlessStarted);
    var unused =
        started.whenComplete((accepted, error) -> {
          timer.cancel(false);
          if (error != null) {
            watch.close();
          }
        });
    return started;
  }

  private void failUnlessStarted() {
    if (!accepted && failure == null) {
      stream.reopen("no response in time");
      end(stream.lastFailure());
    }
  }

  /// Waits for the next changes.
  ///
  /// @throws EtcdException if the watch is closed, or no node accepts it any more, such as after
  ///   the keyspace was dropped
  public WatchResult next() throws InterruptedException {
    return calls.awaitInterruptibly(next(new CompletableFuture<>()));
  }

  /// As [#next]; the future fails with an [EtcdException]. If it is cancelled, or has timed out,
  /// the next call returns what it would have returned.
  public CompletableFuture<WatchResult> nextAsync() {
    return next(new CallerFuture<>(calls.environment().callbackThreads()));
  }

  /// @param caller gets the result
  CompletableFuture<WatchResult> next(CompletableFuture<WatchResult> caller) {
    context.execute(() -> {
      callers.removeIf(CompletableFuture::isDone); // they have given up
      callers.add(caller);
      serve();
    });
    return caller;
  }

  /// Ends the watch. Callers that wait get an [EtcdException] with the code `CANCELLED`.
  @Override
  public void close() {
    context.execute(() -> {
      if (failure == null) {
        ready.clear();
        end(stream.failure("CANCELLED", "the watch was closed"));
      }
    });
  }

  private void end(EtcdException reason) {
    failure = reason;
    stream.close();
    started.completeExceptionally(reason);
    serve();
  }

  /// Passes results to callers, and then asks the node for more.
  private void serve() {
    while (!callers.isEmpty() && !ready.isEmpty()) {
      if (callers.remove().complete(ready.element())) {
        ready.remove();
      }
    }
    if (failure == null) {
      if (ready.isEmpty() && !requested) {
        requested = true;
        stream.request();
      }
    } else if (ready.isEmpty()) {
      List.copyOf(callers).forEach(caller -> caller.completeExceptionally(failure));
    }
  }

  private final class Responses implements ResumingStream.Handler<WatchResponse> {
    @Override
    public void opened() {
      incomplete.clear();
      stream.send(
          WatchRequest.newBuilder()
              .setCreateRequest(request.toBuilder().setStartRevision(next))
              .build());
      // The first response only confirms the watch.
      requested = true;
      stream.request();
    }

    @Override
    public void received(WatchResponse response) {
      requested = false;
      long revision = response.getHeader().getRevision();
      if (response.getCompactRevision() != 0) {
        next = response.getCompactRevision();
        ready.add(new WatchResult.Compacted(next));
        stream.forgetHistory();
        // Another call, because the token of this one may have expired.
        stream.close();
        stream.open();
      } else if (response.getCanceled()) {
        end(stream.failure("FAILED_PRECONDITION", response.getCancelReason()));
      } else if (response.getCreated()) {
        if (next == 0) {
          next = revision + 1;
        }
        accepted = true;
        started.complete(Watch.this);
      } else if (response.getEventsCount() > 0) {
        add(response);
      } else if (incomplete.isEmpty()) {
        // Nothing has happened for a while.
        next = Math.max(next, revision + 1);
      }
      serve();
    }

    /// Collects whole revisions. Only the last one of a divided response can be incomplete.
    private void add(WatchResponse response) {
      incomplete.addAll(response.getEventsList());
      long last = incomplete.get(incomplete.size() - 1).getKv().getModRevision();
      List<Event> rest =
          response.getFragment()
              ? incomplete.stream().filter(event -> event.getKv().getModRevision() == last).toList()
              : List.of();
      List<WatchEvent> whole =
          incomplete.subList(0, incomplete.size() - rest.size()).stream()
              .map(WatchEvent::of)
              .toList();
      incomplete.clear();
      incomplete.addAll(rest);
      if (!whole.isEmpty()) {
        long revision = whole.get(whole.size() - 1).revision();
        next = revision + 1;
        ready.add(new WatchResult.Changed(revision, whole));
      }
    }

    @Override
    public void failed(EtcdException reason) {
      end(reason);
    }
  }
}
