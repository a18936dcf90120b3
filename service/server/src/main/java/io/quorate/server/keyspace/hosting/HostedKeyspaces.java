package io.quorate.server.keyspace.hosting;

import io.quorate.api.etcd.ResponseHeader;
import io.quorate.bytes.SizeText;
import io.quorate.memory.Account;
import io.quorate.memory.Share;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.EraseResult;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.HeldChange;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.codec.PeerMessage.Version;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ChunkedMap;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.FeatureSupport;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberList;
import io.quorate.server.cluster.UsedRevisions;
import io.quorate.server.flags.AutoCompaction;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceMemory;
import io.quorate.server.keyspace.KeyspaceVisits;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.request.SessionIds;
import io.quorate.server.keyspace.space.KeyspaceSize;
import io.quorate.server.keyspace.status.FileDamage;
import io.quorate.server.keyspace.status.GroupHealth;
import io.quorate.server.keyspace.status.GroupHealthSummary;
import io.quorate.server.keyspace.status.KeyspaceMetrics;
import io.quorate.transaction.DecisionLogMachine;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hosts the keyspaces that the cluster's [Catalogue] places on this server. [#changes] can change
/// that.
///
/// The catalogue names the founders of a keyspace's group. When a founder sees the new entry, it
/// starts the group with exactly these members. Every other holder hosts an empty replica, and the
/// leader of the group adds it ([io.quorate.runtime.MemberDriver]). When an entry disappears, each
/// server deletes its replica on its own, and so does a former holder when a move has ended.
///
/// Thread-safe, except for [#reconcile], which runs on the node's thread.
public final class HostedKeyspaces implements Keyspaces {
  private static final Logger LOG = LoggerFactory.getLogger(HostedKeyspaces.class);

  /// About as long as an election takes.
  private static final Duration MOMENT = Duration.ofSeconds(1);

  private final GroupHost node;
  private final long clusterId;
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final KeyspaceEntry.Defaults defaults;
  private final KeyspaceMemory memory;
  private final Group<DecisionLogMachine, DecisionLogAnswer> decisions;
  private final Scheduler scheduler;
  private final FounderChoice founderChoice;

  private final SessionIds sessionIds;
  private final TimelineKeeper timeline;
  private final KeyspaceVisits visits;
  private final KeyspaceUpkeep upkeep;
  private final ReplicaMemory replicaMemory;

  /// The hosted groups that are being moved.
  private final Set<Long> moving = new HashSet<>();

  /// By name, the default keyspace first. Read by any thread.
  private volatile ChunkedMap<String, Keyspace> hosted =
      ChunkedMap.from(Map.of(), Catalogue.NAME_ORDER);

  /// Why [#reconcileAtOnce] has failed. The next periodic call stops the server with it.
  private Optional<RuntimeException> failure = Optional.empty();

  private volatile ChunkedMap<Long, Group<?, ?>> groupsEverywhere = ChunkedMap.empty();
  private volatile boolean leasesAreSupported;
  private volatile boolean usersAreSupported;
  private volatile boolean treesAreSupported;
  private volatile boolean nodeQuotasAreSupported;
  private boolean isRegistered;
  private MemberList knownMembers = MemberList.EMPTY;
  private List<NodeId> startedMembers = List.of();
  private volatile Catalogue seen = Catalogue.INITIAL;
  private UsedRevisions seenRevisions = UsedRevisions.NONE;

  /// The keyspaces to look at again although they have not changed, such as those whose release has
  /// to wait.
  private final Set<String> unsettled = new TreeSet<>(Catalogue.INITIAL.byName().keySet());

  private long followedCount;

  /// When a release that had to wait is tried again, in the node's time.
  private long releaseRetryAt = Long.MAX_VALUE;

