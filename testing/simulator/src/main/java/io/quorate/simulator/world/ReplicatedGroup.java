package io.quorate.simulator.world;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.runtime.EngineKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A group with all of its replicas.
public final class ReplicatedGroup {
  /// The number of the first group, which always exists.
  static final long FIRST = 2;

  /// Most values, and many keys, are only in files.
  public static final long TINY_CACHE_BYTES = 16 << 10;

  private long cacheBytes = TINY_CACHE_BYTES;
  private long longKeyBytes;

  private final long number;
  private final EngineKind engine;
  private final Configuration founders;
  private final boolean managed;
  private final long firstRevision;
  private final List<Member> members = new ArrayList<>();
  private final Placements placements = new Placements();
  private boolean dropped;
  private boolean memberChangeUnderWay;

  /// Requests of [#changeMembersAtOnce] that a leader may still carry out.
  private final List<CompletableFuture<?>> changesAtOnce = new ArrayList<>();

  /// @param founders its first voters; other nodes join later
  /// @param managed whether an [Application] changes its members
  ReplicatedGroup(
      long number, EngineKind engine, Configuration founders, boolean managed, long firstRevision) {
    this.number = number;
    this.engine = engine;
    this.founders = founders;
    this.managed = managed;
    this.firstRevision = firstRevision;
  }

  /// Tells the observers of this group of an event.
  public void tell(Consumer<Observer> event) {
    members.getFirst().observers().tell(event);
  }

  void add(Member member) {
    members.add(member);
  }

  public long number() {
    return number;
  }

  /// The revision before its first write, unless an [Application] has created it.
  public long firstRevision() {
    return firstRevision;
  }

  EngineKind engine() {
    return engine;
  }

  boolean isRaft() {
    return engine.name() == EngineName.RAFT;
  }

  public Configuration founders() {
    return founders;
  }

  /// One member for each machine, in the order of their numbers.
  public List<Member> members() {
    return members;
  }

  public Member member(Machine machine) {
    return members.get(Math.toIntExact(machine.id().value()) - 1);
  }

  /// Whether it was dropped. Each node drops its replica when it learns of it.
  public boolean isDropped() {
    return dropped;
  }

  void drop() {
    dropped = true;
  }

  Placements placements() {
    return placements;
  }

  // ---- status

  /// The leader with the highest term.
  public Optional<Member> leader() {
    return members.stream()
        .filter(member -> member.status().filter(Engine.Status::leads).isPresent())
        .max(Comparator.comparingLong(member -> member.status().orElseThrow().epoch()));
  }

  /// The term of [#leader].
  public Optional<Long> term() {
    return leader().flatMap(Member::status).map(Engine.Status::epoch);
  }

  /// The members with healthy disks; see [Machine#isHealthy].
  public List<Member> healthy() {
    return members.stream().filter(member -> member.machine().isHealthy()).toList();
  }

  /// Whether the healthy members are a quorum of every configuration that one of them knows.
  public boolean hasQuorum() {
    return canDecide(Set.copyOf(healthy().stream().map(Member::id).toList()));
  }

  /// Whether this machine has read its files for a change of the members, which may still take
  /// effect. No server could notice damage after that read, so the copy counts as the last one from
  /// then on.
  boolean isVerifiedAsLastCopy(Machine machine) {
    return member(machine).isVerifyingCopy()
        || (member(machine).hasVerifiedCopy()
            && leader()
                .flatMap(Member::status)
                .filter(status -> !status.configuration().voters().equals(List.of(machine.id())))
                .isEmpty());
  }

  /// Whether a voter on another healthy machine has all values of this one, without damage. A
  /// single voter may lag, but each quorum has every committed entry.
  boolean hasIntactCopyWithout(Machine machine) {
    if (isVerifiedAsLastCopy(machine)) {
      return false;
    }
    boolean isQuorumIntact = canDecideWithout(machine);
    List<Configuration> known = knownTo(Set.copyOf(members.stream().map(Member::id).toList()));
    List<Configuration> present = known.isEmpty() ? List.of(founders) : known;
    return members.stream()
        .filter(member -> member.machine() != machine && member.machine().staysHealthy())
        .filter(member -> isQuorumIntact || member.hasValuesOf(member(machine)))
        .anyMatch(member -> present.stream().allMatch(each -> each.isVoter(member.id())));
  }

  /// Whether all healthy members can read all values. If not, they learn of the damage.
  public boolean isIntact() {
    return healthy().stream()
        .flatMap(member -> member.replica().stream())
        .allMatch(KvReplica::isReadable);
  }

