package io.quorate.zookeeper.status;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.metrics.MetricsText.Kind;
import io.quorate.zookeeper.session.OpenConnections;
import io.quorate.zookeeper.session.PortCounters;
import io.quorate.zookeeper.session.TreeClients;
import io.quorate.zookeeper.session.TreeFigures;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What ZooKeeper reports about a server, with its names. From any thread.
public final class PortFigures implements MetricSource {
  private static final String PREFIX = "zk_";
  private static final String SYNCED = "synced_followers";

  private final PortCounters counters;
  private final OpenConnections connections;
  private volatile TreeFigures tree = TreeFigures.NONE;

  /// @param kind whether the figure only grows
  record Figure(String name, Kind kind, Number value, String help) {}

  public PortFigures(PortCounters counters, OpenConnections connections) {
    this.counters = counters;
    this.connections = connections;
  }

  public TreeFigures tree() {
    return tree;
  }

  /// Reads the figures again. To be called regularly, on the node's thread.
  public void update(Optional<TreeClients> clients) {
    clients.ifPresentOrElse(
        each -> each.inspect((found, _) -> found, found -> tree = found.orElse(TreeFigures.NONE)),
        () -> tree = TreeFigures.NONE);
  }

  private List<Figure> all(TreeFigures now) {
    List<Figure> all = new ArrayList<>();
    all.add(gauge("avg_latency", counters.averageMillis(), "Average time of a request in ms."));
    all.add(gauge("min_latency", counters.millisMin(), "Shortest time of a request in ms."));
    all.add(gauge("max_latency", counters.millisMax(), "Longest time of a request in ms."));
    all.add(
        new Figure(
            "packets_received",
            Kind.COUNTER,
            counters.receivedCount(),
            "Requests of ZooKeeper's clients."));
    all.add(
        new Figure(
            "packets_sent",
            Kind.COUNTER,
            counters.answeredCount(),
            "Answers to ZooKeeper's clients."));
    all.add(gauge("outstanding_requests", counters.outstanding(), "Requests without an answer."));
    all.add(
        gauge("num_alive_connections", connections.count(), "Connections of ZooKeeper's clients."));
    all.add(gauge("znode_count", now.nodes(), "Znodes in the tree."));
    all.add(gauge("watch_count", now.watches(), "Watches of this server's clients."));
    all.add(gauge("approximate_data_size", now.bytes(), "Bytes that the tree takes."));
    all.add(gauge("ephemerals_count", now.ephemerals(), "Ephemeral znodes."));
    all.add(
        gauge(
            "global_sessions", now.sessions(), "Sessions of ZooKeeper's clients at all members."));
    all.add(gauge("quorum_size", now.voters(), "Members that vote."));
    all.add(
        gauge(SYNCED, now.syncedFollowers(), "Voters that are up to date, if this member leads."));
    return all;
  }

  private static Figure gauge(String name, Number value, String help) {
    return new Figure(name, Kind.GAUGE, value, help);
  }

  @Override
  public void writeTo(MetricsText text) {
    all(tree)
        .forEach(each -> text.family(PREFIX + each.name, each.kind, each.help).sample(each.value));
  }

  /// The answer to `mntr`.
  String monitoringPage(TreeFigures now) {
    StringBuilder page = new StringBuilder();
    monitored(now)
        .forEach((name, value) ->
            page.append(PREFIX).append(name).append('\t').append(value).append('\n'));
    return page.toString();
  }

  /// What monitoring programs read, by its name.
  public Map<String, Object> monitored(TreeFigures now) {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("version", StatusPages.VERSION + "-quorate");
    all.put("server_state", now.mode().serverState());
    if (now.mode() != TreeFigures.Mode.STANDALONE) {
      all.put("peer_state", now.mode().peerState());
    }
    all(now).forEach(each -> all.put(each.name, each.value));
    if (now.mode() == TreeFigures.Mode.LEADER) {
      all.put("learners", now.syncedFollowers());
    } else {
      all.remove(SYNCED); // programs find the leader by it
    }
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      all.put("open_file_descriptor_count", system.getOpenFileDescriptorCount());
      all.put("max_file_descriptor_count", system.getMaxFileDescriptorCount());
    }
    all.put("uptime", ManagementFactory.getRuntimeMXBean().getUptime());
    return all;
  }

  public Map<String, Object> watches() {
    TreeFigures now = tree;
    return Map.of(
        "num_connections", now.watching(),
        "num_paths", now.watchedPaths(),
        "num_total_watches", now.watches());
  }
}
