package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorate.protocol.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.apiguardian.api.API;

/// The metrics of an embedded node for Micrometer: `new NodeMetrics(node).bindTo(registry)`.
///
/// Micrometer is an optional dependency, and only this class needs it. Every meter has the tag
/// `node`, and those of a group also have `group`. Groups that are hosted or dropped later gain or
/// lose their meters. Reading a meter does not involve the node's thread.
@API(status = STABLE)
public final class NodeMetrics implements MeterBinder {
  private final LiveNode node;
  private final Tags tags;

  public NodeMetrics(LiveNode node) {
    this.node = node;
    this.tags = Tags.of("node", Long.toUnsignedString(node.driver.node.self.value()));
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    node.driver.groups.listen(new GroupMeters(registry));
    NodeHandle handle = node.handle();
    FunctionTimer.builder(
            "quorate.log.syncs",
            handle,
            each -> each.logWrites().batches(),
            each -> each.logWrites().nanoTime(),
            TimeUnit.NANOSECONDS)
        .description("Batches that were written to the log and synced")
        .tags(tags)
        .register(registry);
    count(registry, "log.written", "bytes", "Written to the log", h -> h.logWrites().bytes());
    count(registry, "peer.sent", "bytes", "Sent to peers", h -> h.traffic().bytesSent());
    count(
        registry,
        "peer.received",
        "bytes",
        "Received from peers",
        h -> h.traffic().bytesReceived());
    count(
        registry,
        "peer.dropped",
        "frames",
        "Not sent, for lack of a connection or of room in its queue",
        h -> h.traffic().framesDropped());
  }

  private void count(
      MeterRegistry registry,
      String name,
      String unit,
      String description,
      ToDoubleFunction<NodeHandle> count) {
    FunctionCounter.builder("quorate." + name, node.handle(), count)
        .baseUnit(unit)
        .description(description)
        .tags(tags)
        .register(registry);
  }

  private final class GroupMeters implements HostedGroups.Listener {
    private final MeterRegistry registry;
    private final Map<Long, List<Meter>> meters = new HashMap<>();

    GroupMeters(MeterRegistry registry) {
      this.registry = registry;
    }

    @Override
    public void hosted(Group<?, ?> group) {
      meters.put(
          group.number(),
          List.of(
              gauge(
                  group,
                  "leader",
                  "The number of the leader, or 0 if none is known",
                  status -> status.engine().leader().map(NodeId::value).orElse(0L)),
              gauge(
                  group,
                  "commit.index",
                  "The last entry that is known to be committed",
                  status -> status.engine().commitIndex()),
              gauge(
                  group,
                  "applied.index",
                  "The last entry that the state machine has applied",
                  ReplicaStatus::appliedIndex),
              FunctionCounter.builder(
                      "quorate.group.leader.changes", group, each -> each.status().leadersSeen())
                  .description("How often this node has learnt of a new leader")
                  .tags(tagsOf(group))
                  .register(registry)));
    }

    @Override
    public void dropped(long group) {
      meters.getOrDefault(group, List.of()).forEach(registry::remove);
      meters.remove(group);
    }

    private Meter gauge(
        Group<?, ?> group, String name, String description, ToDoubleFunction<ReplicaStatus> value) {
      return Gauge.builder(
              "quorate.group." + name, group, each -> value.applyAsDouble(each.status()))
          .description(description)
          .tags(tagsOf(group))
          .register(registry);
    }

    private Tags tagsOf(Group<?, ?> group) {
      return tags.and("group", Long.toString(group.number()));
    }
  }
}