  /// Whether the healthy members are a quorum without this machine. If it is a learner, it counts
  /// as a voter: the leader may promote it before it notices the failure.
  boolean canDecideWithout(Machine machine) {
    return canDecideWithout(machine, Machine::staysHealthy);
  }

  /// As [#canDecideWithout(Machine)], with the members that are sound.
  boolean canDecideWithout(Machine machine, Predicate<Machine> isSound) {
    NodeId id = machine.id();
    Set<NodeId> others =
        members.stream()
            .filter(member -> member.machine() != machine && isSound.test(member.machine()))
            .map(Member::id)
            .collect(Collectors.toCollection(TreeSet::new));
    return canDecide(others)
        && knownTo(others).stream()
            .filter(each -> each.learners().contains(id))
            .allMatch(each -> canDecide(withVoter(each, id), others::contains));
  }

  private static Configuration withVoter(Configuration configuration, NodeId learner) {
    return Configuration.of(
        Stream.concat(configuration.voters().stream(), Stream.of(learner)).toList());
  }

  private boolean canDecide(Set<NodeId> sound) {
    if (hasMovedAwayFrom(sound)) {
      return false;
    }
    List<Configuration> known = knownTo(sound);
    return known.isEmpty()
        ? canDecide(founders, sound::contains)
        : known.stream().allMatch(each -> canDecide(each, sound::contains));
  }

  /// Whether these nodes are no quorum of the voters that a move has reached, and know no later
  /// ones. Their own replicas do not show that: they may be empty, or have missed the move.
  private boolean hasMovedAwayFrom(Set<NodeId> sound) {
    long newestKnownIndex =
        members.stream()
            .filter(member -> sound.contains(member.id()))
            .flatMap(member -> member.status().stream())
            .mapToLong(Engine.Status::configurationIndex)
            .max()
            .orElse(0);
    return placements
        .lastApplied()
        .filter(applied -> applied.index() > newestKnownIndex)
        .filter(applied -> !canDecide(applied.members(), sound::contains))
        .isPresent();
  }

  /// The configurations that these members use.
  private List<Configuration> knownTo(Set<NodeId> some) {
    return members.stream()
        .filter(member -> some.contains(member.id()))
        .flatMap(member -> member.status().stream())
        .map(Engine.Status::configuration)
        .filter(each -> !each.equals(Configuration.UNKNOWN))
        .toList();
  }

  /// Whether the founders without this machine are a quorum.
  boolean keepsFounderQuorumWithout(Machine machine) {
    return canDecide(
        founders,
        node ->
            !node.equals(machine.id())
                && members.get((int) node.value() - 1).machine().isHealthy());
  }

  private boolean canDecide(Configuration configuration, Predicate<NodeId> isThere) {
    return flexibleQuorums()
        .map(quorums ->
            count(configuration, isThere) >= Math.max(quorums.prepare(), quorums.accept()))
        .orElseGet(() -> configuration.isQuorum(isThere));
  }

  /// The quorums of a Multi-Paxos group, if they are not majorities.
  private Optional<Quorums> flexibleQuorums() {
    return engine instanceof EngineKind.MultiPaxos(var quorums)
            && !quorums.equals(Quorums.MAJORITIES)
        ? Optional.of(quorums)
        : Optional.empty();
  }

  private static long count(Configuration configuration, Predicate<NodeId> chosen) {
    return configuration.voters().stream().filter(chosen).count();
  }

  // ---- quorums

  /// Whether a value is chosen if these nodes have accepted it.
  public boolean isQuorum(Configuration configuration, Predicate<NodeId> holds) {
    return flexibleQuorums()
        .map(quorums -> count(configuration, holds) >= quorums.accept())
        .orElseGet(() -> configuration.isQuorum(holds));
  }

  /// The highest value that a quorum has reached.
  public long reachedByQuorum(Configuration configuration, ToLongFunction<NodeId> reached) {
    return flexibleQuorums()
        .map(quorums ->
            configuration.voters().stream()
                .map(reached::applyAsLong)
                .sorted(Comparator.reverseOrder())
                .skip(quorums.accept() - 1)
                .findFirst()
                .orElse(Long.MIN_VALUE))
        .orElseGet(() -> configuration.reachedByQuorum(reached));
  }

  /// Whether the leader has applied its configuration. Before, the group may need former members.
  public boolean hasAppliedMembers() {
    return leader()
        .flatMap(Member::hosted)
        .map(HostedReplica::status)
        .filter(status -> status.engine().configurationIndex() <= status.appliedIndex())
        .isPresent();
  }

