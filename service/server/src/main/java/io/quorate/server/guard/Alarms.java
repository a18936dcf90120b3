package io.quorate.server.guard;

import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.AlarmCommand;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.AlarmList.Alarm;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.FeatureSupport;
import io.quorate.server.cluster.Member;
import io.quorate.server.keyspace.status.GroupHealthSummary;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.metrics.MetricsText;
import io.quorate.server.metrics.MetricsText.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The alarms that this server reports:
///
/// - Those in the log. They concern all members, and refuse writes to the default keyspace
///   ([AlarmGuard]) until they are deactivated.
/// - Present problems of this server's disk, and of all keyspaces. These end by themselves.
public final class Alarms implements MetricSource {
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final FeatureSupport support;
  private final Supplier<List<String>> shortages;
  private final Supplier<List<String>> damages;
  private final Supplier<GroupHealthSummary> groups;

  /// @param support whether all members know alarms in the log
  /// @param shortages why this server refuses writes for lack of space, each with a remedy; empty
  ///   if it does not
  /// @param damages the keyspaces with damaged files, each with a remedy
  public Alarms(
      ClusterState state,
      Group<ClusterState, ClusterAnswer> cluster,
      FeatureSupport support,
      Supplier<List<String>> shortages,
      Supplier<List<String>> damages,
      Supplier<GroupHealthSummary> groups) {
    this.state = state;
    this.cluster = cluster;
    this.support = support;
    this.shortages = shortages;
    this.damages = damages;
    this.groups = groups;
  }

  /// The names of the active alarms, as in etcd's API.
  public Set<String> names() {
    return active().stream().map(alarm -> alarm.type().name()).collect(Collectors.toSet());
  }

  public SortedSet<Alarm> active() {
    SortedSet<Alarm> active = new TreeSet<>(inLog().alarms());
    if (!shortages.get().isEmpty()) {
      active.add(new Alarm(self(), AlarmList.Type.NOSPACE));
    }
    groups.get().problems().stream()
        .flatMap(problem -> problem.diverged().stream())
        .forEach(node -> active.add(new Alarm(node.value(), AlarmList.Type.CORRUPT)));
    return active;
  }

  private long self() {
    return cluster.status().engine().self().value();
  }

  /// The reasons for the alarm `NOSPACE`, for operators.
  public List<String> shortages() {
    List<String> all = new ArrayList<>(shortages.get());
    if (all.isEmpty() && inLog().has(AlarmList.Type.NOSPACE)) {
      all.add("keyspace default refuses puts until 'etcdctl alarm disarm'");
    }
    return all;
  }

  /// What is damaged on this server's disk, for operators.
  public List<String> damages() {
    return damages.get();
  }

  // ---- alarms in the log

  /// The alarms in the log, as applied by this server.
  AlarmList inLog() {
    return state.alarms();
  }

  /// Whether this member has wrong data according to these alarms. One without a member concerns
  /// all.
  boolean isCorrupt(AlarmList known) {
    return known.alarms().contains(new Alarm(self(), AlarmList.Type.CORRUPT))
        || known.alarms().contains(new Alarm(0, AlarmList.Type.CORRUPT));
  }

  /// Reads the alarms in the log, with all changes that are committed.
  void refresh(Consumer<Outcome<AlarmList>> reply) {
    cluster.query(Consistency.LINEARIZABLE, ClusterState::alarms, reply);
  }

  public boolean isMember(long id) {
    return state.members().stream().mapToLong(Member::id).anyMatch(each -> each == id);
  }

  /// Whether alarms can be in the log. If a member of an earlier release runs, they cannot.
  public void awaitSupport(Consumer<Boolean> reply) {
    support.await(reply);
  }

  /// Activates or deactivates an alarm in the log.
  public void change(Alarm alarm, boolean active, Consumer<Outcome<ClusterAnswer>> reply) {
    cluster.submit(new AlarmCommand(alarm, active).encode(), reply);
  }

  @Override
  public void writeTo(MetricsText text) {
    SortedSet<Alarm> active = active();
    SortedSet<Alarm> known = new TreeSet<>(active);
    state
        .members()
        .forEach(member -> {
          for (AlarmList.Type type : AlarmList.Type.values()) {
            known.add(new Alarm(member.id(), type));
          }
        });
    text.family("etcd_debugging_server_alarms", Kind.GAUGE, "1 if the alarm is active, else 0.");
    known.forEach(alarm ->
        text.sample(
            active.contains(alarm) ? 1 : 0,
            "server_id",
            Long.toHexString(alarm.member()),
            "alarm_type",
            alarm.type().name()));
  }
}
