package io.quorate.runtime.request;

import io.quorate.bytes.InvariantViolation;
import io.quorate.memory.Account;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands requests from the clients' threads to the node's, and ends them there. Whatever clients
/// do, the requests that wait for an outcome are limited in number, and their commands fit into an
/// [Account].
///
/// A group that cannot go on, for example because it executes a long command, gets more and more
/// requests. So the last fifth of both limits is only for groups that have little open.
///
/// [#submit] may be called by any thread, everything else on the node's.
public final class RequestQueue {
  private static final Logger LOG = LoggerFactory.getLogger(RequestQueue.class);

  /// A group with at most 1/16 of what a busy group may have open has little open.
  private static final int LITTLE = 16;

  /// A group's part of the node's open requests.
  ///
  /// @param memory holds the bytes of their commands
  public record GroupPart(Account memory, AtomicInteger requests) {}

  private final Account memory;
  private final AtomicInteger requests = new AtomicInteger();

  // The limits of the node at which the requests of busy groups are refused.
  private final int busyRequestsMax;
  private final long busyBytesMax;

  private final long undecidedBytesMax;
  private final Runnable wakeUp;
  private final MpscAtomicArrayQueue<Request> submitted;

  /// What this run of the node has taken out of the queue and not entered yet.
  private final ArrayDeque<Request> taken = new ArrayDeque<>();

  private volatile boolean stopped;

  /// The first thing that a client's callback has thrown in this run.
  private @Nullable Throwable thrown;

  /// Bytes of the commands that this node has proposed as a leader, in any group, and that are not
  /// decided yet.
  private long undecidedBytes;

  /// @param requestsMax open requests, without those that only groups with little open may add
  /// @param memory the account of the commands
  /// @param undecidedBytesMax see [#hasTooMuchUndecided]
  /// @param wakeUp makes the node run soon
  public RequestQueue(int requestsMax, Account memory, long undecidedBytesMax, Runnable wakeUp) {
    this.memory = memory;
    this.busyRequestsMax = requestsMax;
    this.busyBytesMax = memory.bytesMax() - memory.bytesMax() / 5;
    this.undecidedBytesMax = undecidedBytesMax;
    this.wakeUp = wakeUp;
    this.submitted = new MpscAtomicArrayQueue<>(requestsMax + requestsMax / 4);
  }

  /// An empty part for the requests of a new group.
  public GroupPart newGroupPart() {
    return new GroupPart(memory.part(), new AtomicInteger());
  }

  /// Queues a request, or refuses it at once if there are too many.
  public void submit(Request request) {
    if (stopped) {
      request.refuse(Reason.STOPPED);
    } else if (!charge(request) || !submitted.offer(request)) {
      left(request);
      request.refuse(Reason.OVERLOADED);
    } else if (stopped) {
      refuseSubmitted(); // the node may have stopped before the request was queued
    } else {
      wakeUp.run();
    }
  }

  /// Counts a request as open, and returns whether it is within the limits. A request that is not
  /// has to [leave][#left] again.
  private boolean charge(Request request) {
    GroupPart group = request.ofGroup();
    int bytes = request.bytes();
    int nodeRequests = requests.incrementAndGet();
    int groupRequests = group.requests.incrementAndGet();
    long nodeBytes = 0;
    if (bytes > 0) {
      group.memory.add(bytes);
      nodeBytes = memory.bytes();
    }
    // A command of any allowed size must have a chance, even if the account is smaller.
    boolean isNearlyAlone = nodeBytes - bytes <= busyBytesMax / LITTLE;
    if (nodeRequests <= busyRequestsMax && (nodeBytes <= busyBytesMax || isNearlyAlone)) {
      return true;
    }
    return groupRequests <= busyRequestsMax / LITTLE
        && group.memory.bytes() <= busyBytesMax / LITTLE
        && nodeRequests <= busyRequestsMax + busyRequestsMax / 4
        && nodeBytes <= memory.bytesMax();
  }

  /// Takes all that was submitted until now out of the queue.
  public void take() {
    submitted.drain(taken::add);
  }

  /// Begins with all that was taken.
  ///
  /// @param now a time that was read after [#take]
  public void enter(long now) {
    while (!taken.isEmpty()) {
      taken.remove().enter(now);
    }
  }

  /// So many bytes more of commands are proposed and not decided.
  ///
  /// @param bytes negative if they are decided
  void countUndecided(long bytes) {
    undecidedBytes += bytes;
  }

  /// Clients wait for a command no longer than their requests may take. If disks stall for longer,
  /// or entries do not get through, this keeps the logs from growing with whatever comes meanwhile.
  /// As with open requests, a quarter more is for groups that have little.
  ///
  /// @param ofGroup bytes of the group that asks
  boolean hasTooMuchUndecided(long ofGroup) {
    return undecidedBytes >= undecidedBytesMax
        && (ofGroup >= undecidedBytesMax / LITTLE
            || undecidedBytes >= undecidedBytesMax + undecidedBytesMax / 4);
  }

  // ---- how requests end

  <T> void end(PendingRequest<T> request, Outcome<T> outcome) {
    left(request);
    try {
      request.end(outcome);
    } catch (RuntimeException | Error e) {
      callbackFailed(e);
    }
  }

  /// A request has ended, and its client is told by the caller.
  void left(Request request) {
    GroupPart group = request.ofGroup();
    if (group.requests.decrementAndGet() < 0) {
      throw new InvariantViolation("more requests have ended than begun");
    }
    requests.decrementAndGet();
    if (request.bytes() > 0) {
      group.memory.add(-request.bytes());
    }
  }

  /// A callback that throws stops the node, but only at the end of the run: other requests that end
  /// in the same run get their answers first.
  void callbackFailed(Throwable cause) {
    if (stopped) {
      LOG.error("a callback failed while the node was stopping", cause);
    } else if (thrown == null) {
      thrown = cause;
      wakeUp.run();
    }
  }

  /// Throws what a callback has thrown in this run, if one has.
  public void throwWhatCallbacksHaveThrown() {
    @Nullable Throwable first = thrown;
    thrown = null;
    if (first instanceof Error error) {
      throw error;
    } else if (first instanceof RuntimeException exception) {
      throw exception;
    }
  }

  /// Refuses all requests that were not taken yet, and all later ones.
  public void stop() {
    stopped = true;
    while (!taken.isEmpty()) {
      refuse(taken.remove()); // the run that took them has failed
    }
    refuseSubmitted();
  }

  /// By any thread after the node has stopped, but the queue allows only one consumer at a time.
  private synchronized void refuseSubmitted() {
    submitted.drain(this::refuse);
  }

  private void refuse(Request request) {
    try {
      request.refuse(Reason.STOPPED);
    } catch (RuntimeException | Error e) {
      callbackFailed(e);
    }
  }
}
