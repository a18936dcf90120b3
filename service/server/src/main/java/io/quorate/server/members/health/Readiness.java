package io.quorate.server.members.health;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.keyspace.status.GroupHealth;
import io.quorate.server.members.facts.HealthChecks;
import io.quorate.server.members.facts.MemberHealth.RepairWait;
import io.quorate.store.FileHealth;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds a server back after its start until it does its part in each group, so that a rolling
/// restart does not stop the next member too early. It also waits for [repairs][AwaitedRepairs].
/// Once it has done so, no keyspace holds it back.
///
/// A keyspace in which the server cannot catch up is not waited for: otherwise one tenant would
/// take each restarted member away from all others. Thread-safe.
public final class Readiness {
  private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(1);

  /// How long a keyspace may be without a leader while the cluster state has one. The elections of
  /// a thousand groups take some seconds.
  private static final long LEADERLESS_NANOS_MAX = Duration.ofSeconds(15).toNanos();

  private final HostedKeyspaces keyspaces;
  private final ClusterState state;
  private final Group<?, ?> cluster;
  private final LongSupplier now;
  private volatile boolean hasTakenPart;

  /// When the cluster state was first seen with a leader; null while it has none.
  private volatile @Nullable Long ledSince;

  private final AwaitedRepairs repairs;
  private final FirstReads firstReads;

  public Readiness(
      HostedKeyspaces keyspaces, ClusterState state, Group<?, ?> cluster, LongSupplier now) {
    this.keyspaces = keyspaces;
    this.state = state;
    this.cluster = cluster;
    this.now = now;
    boolean isNew = cluster.status().engine().lastIndex() == 0;
    this.repairs = new AwaitedRepairs(state, this::votersOf, isNew);
    this.firstReads = new FirstReads(keyspaces, cluster, isNew);
  }

  /// To be called regularly on the node's thread.
  public void reconcile() {
    if (!hasTakenPart) {
      firstReads.reconcile();
    }
  }

  /// The groups in which this server does not vote yet, with advice for the operator. Empty if it
  /// votes in all of them, or is a learner.
  public Optional<String> missingVotes() {
    return isLearner()
        ? Optional.empty()
        : awaited(this::lacksVote)
            .map(groups ->
                "this member does not vote yet in %s: stop no other member before it does"
                    .formatted(groups));
  }

  /// The groups of which this server has not received everything since it started, with advice for
  /// the operator. A draining member gives up its data, so load balancers should drop it.
  public Optional<String> missingData() {
    if (state.isDraining(cluster.status().engine().self().value())) {
      return Optional.of("this member is draining, and stops when its replicas have moved");
    }
    if (hasTakenPart) {
      return Optional.empty();
    }
    Optional<String> missing =
        awaited(this::lacksData)
            .map(groups ->
                "this member still receives %s: stop no other member before it is complete"
                    .formatted(groups))
            .or(() -> isLearner() ? Optional.empty() : repairs.describe());
    if (missing.isEmpty() && !isLearner() && awaited(this::lacksVote).isEmpty()) {
      hasTakenPart = true;
    }
    return missing;
  }

  /// Runs a task when this server [has caught up][CatchUp] after its start.
  public void afterCatchingUp(Runnable task) {
    poll(new CatchUp(now.getAsLong()), task);
  }

  private void poll(CatchUp catchUp, Runnable task) {
    keyspaces
        .scheduler()
        .schedule(
            CatchUp.INTERVAL,
            () -> {
              List<GroupHealth> behind =
                  keyspaces.groupHealth().stream()
                      .filter(group -> !group.hasJoined() || !firstReads.isConfirmed(group.group()))
                      .toList();
              long led =
                  behind.stream()
                      .filter(group -> group.status().engine().leader().isPresent())
                      .count();
              if (catchUp.isOver(
                  now.getAsLong(), led > 0 || !keyspaces.followsCatalogue(), behind.size() - led)) {
                task.run();
              } else {
                poll(catchUp, task);
              }
            });
  }

  /// What this server reports to the others.
  public RepairWait repairWait() {
    return hasTakenPart || isLearner() ? RepairWait.NONE : repairs.repairWait();
  }

  private List<NodeId> votersOf(KeyspaceEntry entry) {
    return keyspaces
        .groupsEverywhere()
        .getOrDefault(entry.group(), cluster)
        .status()
        .engine()
        .configuration()
        .voters();
  }

  private boolean isRegistered() {
    long self = cluster.status().engine().self().value();
    return state.members().stream().anyMatch(member -> member.id() == self && member.hasStarted());
  }

  private boolean isLearner() {
    long self = cluster.status().engine().self().value();
    return state.members().stream().anyMatch(member -> member.id() == self && member.learner());
  }

  private boolean lacksVote(GroupHealth group) {
    return !group.votes() && !state.limitsVotersOf(group.group());
  }

  private boolean lacksData(GroupHealth group) {
    return !group.hasCaughtUp()
        || !firstReads.isConfirmed(group.group())
        || (group.group() == Keyspaces.CLUSTER_GROUP
            && (!keyspaces.followsCatalogue() || !isRegistered()));
  }

  private Optional<String> awaited(Predicate<GroupHealth> isIncomplete) {
    if (hasTakenPart) {
      return Optional.empty();
    }
    boolean areElectionsOver = areElectionsOver();
    return GroupHealth.names(
        keyspaces.groupHealth(),
        group -> isIncomplete.test(group) && !isStuck(group, areElectionsOver));
  }

  private boolean areElectionsOver() {
    long time = now.getAsLong();
    Long since =
        cluster.status().engine().leader().isEmpty()
            ? null
            : Objects.requireNonNullElse(ledSince, time);
    ledSince = since;
    return since != null && time - since > LEADERLESS_NANOS_MAX;
  }

  /// Whether a keyspace has no leader, or its commands wait for values that no member has sent.
  private boolean isStuck(GroupHealth group, boolean areElectionsOver) {
    Optional<Keyspace> keyspace = group.keyspace().flatMap(keyspaces::find);
    if (keyspace.isEmpty()) {
      return false;
    }
    FileHealth files = keyspace.get().fileHealth();
    boolean isLeaderless = keyspace.get().withoutLeaderFor().toNanos() > LEADERLESS_NANOS_MAX;
    return (areElectionsOver && isLeaderless)
        || !files.awaitedMembers().isEmpty()
        || !files.undecidedMembers().isEmpty();
  }

  /// Reviews the repairs, and logs what this server waits for whenever that changes, until it is
  /// ready.
  public void follow(HealthChecks views) {
    followLater(views, "");
  }

  private void followLater(HealthChecks views, String logged) {
    keyspaces
        .scheduler()
        .schedule(
            LOG_INTERVAL,
            () -> {
              if (repairWait() == RepairWait.NONE) {
                log(views, logged);
                return;
              }
              views.check(view -> {
                repairs.review(view, now.getAsLong());
                log(views, logged);
              });
            });
  }

  private void log(HealthChecks views, String logged) {
    String missing = missingVotes().or(this::missingData).orElse("");
    if (!missing.equals(logged)) {
      LOG.info(missing.isEmpty() ? "this member takes part in all keyspaces that work" : missing);
    }
    if (!hasTakenPart) {
      followLater(views, missing);
    }
  }
}
