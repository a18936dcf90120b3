package io.quorate.server.members.progress;

import io.quorate.bytes.DurationText;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.peer.Fitness;
import io.quorate.runtime.port.DiskMonitor;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.ServerContext;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceSet;
import io.quorate.server.keyspace.KeyspaceVisits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Knows the [Fitness] of all members. Ten times in a period it measures this one, makes the
/// [PeerComparison] with the others, and hands its leaderships over if it is impaired. A period is
/// an election timeout, but at least a second.
///
/// A replica that is late with applying entries is impaired by itself. Its member keeps the other
/// work, because the cause may be a single tenant.
///
/// Members report from cluster version 0.7 on. Thread-safe, where methods do not say otherwise.
public final class ProgressMonitor implements Fitness.OfReplicas, MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressMonitor.class);
  private static final ClusterVersion FIRST_WITH_REPORTS = new ClusterVersion(0, 7);
  private static final Duration PERIOD_MIN = Duration.ofSeconds(1);
  private static final Duration CLOCK_OFFSET_MAX = Duration.ofSeconds(10);
  private static final List<Symptom> OF_DISK =
      List.of(Symptom.SYNCS, Symptom.READS, Symptom.WRITES);

  /// A leader hands over when it is so many periods behind. A follower reports half a period, so
  /// one that executes the same long command has done so by then.
  private static final int LAG_PERIODS = 2;

  /// Followers learn at most so many periods later than their leader that it has resigned.
  private static final int NOTICE_PERIODS = 2;

  private final ServerContext server;
  private final Duration period;
  private final DiskMonitor disk;
  private final DiskDelays delays;
  private final Probation probation;
  private final ReportExchange exchange;
  private final KeyspaceSet applying =
      new KeyspaceSet(each -> each.status().appliedIndex() < each.status().engine().commitIndex());

  /// The last description of each symptom, which may be gone for a moment.
  private final Map<Symptom, String> sentences = new EnumMap<>(Symptom.class);

  /// When each group was last among the [#stuckGroups], if that was lately.
  private final Map<Long, Long> lastStuckAt = new HashMap<>();

  private long lastSample = -1;
  private long nextProbeAt;
  private long followersKnowAt;

  /// Until then the member is starting, and its readiness keeps clients away.
  private boolean hadClusterState;

  private volatile ProgressReport own = ProgressReport.NONE;
  private volatile Set<Long> stuckGroups = Set.of();
  private volatile List<Trouble> troubles = List.of();

  public ProgressMonitor(ServerContext server, KeyspaceVisits visits) {
    this.server = server;
    this.period = Collections.max(List.of(server.electionTimeout(), PERIOD_MIN));
    this.disk = server.node().diskMonitor();
    this.delays = new DiskDelays(period);
    this.probation = new Probation(period);
    this.exchange = new ReportExchange(server.calls(), server.scheduler(), period);
    visits.add(applying);
    server.node().useFitness(this);
  }

  /// To be called on the node's thread at least every 100 ms, after the visits of the keyspaces.
  public void reconcile(ClusterVersion version) {
    long now = server.node().now();
    long sample = now / (period.toNanos() / DiskDelays.SAMPLES_PER_PERIOD);
    if (sample == lastSample) {
      return;
    }
    lastSample = sample;
    delays.add(disk.sample());
    exchange.update(
        version.isBefore(FIRST_WITH_REPORTS) ? List.of() : server.state().memberIds(), now);
    PeerComparison comparison = new PeerComparison(server.self(), measure(now), exchange.vitals());
    judge(comparison, now);
    exchange.sendIfDue(own, now);
    probe(comparison.peers().values(), now);
    stuckGroups = groupsBehind(period.multipliedBy(LAG_PERIODS), now);
    if (hasImpairedReplica()) {
      server.node().evacuate();
    }
  }

  private Vitals measure(long now) {
    Map<Symptom, Duration> measured = new EnumMap<>(Symptom.class);
    Set<Symptom> symptoms = EnumSet.noneOf(Symptom.class);
    OF_DISK.forEach(symptom -> measured.put(symptom, delays.delay(symptom)));
    OF_DISK.stream().filter(delays::has).forEach(symptoms::add);

    Duration stateAge = server.cluster().status().behind(now);
    measured.put(Symptom.CLUSTER_STATE, stateAge);
    hadClusterState |= stateAge.isZero();
    if (hadClusterState && stateAge.compareTo(period) > 0) {
      symptoms.add(Symptom.CLUSTER_STATE);
    }

    Duration clockOffset = exchange.clockOffset();
    measured.put(Symptom.CLOCK, clockOffset);
    if (clockOffset.compareTo(CLOCK_OFFSET_MAX) > 0) {
      symptoms.add(Symptom.CLOCK);
    }

    Set<NodeId> brokenLinks = exchange.brokenLinks();
    // A learner's link counts only against the learner.
    server.state().members().stream()
        .filter(Member::learner)
        .forEach(each -> brokenLinks.remove(new NodeId(each.id())));
    if (!brokenLinks.isEmpty()) {
      symptoms.add(Symptom.LINKS);
    }
    return new Vitals(
        measured, symptoms, exchange.steadyPeers(now), brokenLinks, laggingGroups(now));
  }

  /// A replica that was stuck stays among these for a while. Otherwise the first one to end a long
  /// command would get the leadership from one that ends it a moment later.
  private Set<Long> laggingGroups(long now) {
    stuckGroups.forEach(group -> lastStuckAt.put(group, now));
    lastStuckAt.values().removeIf(at -> now - at > period.toNanos() * LAG_PERIODS);
    Set<Long> groups = groupsBehind(Duration.ofNanos(period.toNanos() / 2), now);
    groups.addAll(lastStuckAt.keySet());
    return groups;
  }

  private Set<Long> groupsBehind(Duration time, long now) {
    Set<Long> groups = new TreeSet<>();
    for (Keyspace keyspace : applying.members()) {
      if (keyspace.status().lags(now, time)) {
        groups.add(keyspace.entry().group());
      }
    }
    return groups;
  }

  private void judge(PeerComparison comparison, long now) {
    Vitals vitals = comparison.own();
    Set<Symptom> stalls = EnumSet.noneOf(Symptom.class);
    vitals.symptoms().stream()
        .filter(symptom -> OF_DISK.contains(symptom) && delays.stalls(symptom))
        .forEach(stalls::add);
    probation.update(outliers(comparison, now), stalls, comparison.isToBlameForLink(), now);
    troubles = describe(vitals, stalls);
    if (probation.fitness() != own.fitness()) {
      log(probation.fitness());
    }
    own = new ProgressReport(probation.fitness(), probation.faultyFor(), vitals);
  }

  /// The followers of a leader that has lost its majority seem current until they notice that.
  private Set<Symptom> outliers(PeerComparison comparison, long now) {
    Set<Symptom> outliers = comparison.outliers();
    if (server.cluster().status().engine().leads()) {
      followersKnowAt = now + NOTICE_PERIODS * period.toNanos();
    } else if (now < followersKnowAt) {
      outliers.remove(Symptom.CLUSTER_STATE);
    }
    return outliers;
  }

  /// A stall or a wrong clock is a trouble even if no other member is better.
  private List<Trouble> describe(Vitals vitals, Set<Symptom> stalls) {
    for (Symptom symptom : vitals.symptoms()) {
      sentences.put(
          symptom,
          Trouble.describe(
              symptom,
              vitals,
              stalls.contains(symptom),
              server.self(),
              id -> server.names().node(id).orElse(id.toString())));
    }
    List<Trouble> found = new ArrayList<>();
    sentences.forEach((symptom, sentence) -> {
      boolean impairs = probation.causes().contains(symptom);
      if (impairs
          || stalls.contains(symptom)
          || (symptom == Symptom.CLOCK && vitals.symptoms().contains(symptom))) {
        found.add(new Trouble(symptom, stalls.contains(symptom), impairs, sentence));
      }
    });
    if (found.stream().anyMatch(each -> each.impairs() && OF_DISK.contains(each.symptom()))) {
      found.removeIf(each -> each.symptom() == Symptom.CLUSTER_STATE); // follows from the disk
    }
    return found;
  }

  private void log(Fitness next) {
    switch (next) {
      case FIT -> LOG.info("this member has recovered, and takes leaderships and replicas again");
      case RECOVERING ->
          LOG.info(
              "this member serves calls again, and takes leaderships and replicas in {}",
              DurationText.of(probation.length()));
      case IMPAIRED ->
          LOG.warn("this member is impaired, and leaves its work to the others: {}", causes());
      case STALLED ->
          LOG.warn(
              "this member is impaired and unready, and leaves its work to the others: {}",
              causes());
    }
  }

  private String causes() {
    return troubles.stream()
        .filter(Trouble::impairs)
        .map(each -> each.sentence() + "; " + each.nextStep())
        .collect(Collectors.joining("; "));
  }

  /// An idle disk would seem fast: that of a peer in a comparison, and an impaired one that has
  /// lost its work.
  private void probe(Collection<Vitals> peers, long now) {
    if (peers.isEmpty()) {
      return;
    }
    Set<Symptom> asked = EnumSet.noneOf(Symptom.class);
    if (now >= nextProbeAt) {
      asked.addAll(probation.causes());
      peers.forEach(peer -> asked.addAll(peer.symptoms()));
      nextProbeAt = asked.isEmpty() ? now : now + period.toNanos() / 2;
    }
    if (asked.contains(Symptom.SYNCS) || delays.needsProbe(Symptom.SYNCS)) {
      disk.probeSync();
    }
    if (asked.contains(Symptom.READS) || delays.needsProbe(Symptom.READS)) {
      disk.probeRead();
    }
  }

  // ---- results

  private ProgressReport reportOf(NodeId member) {
    return member.equals(server.self()) ? own : exchange.reportOf(member);
  }

  /// A member that does not report counts as fit. Its silence is known elsewhere.
  public Fitness of(NodeId member) {
    return reportOf(member).fitness();
  }

  @Override
  public Fitness of(long group, NodeId member) {
    ProgressReport report = reportOf(member);
    Set<Long> late = member.equals(server.self()) ? stuckGroups : report.vitals().laggingGroups();
    return !report.fitness().isImpaired() && late.contains(group)
        ? Fitness.IMPAIRED
        : report.fitness();
  }

  @Override
  public boolean isLeaving(NodeId member) {
    return server.calls().isStopping(member) || server.state().isDraining(member.value());
  }

  public boolean hasImpairedReplica() {
    return own.fitness().isImpaired() || !stuckGroups.isEmpty();
  }

  /// Whether this member's replica serves calls as long as it has a leader. A broken link or a
  /// wrong clock does not keep it from that.
  public boolean canServe(long group) {
    return !stuckGroups.contains(group)
        && !own.vitals().symptoms().contains(Symptom.CLUSTER_STATE)
        && troubles.stream().noneMatch(each -> OF_DISK.contains(each.symptom()));
  }

  public Set<NodeId> brokenLinksOf(NodeId member) {
    return reportOf(member).vitals().brokenLinks();
  }

  /// Whether a member has been impaired for this time, by a fault that counts as its own.
  public boolean isFaultyFor(NodeId member, Duration time) {
    return reportOf(member).faultyFor().compareTo(time) > 0;
  }

  public List<Trouble> troubles() {
    return troubles;
  }

  /// Whether reads of this member do not end, whatever the other members measure.
  public boolean hasStalledReads() {
    return own.vitals().delay(Symptom.READS).compareTo(period) >= 0;
  }

  /// Why clients should use another member; empty unless this one is stalled.
  public Optional<String> unreadiness() {
    return own.fitness() == Fitness.STALLED
        ? Optional.of("this member is impaired: " + causes())
        : Optional.empty();
  }

  public Duration period() {
    return period;
  }

  @Override
  public void writeTo(MetricsText text) {
    ProgressReport report = own;
    text.family(
        "quorate_member_fitness",
        MetricsText.Kind.GAUGE,
        "1 for the present fitness of this member, compared with the others.");
    for (Fitness each : Fitness.values()) {
      text.sample(
          each == report.fitness() ? 1 : 0, "fitness", each.name().toLowerCase(Locale.ROOT));
    }
    text.family(
        "quorate_member_delay_seconds",
        MetricsText.Kind.GAUGE,
        "The delays of this member's disk, cluster state and clock, which decide on its fitness.");
    for (Symptom each : EnumSet.complementOf(EnumSet.of(Symptom.LINKS))) {
      text.sample(
          report.vitals().delay(each).toMillis() / 1e3, "of", each.name().toLowerCase(Locale.ROOT));
    }
    text.gauge(
        "quorate_member_broken_links",
        report.vitals().brokenLinks().size(),
        "Peers that answer another member, but not this one.");
  }
}
