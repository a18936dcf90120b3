package io.quorate.server.call.forward;

import io.quorate.runtime.peer.Fitness;
import io.quorate.server.base.rpc.DiskTasks;
import io.quorate.server.call.OpenStreams;
import io.quorate.server.members.progress.ProgressMonitor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/// Ends the calls that this member has begun and cannot finish, so that they continue elsewhere.
///
/// | calls | end when |
/// | --- | --- |
/// | forwarded and unary | there is a fitter replica, and this one is stalled, behind, or cannot check rights |
/// | streams, and those that wait for a lock | there is a fitter replica, and this one is stalled or far behind |
/// | those that read files | reads have stalled for the request timeout |
///
/// Owned by the node's thread.
public final class StuckCalls {
  /// A stream that has left does not return, so the leader gets time to move away from a broken
  /// link.
  private static final int STREAM_PERIODS = 8;

  private record Mark(long time, long tasks) {}

  private final ForwardingParts parts;
  private final ProgressMonitor progress;
  private final Forwarder forwarder;
  private final ForwardedService forwarded;
  private final OpenStreams streams;
  private final DiskTasks diskTasks;

  /// The tasks at each check since reads have begun to stall.
  private final Queue<Mark> marks = new ArrayDeque<>();

  private long nextCheckAt;

  public StuckCalls(
      ForwardingParts parts,
      ProgressMonitor progress,
      Forwarder forwarder,
      ForwardedService forwarded,
      OpenStreams streams,
      DiskTasks diskTasks) {
    this.parts = parts;
    this.progress = progress;
    this.forwarder = forwarder;
    this.forwarded = forwarded;
    this.streams = streams;
    this.diskTasks = diskTasks;
  }

  /// To be called regularly.
  public void maintain() {
    forwarder.findSlowReplicas(progress.period());
    long now = parts.nodeClock().getAsLong();
    boolean isImpaired = progress.hasImpairedReplica();
    if (!progress.hasStalledReads()) {
      marks.clear();
    }
    if (now < nextCheckAt || !(isImpaired || progress.hasStalledReads())) {
      return;
    }
    Duration period = progress.period();
    nextCheckAt = now + period.toNanos() / 4;
    if (isImpaired) {
      forwarded.returnCalls(name ->
          parts.routes().hasFitterReplica(name)
              && (isStuck(name, period, now) || !parts.canCheckRights().getAsBoolean()));
      streams.abort(name ->
          isStuck(name, period.multipliedBy(STREAM_PERIODS), now)
              && parts.routes().hasFitterReplica(name));
    }
    marks.add(new Mark(now, diskTasks.mark()));
    while (now - marks.element().time >= parts.requestTimeout().toNanos()) {
      diskTasks.abortUpTo(marks.remove().tasks);
    }
  }

  private boolean isStuck(String name, Duration behindMax, long now) {
    return progress.of(parts.calls().self()) == Fitness.STALLED
        || parts
            .routes()
            .served(name)
            .filter(replica -> replica.status().behind(now).compareTo(behindMax) > 0)
            .isPresent();
  }
}