  /// Hosts the default keyspace and the decision log.
  ///
  /// @param state the state of the group `cluster`
  /// @param defaults from the flags of this server
  /// @param memory shared by all keyspaces
  public HostedKeyspaces(
      GroupHost node,
      long clusterId,
      ClusterState state,
      Group<ClusterState, ClusterAnswer> cluster,
      KeyspaceEntry.Defaults defaults,
      KeyspaceMemory memory,
      Scheduler scheduler,
      FounderChoice founderChoice) {
    this.node = node;
    this.clusterId = clusterId;
    this.state = state;
    this.cluster = cluster;
    this.memory = memory;
    this.replicaMemory = new ReplicaMemory(memory.resident());
    this.scheduler = scheduler;
    this.founderChoice = founderChoice;
    this.sessionIds = new SessionIds(scheduler);
    this.timeline = new TimelineKeeper(node, state, cluster, scheduler);
    this.upkeep = new KeyspaceUpkeep(memory.resident(), sessionIds, this::supportsNodeQuotas);
    this.visits = new KeyspaceVisits(node::now);
    visits.add(upkeep);
    visits.add(timeline);
    this.defaults = defaults;
    KeyspaceEntry first = state.catalogue().entries().getFirst();
    if (!node.hasDropped(first.group())) {
      add(host(first));
    }
    this.decisions = node.host(DECISIONS_GROUP, defaults.founders(), new DecisionLogMachine());
    this.groupsEverywhere = groupsEverywhere.with(DECISIONS_GROUP, decisions);
  }

  @Override
  public Optional<Keyspace> find(String name) {
    return Optional.ofNullable(hosted.get(name));
  }

  /// The hosted keyspaces, the default one first. Returns the same instance until they change.
  public List<Keyspace> all() {
    return hosted.values();
  }

  /// The same by name.
  public ChunkedMap<String, Keyspace> byName() {
    return hosted;
  }

  /// How often this server has compared a keyspace with the catalogue. Called on the node's thread.
  public long followedCount() {
    return followedCount;
  }

  /// The periodic work for the hosted keyspaces, which [#maintain] runs.
  public KeyspaceVisits visits() {
    return visits;
  }

  public KeyspaceEntry.Defaults defaults() {
    return defaults;
  }

  /// A response header with only the ids of the cluster and this member.
  public ResponseHeader header() {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(cluster.status().engine().self().value())
        .build();
  }

  /// [Erases][GroupHost#erase] the obsolete data of a keyspace. To be called on the node's thread.
  ///
  /// @return false if the catalogue has no such keyspace
  public boolean erase(String name, Consumer<EraseResult> done) {
    KeyspaceEntry entry = state.catalogue().byName().get(name);
    if (entry != null) {
      node.erase(entry.group(), done);
    }
    return entry != null;
  }

  /// The number of hosted keyspaces.
  public int count() {
    return hosted.size();
  }

  /// Whether the heap is enough for a further replica. Those that move do not count, or the last
  /// one to arrive would cancel its own move. Called on the node's thread.
  public boolean hasRoomForReplica() {
    return hosted.size() - 1 - moving.size() < replicaMemory.tenantsMax();
  }

  /// Creates and drops keyspaces.
  public KeyspaceChanges changes() {
    return new KeyspaceChanges(this, node, state, cluster, scheduler);
  }

  public TimelineKeeper timeline() {
    return timeline;
  }

  /// Sets whether the keyspaces refuse writes and linearizable reads, because this server knows of
  /// a loss that the cluster state does not have yet. On the node's thread, or before it starts.
  public void setFloorsUnknown(boolean areUnknown) {
    timeline.setFloorsUnknown(areUnknown);
    hosted.values().forEach(timeline::giveFloor);
  }

  FounderChoice founderChoice() {
    return founderChoice;
  }

  /// The decision log of transactions.
  public Group<DecisionLogMachine, DecisionLogAnswer> decisions() {
    return decisions;
  }

  @Override
  public void refresh(Consumer<Outcome<?>> then) {
    cluster.query(
        Consistency.LINEARIZABLE,
        ClusterState::catalogue,
        outcome -> later(() -> then.accept(outcome)));
  }

