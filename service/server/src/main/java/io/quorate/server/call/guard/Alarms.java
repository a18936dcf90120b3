package io.quorate.server.call.guard;

import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.metrics.MetricsText.Kind;
import io.quorate.server.call.CallScope;
import io.quorate.server.cluster.AlarmCommand;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.AlarmList.Alarm;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.keyspace.status.GroupHealthSummary;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The alarms that this server reports:
///
/// - Those in the log. They concern all members, and refuse writes to the default keyspace
///   ([AlarmGuard]) until they are deactivated.
/// - Present problems, which end by themselves. A full quota is an alarm of its keyspace alone; a
///   full disk or memory is one of each keyspace on this server.
public final class Alarms implements MetricSource {
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final HostedKeyspaces keyspaces;
  private final Supplier<List<String>> shortages;

  private final Supplier<GroupHealthSummary> groups;

  /// @param shortages why this server's disk refuses writes, with a remedy; empty if it does not
  public Alarms(
      ClusterState state,
      Group<ClusterState, ClusterAnswer> cluster,
      HostedKeyspaces keyspaces,
      Supplier<List<String>> shortages,
      Supplier<GroupHealthSummary> groups) {
    this.state = state;
    this.cluster = cluster;
    this.keyspaces = keyspaces;
    this.shortages = shortages;
    this.groups = groups;
  }

  /// The names of the active alarms, as in etcd's API.
  public Set<String> names() {
    return active().stream().map(alarm -> alarm.type().name()).collect(Collectors.toSet());
  }

  /// The active alarms of a keyspace.
  public SortedSet<Alarm> of(Keyspace keyspace) {
    if (keyspace.entry().isDefault()) {
      return active();
    }
    SortedSet<Alarm> active = new TreeSet<>();
    if (lacksSpace(keyspace)) {
      active.add(new Alarm(self(), AlarmList.Type.NOSPACE));
    }
    keyspace.status().divergence().stream()
        .flatMap(seen -> seen.nodes().stream())
        .forEach(node -> active.add(new Alarm(node.value(), AlarmList.Type.CORRUPT)));
    return active;
  }

  private boolean lacksSpace(Keyspace keyspace) {
    return keyspace.size().isNearLimit() || !shortages.get().isEmpty();
  }

  /// The alarms of the default keyspace, which operators monitor. Wrong data in any group are a
  /// fault of a member, so they are included.
  private SortedSet<Alarm> active() {
    SortedSet<Alarm> active = new TreeSet<>(inLog().alarms());
    if (keyspaces.findDefault().filter(this::lacksSpace).isPresent()) {
      active.add(new Alarm(self(), AlarmList.Type.NOSPACE));
    }
    groups.get().problems().stream()
        .flatMap(problem -> problem.diverged().stream())
        .forEach(node -> active.add(new Alarm(node.value(), AlarmList.Type.CORRUPT)));
    return active;
  }

  /// Whether this member's users and keyspaces differ from those of the others.
  public boolean hasCorruptClusterState() {
    ReplicaStatus status = cluster.status();
    return status
        .divergence()
        .filter(seen -> seen.nodes().contains(status.engine().self()))
        .isPresent();
  }

  private long self() {
    return cluster.status().engine().self().value();
  }

  /// Shortages of space and damaged files, each with a remedy, for the status of a keyspace. Unless
  /// the call is confined, the status of the default keyspace has those of all.
  public List<String> problems(Keyspace keyspace, CallScope scope) {
    Collection<Keyspace> shown =
        keyspace.entry().isDefault() && !scope.isConfined() ? keyspaces.all() : List.of(keyspace);
    List<String> reasons = new ArrayList<>(keyspaces.shortages(shown));
    reasons.addAll(shortages.get());
    if (scope.binding().isPresent() && !reasons.isEmpty()) {
      reasons.clear(); // they have figures of the whole member
      reasons.add(
          keyspace
              .size()
              .quotaShortage()
              .orElse("this member lacks memory or disk space; ask its operator"));
    }
    if (keyspace.entry().isDefault()
        && !lacksSpace(keyspace)
        && inLog().has(AlarmList.Type.NOSPACE)) {
      reasons.add("keyspace default refuses puts until 'etcdctl alarm disarm'");
    }
    return Stream.concat(
            reasons.stream().map(reason -> "quorate: no space: " + reason),
            keyspaces.damages(shown).stream().map(damage -> "quorate: damaged: " + damage))
        .toList();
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
    keyspaces.userSupport().await(reply);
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
