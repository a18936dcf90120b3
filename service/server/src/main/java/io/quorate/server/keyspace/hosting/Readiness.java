package io.quorate.server.keyspace.hosting;

import io.quorate.runtime.Group;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Placement;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.status.GroupHealth;
import io.quorate.store.FileHealth;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds a server back after its start until it does its part in each group, so that a rolling
/// restart does not stop the next member too early. Once it has done so, no keyspace holds it back.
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

  /// How many keyspaces lack a replica, and since when.
  private record Repairs(int count, long sinceNanos) {}

  private volatile Repairs repairs = new Repairs(0, 0);

  Readiness(HostedKeyspaces keyspaces, ClusterState state, Group<?, ?> cluster, LongSupplier now) {
    this.keyspaces = keyspaces;
    this.state = state;
    this.cluster = cluster;
    this.now = now;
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
    Optional<String> missing = awaited(this::lacksData).or(this::awaitedRepairs);
    if (missing.isEmpty() && !isLearner() && awaited(this::lacksVote).isEmpty()) {
      hasTakenPart = true;
    }
    return missing.map(groups ->
        "this member still receives %s: stop no other member before it is complete"
            .formatted(groups));
  }

  /// A member that has replaced its former self begins without placed keyspaces, and each of those
  /// has lost a replica. It waits for their repair as long as that makes progress.
  private Optional<String> awaitedRepairs() {
    if (hasTakenPart || isLearner()) {
      return Optional.empty();
    }
    long voting = state.members().stream().filter(member -> !member.learner()).count();
    List<KeyspaceEntry> lacking =
        state.catalogue().entries().stream()
            .filter(entry -> lacksReplica(entry.placement(), voting))
            .toList();
    long time = now.getAsLong();
    if (lacking.size() != repairs.count || lacking.stream().anyMatch(this::isArriving)) {
      repairs = new Repairs(lacking.size(), time);
    }
    return lacking.isEmpty() || time - repairs.sinceNanos > LEADERLESS_NANOS_MAX
        ? Optional.empty()
        : Optional.of(
            "its share of the keyspaces that lack a replica (%d)".formatted(lacking.size()));
  }

  /// A move that only adds a replica names its target before that has any data.
  private boolean lacksReplica(Placement placement, long votingMembers) {
    return !placement.isEverywhere()
        && (placement.members().size() < Math.min(placement.replicas(), votingMembers)
            || (placement.isMoving() && placement.leaving().isEmpty())
            || Stream.concat(placement.members().stream(), placement.leaving().stream())
                .anyMatch(member -> state.hasRemoved(member.value())));
  }

  /// The planner cancels a move that makes no progress, provided that its keyspace has a leader.
  private boolean isArriving(KeyspaceEntry entry) {
    return entry.placement().isMoving()
        && keyspaces
            .find(entry.name())
            .map(keyspace -> keyspace.status().engine())
            .filter(status ->
                status.leader().isPresent() && !status.configuration().isVoter(status.self()))
            .isPresent();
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
        || (group.group() == Keyspaces.CLUSTER_GROUP
            && (!keyspaces.followsCatalogue() || state.isNew()));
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

  /// Logs what this server waits for whenever that changes, until it is ready.
  void logChanges(Scheduler scheduler) {
    logLater(scheduler, "");
  }

  private void logLater(Scheduler scheduler, String logged) {
    scheduler.schedule(
        LOG_INTERVAL,
        () -> {
          String missing = missingVotes().or(this::missingData).orElse("");
          if (!missing.equals(logged)) {
            LOG.info(
                missing.isEmpty() ? "this member takes part in all keyspaces that work" : missing);
          }
          if (!missing.isEmpty()) {
            logLater(scheduler, missing);
          }
        });
  }
}
