package io.quorate.server.placement;

import io.quorate.protocol.Engine;
import io.quorate.runtime.HeldChange;
import io.quorate.server.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Describes this server's replicas for a [MemberPoll]. Used on the node's thread.
public final class ReplicaReporter {
  /// Rates are averaged over about this time, so that a burst of requests moves nothing.
  private static final double AVERAGING_SECONDS = 300;

  private record Rate(long operations, long sampledAtNanos, double perSecond) {
    Rate after(long total, long nowNanos) {
      double seconds = (nowNanos - sampledAtNanos) / 1e9;
      double recent = perSecond * AVERAGING_SECONDS + (double) Math.max(0, total - operations);
      return new Rate(total, nowNanos, recent / (AVERAGING_SECONDS + seconds));
    }
  }

  private final Supplier<List<Keyspace>> hosted;
  private final BooleanSupplier acceptsReplicas;
  private Map<Long, Rate> rates = Map.of();

  public ReplicaReporter(Supplier<List<Keyspace>> hosted, BooleanSupplier acceptsReplicas) {
    this.hosted = hosted;
    this.acceptsReplicas = acceptsReplicas;
  }

  MemberReport report(long nowNanos) {
    Map<Long, Rate> earlier = rates;
    rates = new HashMap<>();
    List<MemberReport.Replica> replicas = new ArrayList<>();
    List<Long> held = new ArrayList<>();
    for (Keyspace keyspace : hosted.get()) {
      long group = keyspace.entry().group();
      long operations = keyspace.counts().operations();
      Rate rate =
          earlier
              .getOrDefault(group, new Rate(operations, nowNanos, 0))
              .after(operations, nowNanos);
      Engine.Status status = keyspace.status().engine();
      if (status.configuration().isVoter(status.self())) { // a learner replays old operations
        rates.put(group, rate);
      }
      if (keyspace.keys().group().heldChange().filter(HeldChange::isDamaged).isPresent()
          || (status.leads() && !AwaitedLeavers.of(keyspace).isEmpty())) {
        held.add(group);
      }
      replicas.add(
          new MemberReport.Replica(
              group,
              status.epoch(),
              status.leads(),
              status.configurationIndex(),
              status.configuration().voters(),
              keyspace.size().bytesInUse(),
              Math.round(rate.perSecond),
              keyspace.keys().group().fetchedBytes()));
    }
    return new MemberReport(acceptsReplicas.getAsBoolean(), replicas, held);
  }
}