  @Override
  public void tryRefresh(Consumer<Outcome<?>> then) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    Consumer<Outcome<?>> end =
        outcome -> {
          if (!hasEnded.getAndSet(true)) {
            then.accept(outcome);
          }
        };
    scheduler.schedule(MOMENT, () -> end.accept(new Outcome.Refused<>(Reason.NO_LEADER)));
    refresh(end);
  }

  /// The groups of all keyspaces and of the decision log, in the order of their numbers.
  public List<Group<?, ?>> groups() {
    SortedMap<Long, Group<?, ?>> all = new TreeMap<>(Map.of(DECISIONS_GROUP, decisions));
    all().forEach(each -> all.put(each.entry().group(), each.keys().group()));
    return List.copyOf(all.values());
  }

  /// Those of [#groups] that every member hosts, by number.
  public ChunkedMap<Long, Group<?, ?>> groupsEverywhere() {
    return groupsEverywhere;
  }

  /// Summary of all groups of this server, including internal ones.
  ///
  /// @param lagTolerance how long a replica may be behind before it counts as lagging
  public GroupHealthSummary summary(Duration lagTolerance) {
    return GroupHealthSummary.of(groupHealth(), node.now(), lagTolerance);
  }

  /// The replicas of this server, in the order of their numbers. No group depends on a replica that
  /// a move has not promoted yet or has removed, so those are left out.
  public List<GroupHealth> groupHealth() {
    return groupHealth(all());
  }

  /// The same for the internal groups and some keyspaces.
  public List<GroupHealth> groupHealth(List<Keyspace> keyspaces) {
    List<GroupHealth> all = new ArrayList<>();
    all.add(new GroupHealth(CLUSTER_GROUP, Optional.empty(), cluster.status()));
    all.add(new GroupHealth(DECISIONS_GROUP, Optional.empty(), decisions.status()));
    keyspaces.forEach(each -> {
      GroupHealth health =
          new GroupHealth(each.entry().group(), Optional.of(each.entry().name()), each.status());
      if (isHolder(each.entry()) && (health.votes() || !each.entry().placement().isMoving())) {
        all.add(health);
      }
    });
    all.sort(Comparator.comparingLong(GroupHealth::group));
    return all;
  }

  /// Whether this server hosts what its cluster state places on it.
  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  public boolean followsCatalogue() {
    return state.catalogue() == seen;
  }

  /// Metrics of all keyspaces.
  public KeyspaceMetrics metrics() {
    return new KeyspaceMetrics(() -> new TreeMap<>(hosted), memory.accounts());
  }

  /// The keyspaces that have reached their quota, and whether all together have reached the memory
  /// limit, each with a remedy; for operators.
  public List<String> shortages(Collection<Keyspace> shown) {
    List<String> shortages = new ArrayList<>(memoryShortage().stream().toList());
    shown.forEach(each -> each.size().shortage().ifPresent(shortages::add));
    return shortages;
  }

  /// If all keyspaces together have reached the memory limit: the reason and a remedy.
  public Optional<String> memoryShortage() {
    Account resident = memory.resident();
    return KeyspaceSize.isNearlyFull(resident)
        ? Optional.of(
            "%s take %s of at most %s; delete keys and compact, or restart the server with more memory: QUORATE_MEMORY=..."
                .formatted(
                    Share.RESIDENT.content(),
                    SizeText.of(resident.bytes()),
                    SizeText.of(resident.bytesMax())))
        : Optional.empty();
  }

  /// The keyspaces with damaged files, each with a remedy; for operators.
  public List<String> damages(Collection<Keyspace> shown) {
    return shown.stream()
        .flatMap(each -> Stream.concat(damage(each).stream(), heldCopy(each).stream()))
        .toList();
  }

  /// The damage in this server's files of a keyspace, with a remedy.
  public Optional<String> damage(Keyspace keyspace) {
    return FileDamage.describe(keyspace.entry().name(), keyspace.fileHealth(), this::nameOf);
  }

  /// The copy that a keyspace does not give up because the others are damaged, with a remedy.
  public Optional<String> heldCopy(Keyspace keyspace) {
    return keyspace
        .keys()
        .group()
        .heldChange()
        .filter(HeldChange::isDamaged)
        .map(held -> describe(keyspace.entry(), held));
  }

  /// A member that is being removed may be in many keyspaces, so it is forced as a whole.
  private String describe(KeyspaceEntry entry, HeldChange held) {
    String command =
        held.leaving().stream()
            .filter(member ->
                !state.memberIds().contains(member)
                    || state.placementSettings().draining().contains(member)
                    || !entry.isTenant())
            .findFirst()
            .map(member -> "member remove --force " + nameOf(member))
            .orElse("keyspace update --force " + entry.name());
    return "%s; wait for their repair, or accept the loss of values with 'quorate %s'"
        .formatted(held.describe("keyspace " + entry.name(), this::nameOf), command);
  }

  private String nameOf(NodeId member) {
    return Member.nameOf(member.value(), state.members());
  }

  // ---- following the catalogue

  /// Hosts the keyspaces that are placed on this server, and deletes the replicas of all others.
  /// Called periodically on the node's thread, but never from a callback of a group.
  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  public void reconcile() {
    if (failure.isPresent()) {
      throw failure.get();
    }
    Catalogue now = state.catalogue();
    if (now == seen && state.usedRevisions() == seenRevisions && node.now() < releaseRetryAt) {
      return;
    }
    releaseRetryAt = Long.MAX_VALUE;
    SortedSet<String> names = new TreeSet<>(Catalogue.NAME_ORDER);
    names.addAll(unsettled);
    unsettled.clear();
    now.changesSince(seen).forEach(change -> names.add(change.key()));
    state
        .usedRevisions()
        .byName()
        .changesSince(seenRevisions.byName())
        .forEach(change -> names.add(change.key()));
    seenRevisions = state.usedRevisions();
    Set<Long> unhosted = node.unhosted();
    replicaMemory.requireRoom(
        hosted.size() - 1 + names.stream().mapToInt(name -> growthBy(name, now)).sum());
    names.forEach(name -> follow(name, now.byName().get(name), unhosted));
    replicaMemory.charge(hosted.size() - 1);
    long opened =
        unhosted.stream()
            .flatMap(group -> now.ofGroup(group).stream())
            .filter(entry -> hosted.containsKey(entry.name()))
            .count();
    if (opened > 0) {
      LOG.info("stored keyspaces opened: {}", opened);
    }
    for (long group : node.unhosted()) {
      if (now.hasDropped(group)) {
        LOG.info("dropped group {}, whose keyspace was dropped while this server was down", group);
        node.drop(group);
      } else {
        now.ofGroup(group).ifPresent(this::tryRelease);
      }
    }
    // Every member records the end of a keyspace, because all of its holders may be down.
    now.droppedSince(seen, node.firstDropped(Catalogue.INITIAL.lastGroup()))
        .forEach(node::recordDrop);
    seen = now; // last, so that a failure repeats on the next call, which stops the server
  }

  private int growthBy(String name, Catalogue catalogue) {
    KeyspaceEntry entry = catalogue.byName().get(name);
    return Boolean.compare(entry != null && isHolder(entry), hosted.containsKey(name));
  }

  /// @param entry null if the catalogue has no keyspace with this name
  private void follow(String name, @Nullable KeyspaceEntry entry, Set<Long> unhosted) {
    followedCount++;
    Keyspace known = hosted.get(name);
    if (known != null && entry != null && known.entry().group() == entry.group()) {
      known.update(entry.withDefaults(defaults));
      if (tryRelease(entry)) {
        remove(known);
        known.releaseMoved();
      } else {
        timeline.giveFloor(known);
        add(known);
      }
      return;
    }
    if (entry != null
        && (isHolder(entry) || isStillNeeded(entry, unhosted))
        && !node.hasDropped(entry.group())) {
      if (!unhosted.contains(entry.group())) {
        LOG.info(
            "{} keyspace {} (group {}, {})",
            entry.placement().isMoving() ? "receiving" : "created",
            name,
            entry.group(),
            entry.engine().word());
      }
      Keyspace opened = host(entry);
      timeline.giveFloor(opened);
      add(opened);
    }
    if (known != null) {
      long group = known.entry().group();
      LOG.info("{} keyspace {} (group {})", entry != null ? "replaced" : "dropped", name, group);
      remove(known);
      node.drop(group);
      known.release();
    }
  }

  /// Lists a keyspace as its present entry asks, in place of any other with its name.
  private void add(Keyspace keyspace) {
    KeyspaceEntry entry = keyspace.entry();
    hosted = hosted.with(entry.name(), keyspace);
    if (entry.placement().isMoving()) {
      moving.add(entry.group());
    } else {
      moving.remove(entry.group());
    }
    groupsEverywhere =
        entry.placement().isEverywhere()
            ? groupsEverywhere.with(entry.group(), keyspace.keys().group())
            : groupsEverywhere.without(entry.group());
  }

  /// Leaves its successor, if it has one.
  private void remove(Keyspace keyspace) {
    KeyspaceEntry entry = keyspace.entry();
    moving.remove(entry.group());
    if (keyspace.equals(hosted.get(entry.name()))) {
      hosted = hosted.without(entry.name());
    }
    groupsEverywhere = groupsEverywhere.without(entry.group());
  }

  private boolean isHolder(KeyspaceEntry entry) {
    return entry.placement().isHeldBy(cluster.status().engine().self());
  }

  /// Whether a stored replica has to take part, although its keyspace has moved away.
  private boolean isStillNeeded(KeyspaceEntry entry, Set<Long> unhosted) {
    return isRegistered && unhosted.contains(entry.group()) && !tryRelease(entry);
  }

  /// Deletes the replica of a keyspace that has moved away. Before the registration, the catalogue
  /// may be that of an old snapshot, and the keyspace may have come back since.
  private boolean tryRelease(KeyspaceEntry entry) {
    boolean isReleased =
        isRegistered
            && !isHolder(entry)
            && node.release(entry.group(), entry.placement().settledIndex());
    if (isReleased) {
      LOG.info("deleted the replica of keyspace {}, which has moved away", entry.name());
    } else if (!isHolder(entry)) {
      unsettled.add(entry.name());
      releaseRetryAt = node.now() + MOMENT.toNanos();
    }
    return isReleased;
  }

  /// Visits the keyspaces that have changed or are due. To be called regularly, on the node's
  /// thread.
  public void maintain(AutoCompaction compaction) {
    upkeep.prepare(hosted, compaction, node.now());
    timeline.maintain();
    visits.runDue();
    followStartedMembers();
    leasesAreSupported = upkeep.hasUsedLeases || isKnownToAll(Version.LEASES);
    usersAreSupported = state.hasUsersOrAlarms() || isKnownToAll(Version.USERS);
    treesAreSupported = upkeep.hasUsedTrees || isKnownToAll(Version.TREES);
    nodeQuotasAreSupported = upkeep.hasUsedNodeQuotas || isKnownToAll(Version.NODE_QUOTAS);
    sessionIds.update(upkeep.hasUsedRandomSessionIds || isKnownToAll(Version.SESSION_IDS));
  }

  /// Notes that this server is registered as a member. From now on it follows each change of the
  /// catalogue at once, since a new keyspace waits for its founders. Called on the node's thread.
  public void registered() {
    isRegistered = true;
    sessionIds.registered();
    state.onCatalogueChange(() -> scheduler.execute(this::reconcileAtOnce));
  }

  private void reconcileAtOnce() {
    try {
      reconcile();
    } catch (RuntimeException e) {
      failure = Optional.of(e);
    }
  }

  /// Runs actions on the node's thread.
  public Scheduler scheduler() {
    return scheduler;
  }

  public FeatureSupport leaseSupport() {
    return new FeatureSupport(() -> leasesAreSupported, scheduler);
  }

  /// Whether all members know the commands about users and alarms.
  public FeatureSupport userSupport() {
    return new FeatureSupport(() -> usersAreSupported, scheduler);
  }

  /// Whether all members know the commands about trees of nodes.
  public boolean supportsTrees() {
    return treesAreSupported;
  }

  /// Whether all members enforce quotas of nodes, and know that sessions end in parts.
  public boolean supportsNodeQuotas() {
    return nodeQuotasAreSupported;
  }

  public SessionIds sessionIds() {
    return sessionIds;
  }

  /// Members that were never started do not matter. Before the registration, the state of the
  /// cluster may be old.
  private boolean isKnownToAll(int version) {
    return isRegistered && node.areAtLeast(version, startedMembers);
  }

  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  private void followStartedMembers() {
    MemberList present = state.memberList();
    if (present != knownMembers) {
      knownMembers = present;
      startedMembers =
          present.members().stream()
              .filter(Member::hasStarted)
              .map(member -> new NodeId(member.id()))
              .toList();
    }
  }

  private Keyspace host(KeyspaceEntry entry) {
    return Keyspace.host(
        node,
        cluster.status().engine().self(),
        clusterId,
        entry.withDefaults(defaults),
        memory,
        visits,
        this::refresh,
        scheduler::execute);
  }

  /// Runs the action after the current step of the node, when this server follows the catalogue.
  void later(Runnable action) {
    scheduler.execute(() -> {
      reconcile();
      action.run();
    });
  }
}