  /// Whether all healthy members run and have applied the leader's whole log.
  public boolean isConverged() {
    return isConvergedAt(_ -> true);
  }

  /// As [#isConverged], for a group that only some nodes hold.
  public boolean isConvergedAt(Predicate<NodeId> isHolder) {
    Optional<Long> end = leader().flatMap(Member::status).map(Engine.Status::lastIndex);
    return end.isPresent()
        && healthy().stream()
            .filter(member -> isHolder.test(member.id()))
            .allMatch(member ->
                member
                    .hosted()
                    .filter(replica -> replica.status().appliedIndex() == end.get())
                    .isPresent());
  }

  /// Adds members as learners that were removed while their disks are damaged, because nodes do not
  /// answer a node that is not a member.
  public void readmitRebuilding() {
    Optional<Configuration> known =
        leader()
            .flatMap(Member::status)
            .map(Engine.Status::configuration)
            .filter(each -> !each.isJoint());
    List<NodeId> missing =
        members.stream()
            .filter(member -> member.machine().isRebuilding())
            .map(Member::id)
            .filter(node -> known.filter(each -> !each.isMember(node)).isPresent())
            .toList();
    if (!missing.isEmpty()) {
      Configuration is = known.orElseThrow();
      List<NodeId> learners = new ArrayList<>(is.learners());
      learners.addAll(missing);
      changeMembers(Configuration.of(is.voters()).withLearners(learners));
    }
  }

  /// Requests that exactly the healthy nodes are voters, if they are not.
  ///
  /// @return whether they are
  public boolean ensureHealthyVoters() {
    Configuration whole = Configuration.of(healthy().stream().map(Member::id).toList());
    changesAtOnce.removeIf(CompletableFuture::isDone);
    boolean is =
        !memberChangeUnderWay
            && changesAtOnce.isEmpty()
            && leader()
                .flatMap(Member::status)
                .filter(status ->
                    status.configuration().equals(whole)
                        && status.configurationIndex() <= status.commitIndex())
                .isPresent();
    if (!is) {
      changeMembers(whole);
    }
    return is;
  }

  /// Whether no healthy member has a higher leader priority than the leader.
  public boolean isLedByPreferredNode() {
    int most = healthy().stream().mapToInt(member -> member.machine().priority()).max().orElse(0);
    return leader().filter(leading -> leading.machine().priority() == most).isPresent();
  }

  // ---- changes

  /// Asks the leader, if there is one, to change the members, unless a change is in progress.
  void changeMembers(Configuration target) {
    Optional<HostedReplica> leading = leader().flatMap(Member::hosted);
    if (leading.isEmpty() || memberChangeUnderWay || managed || !placements.isEmpty()) {
      return;
    }
    memberChangeUnderWay = true;
    HostedReplica replica = leading.get();
    Runnable over = () -> memberChangeUnderWay = false;
    replica.process().onExit(over);
    var _ =
        replica
            .anyGroup()
            .changeMembers(target, replica.status().engine().commitIndex(), false)
            .thenAccept(_ -> {
              replica.process().removeExitListener(over);
              over.run();
            });
  }

  void changeMembersAtOnce(List<Configuration> targets) {
    if (!placements.isEmpty()) {
      return;
    }
    leader()
        .flatMap(Member::replica)
        .ifPresent(replica -> {
          long known = replica.status().engine().commitIndex();
          for (Configuration target : targets) {
            CompletableFuture<?> change =
                replica.anyGroup().changeMembers(target, known, false).copy();
            changesAtOnce.add(change);
            replica.process().onExit(() -> change.cancel(false));
          }
        });
  }

  /// Asks the leader, if there is one, to transfer its leadership.
  void transferLeadership(NodeId target) {
    leader()
        .flatMap(Member::hosted)
        .ifPresent(replica -> {
          var _ = replica.anyGroup().transferLeadership(target);
        });
  }

  /// A suffix for messages; empty for the first group.
  @Override
  public String toString() {
    return number == FIRST ? "" : " in group " + number;
  }

  /// Sets the size of the caches of the replicas that are hosted from now on.
  public void setCacheBytes(long bytes) {
    cacheBytes = bytes;
  }

  /// How much more memory than usual one change may take.
  public void setLongKeyBytes(long bytes) {
    longKeyBytes = bytes;
  }

  long longKeyBytes() {
    return longKeyBytes;
  }

  long cacheBytes() {
    return cacheBytes;
  }
}
