package io.quorate.zookeeper;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.metrics.MetricsText;
import io.quorate.server.metrics.MetricsText.Kind;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What ZooKeeper reports about a server, with its names. From any thread.
final class PortFigures implements MetricSource {
  private static final String PREFIX = "zk_";

  private final PortCounters counters;
  private volatile Tree tree = Tree.NONE;

  /// Figures that only the node's thread can read.
  ///
  /// @param mode `leader`, `follower`, `observer` or `standalone`
  /// @param watching the number of connections with watches
  record Tree(
      String mode,
      long zxid,
      long nodes,
      long bytes,
      int connections,
      int watching,
      int watchedPaths,
      long watches) {
    static final Tree NONE = new Tree("looking", 0, 0, 0, 0, 0, 0, 0);
  }

  /// @param kind whether the figure only grows
  record Figure(String name, Kind kind, Number value, String help) {}

  PortFigures(PortCounters counters) {
    this.counters = counters;
  }

  Tree tree() {
    return tree;
  }

  /// Reads the figures again. To be called regularly, on the node's thread.
  void update(Optional<TreeClients> clients) {
    clients.ifPresentOrElse(each -> each.figures(found -> tree = found), () -> tree = Tree.NONE);
  }

  List<Figure> all() {
    Tree now = tree;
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
    all.add(gauge("num_alive_connections", now.connections, "Connections of ZooKeeper's clients."));
    all.add(gauge("znode_count", now.nodes, "Nodes in the tree."));
    all.add(gauge("watch_count", now.watches, "Watches of this server's clients."));
    all.add(gauge("approximate_data_size", now.bytes, "Bytes that the tree takes."));
    return all;
  }

  private static Figure gauge(String name, Number value, String help) {
    return new Figure(name, Kind.GAUGE, value, help);
  }

  @Override
  public void writeTo(MetricsText text) {
    all().forEach(each -> text.family(PREFIX + each.name, each.kind, each.help).sample(each.value));
  }

  /// The answer to `mntr`.
  String monitoringPage() {
    StringBuilder page = new StringBuilder();
    monitored()
        .forEach((name, value) ->
            page.append(PREFIX).append(name).append('\t').append(value).append('\n'));
    return page.toString();
  }

  /// What monitoring programs read, by its name.
  Map<String, Object> monitored() {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("version", StatusPages.VERSION + "-quorate");
    all.put("server_state", tree.mode);
    all().forEach(each -> all.put(each.name, each.value));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      all.put("open_file_descriptor_count", system.getOpenFileDescriptorCount());
      all.put("max_file_descriptor_count", system.getMaxFileDescriptorCount());
    }
    all.put("uptime", ManagementFactory.getRuntimeMXBean().getUptime());
    return all;
  }

  Map<String, Object> watches() {
    Tree now = tree;
    return Map.of(
        "num_connections", now.watching,
        "num_paths", now.watchedPaths,
        "num_total_watches", now.watches);
  }
}
