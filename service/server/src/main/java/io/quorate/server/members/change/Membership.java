package io.quorate.server.members.change;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.MemberDriver;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.event.EventNames;
import io.quorate.server.cluster.ChunkedMap;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberAnswer;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.cluster.MemberList;
import io.quorate.server.cluster.PlacementAnswer;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.identity.ClusterInfo;
import io.quorate.server.members.identity.RestoredFrom;
import io.quorate.server.members.placement.NextStep;
import io.quorate.server.members.placement.Obstacle;
import io.quorate.server.members.placement.Planner;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Changes and lists the members of the cluster.
///
/// Each group (the cluster's own state, each keyspace, the decision log) has its own Raft or
/// Multi-Paxos configuration. [ClusterState] holds the authoritative list of members; the groups
/// follow it. A change has three phases:
///
/// 1. Check: ask the leader of each group whether it accepts the change ([MemberChangeAttempt]).
/// 2. Decide: replicate a [MemberCommand] in the group `cluster`.
/// 3. Follow: the leader of each group changes its configuration ([GroupDriver]).
///
/// Example: servers 1, 2 and 3 host the groups `cluster` and `default`, and a client asks server 1
/// to add member 4 as a voter:
///
/// 1. [#add] chooses the id 4. Server 1 reads the member list linearizably: version 10, three
///    members. It checks the rules of [MemberList] locally, for example that the peer address is
///    free.
/// 2. Server 1 asks the leaders of `default` and `cluster` whether they accept 4 as an additional
///    learner. An objection that lasts is the answer to the client, and nothing has changed
///    ([RepeatedCheck]).
/// 3. Server 1 submits `Add(basis 10, member 4)` to `cluster`. If another client has changed the
///    members since version 10, the command is refused when it is applied. Otherwise member 4 is in
///    the list.
/// 4. [#reconcile] runs periodically on every server. The leader of `default` sees that 4 is
///    missing and adds it as a learner. When `default` has adopted the new list, the leader of
///    `cluster` does the same there.
/// 5. Server 1 sees that both groups contain 4 and answers the client. On timeout it answers which
///    groups have not followed yet, and what they wait for ([GroupDelay]).
/// 6. The client starts server 4, which receives the logs. When it has caught up in a group, the
///    leader of that group makes it a voter.
///
/// Keyspaces with a [io.quorate.server.cluster.Placement] on some members take no part in these
/// phases. Where there are such keyspaces, a removal that has passed the check only marks the
/// member as draining. The leader of `cluster` removes it when the planner has moved its replicas
/// away, and the other groups work without it.
///
/// Thread-safe, except for [#reconcile], which runs on the node's thread.
public final class Membership {
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final Supplier<ChunkedMap<Long, Group<?, ?>>> keyspaces;
  private final Rules rules;
  private final NodeId self;

  private final GroupDriver driver;
  private final Consumer<Consumer<ClusterView>> views;
  private final ForcedChanges forced;
  private final GroupHost node;
  private final Scheduler scheduler;
  private final LongSupplier newIds;
  private final EventNames names;

  /// The applied index of the snapshot from which this server started, or 0.
  private final long snapshotIndex;

  private final List<PendingAnswer> pendingAnswers = new ArrayList<>();
  private MemberList knownMembers = MemberList.EMPTY;

  /// Selects among the drained members, so that a refused removal does not delay the others.
  private int drainedRemovals;

  private boolean isRemovingDrained;

  /// Limits for changes.
  ///
  /// @param strict refuse changes that could cost the quorum
  /// @param learnersMax largest number of learners
  /// @param timeout how long a request waits for other changes to finish, and for all groups to
  ///   adopt its own
  /// @param electionTimeout how long the leader of a group has to object before a change is refused
  public record Rules(
      boolean strict, int learnersMax, Duration timeout, Duration electionTimeout) {}

  /// An answer that is sent when every group has adopted a change.
  private static final class PendingAnswer {
    private final Predicate<Group<?, ?>> reached;
    private final Runnable answer;

    PendingAnswer(Predicate<Group<?, ?>> reached, Runnable answer) {
      this.reached = reached;
      this.answer = answer;
    }
  }

  /// @param state the state of the group `cluster`
  /// @param keyspaces the other groups that are on every member; returns the same list instance
  ///   until the groups change
  /// @param node receives the addresses of the members
  /// @param newIds generates ids for added members: unique, and never 0, which means "no member"
  /// @param names knows the founders' names before they have started
  /// @param views polls the members
  public Membership(
      ClusterState state,
      Group<ClusterState, ClusterAnswer> cluster,
      Supplier<ChunkedMap<Long, Group<?, ?>>> keyspaces,
      Rules rules,
      GroupHost node,
      Scheduler scheduler,
      LongSupplier newIds,
      EventNames names,
      Consumer<Consumer<ClusterView>> views) {
    this.state = state;
    this.cluster = cluster;
    this.keyspaces = keyspaces;
    this.rules = rules;
    this.self = cluster.status().engine().self();
    this.driver = new GroupDriver(node, state, cluster, keyspaces);
    this.views = views;
    this.forced = new ForcedChanges(state, node, this::isInSomeGroup, rules);
    this.node = node;
    this.scheduler = scheduler;
    this.newIds = newIds;
    this.names = names;
    this.snapshotIndex = cluster.status().appliedIndex();
  }

  /// Whether this server is a learner, as far as it knows. A joining server counts as a learner
  /// until it has received the member list. A founder is a voter from the start.
  public boolean isLearner() {
    Member member = state.memberList().byId().get(self.value());
    return member == null
        ? !cluster.status().engine().configuration().isVoter(self)
        : member.learner();
  }

  /// Whether a replica of this server is a learner that should become a voter. In a group with
  /// chosen voters, the other members stay learners, and serve like voters.
  public boolean awaitsVoteIn(Group<?, ?> group) {
    return group.status().engine().isLearner() && !state.limitsVotersOf(group.number());
  }

  /// All members, by id.
  public void list(Consistency consistency, Consumer<Outcome<List<Member>>> reply) {
    query(cluster, consistency, ClusterState::members, reply);
  }

  /// The name that a member has published. Until its first start, a founder has the name in the
  /// flags.
  public String nameOf(Member member) {
    return member.hasStarted()
        ? member.name()
        : names.node(new NodeId(member.id())).orElse(member.name());
  }

  /// Reads the state as soon as it has members. At first it has none: the founders are registered
  /// after the first election, and a joining server receives the members later. A client that saw
  /// an empty list would take every member for a removed one. A member added to an empty list would
  /// prevent the registration of the founders.
  static <A> void query(
      Group<ClusterState, ClusterAnswer> cluster,
      Consistency consistency,
      Function<ClusterState, A> question,
      Consumer<Outcome<A>> reply) {
    cluster.queryWhen(
        consistency,
        state -> !state.members().isEmpty(),
        (state, _) -> question.apply(state),
        outcome ->
            reply.accept(
                outcome.equals(new Outcome.Refused<>(Reason.STATE_NOT_REACHED))
                    ? new Outcome.Refused<>(Reason.NO_LEADER)
                    : outcome));
  }

  /// The answer to a server that asks for the members over the peer port; see [ClusterInfo]. A
  /// server stops for good when it learns that it was removed. So the answer hides the removal
  /// while a group still needs the vote of that server.
  ///
  /// @param engine the consensus protocol of the log, as in the flag `--engine`
  /// @param asker id of the asking server, or 0 if it has none yet
  public Bytes clusterInfo(
      long clusterId, String engine, Optional<RestoredFrom> restoredFrom, long asker) {
    MemberList memberList = state.memberList();
    return new ClusterInfo(
            clusterId,
            engine,
            memberList.removed().contains(asker) && !isInSomeGroup(new NodeId(asker)),
            memberList.members(),
            restoredFrom)
        .encode();
  }

  /// Whether a group still has this member, as far as this server knows.
  private boolean isInSomeGroup(NodeId member) {
    return Stream.concat(keyspaces.get().values().stream(), Stream.of(cluster))
        .anyMatch(group -> group.status().engine().configuration().isMember(member));
  }

  /// The members that this server knows, which may be outdated.
  public List<Member> knownMembers() {
    return state.memberList().members();
  }

  /// It has to take part in the visits of the keyspaces.
  public GroupDriver driver() {
    return driver;
  }

  public ForcedChanges forced() {
    return forced;
  }

  // ---- changes

  /// Adds a member with a new id. The server that is started later finds this id by its peer
  /// addresses.
  public void add(List<HttpUrl> peerUrls, boolean learner, Consumer<Outcome<MemberAnswer>> reply) {
    Member member = Member.added(newIds.getAsLong(), HttpUrl.texts(peerUrls), learner);
    change(MemberChange.add(member, rules), reply);
  }

  /// Adds a member that has drawn its own id. A predecessor is not drained, since it has no data:
  /// the planner replaces it in its keyspaces afterwards.
  ///
  /// @param basis the [ClusterState#membersVersion] on which the decision is based
  public void admit(
      long basis, Member member, OptionalLong predecessor, Consumer<Outcome<MemberAnswer>> reply) {
    MemberChange change =
        predecessor.isPresent()
            ? MemberChange.replace(predecessor.getAsLong(), member, rules)
            : MemberChange.add(member, rules);
    change(change.basedOn(basis), reply);
  }

  /// Adds a member to the [ClusterState#rejoins], if the cluster version has them.
  public void beginRejoin(long id, Consumer<Outcome<MemberAnswer>> reply) {
    changeFormerMembers(new MemberCommand.BeginRejoin(id), reply);
  }

  /// Lets servers join by themselves under the names of removed members.
  public void readmit(List<String> names, Consumer<Outcome<MemberAnswer>> reply) {
    changeFormerMembers(new MemberCommand.Readmit(names), reply);
  }

  private void changeFormerMembers(MemberCommand command, Consumer<Outcome<MemberAnswer>> reply) {
    if (ClusterState.supportsTimelines(node.clusterVersion())) {
      cluster.submit(
          command.encode(), outcome -> reply.accept(outcome.map(MemberAnswer.class::cast)));
    } else {
      reply.accept(currentMembers());
    }
  }

  public void remove(long id, Consumer<Outcome<MemberAnswer>> reply) {
    MemberChange removal = MemberChange.remove(id, rules);
    check(
        removal,
        refused -> refuseRemoval(id, removal, refused, reply),
        (command, deadline) -> {
          if (state.usesPlacement()) {
            NodeId member = new NodeId(id);
            setDraining(
                member, true, reply, () -> answerWhenRemoved(member, removal, deadline, reply));
          } else {
            decide(removal, command, deadline, reply);
          }
        });
  }

  /// A client that repeats a removal takes "not found" for its end, and may then stop the server.
  /// So that answer waits until all groups have followed.
  private void refuseRemoval(
      long id,
      MemberChange removal,
      Outcome<MemberAnswer> refused,
      Consumer<Outcome<MemberAnswer>> reply) {
    if (refused instanceof Outcome.Done(var answer, _)
        && answer.equals(MemberAnswer.Refusal.NOT_FOUND)
        && state.hasRemoved(id)
        && isInSomeGroup(new NodeId(id))) {
      Predicate<Group<?, ?>> reached = group -> hasReached(group, removal.reached());
      await(
          new PendingAnswer(reached, () -> reply.accept(refused)),
          scheduler.nanoTime() + rules.timeout.toNanos() / 2,
          () -> reply.accept(new Outcome.Done<>(delays(reached), 0)));
    } else {
      reply.accept(refused);
    }
  }

  public void move(long id, List<HttpUrl> peerUrls, Consumer<Outcome<MemberAnswer>> reply) {
    change(MemberChange.move(id, HttpUrl.texts(peerUrls)), reply);
  }

  /// Makes a learner a voter, or cancels the removal of a draining member.
  public void promote(long id, Consumer<Outcome<MemberAnswer>> reply) {
    NodeId member = new NodeId(id);
    change(
        MemberChange.promote(id, rules),
        outcome -> {
          if (outcome instanceof Outcome.Done(var answer, _)
              && answer.equals(MemberAnswer.Refusal.NOT_A_LEARNER)
              && isDraining(member)) {
            setDraining(member, false, reply, () -> reply.accept(currentMembers()));
          } else {
            reply.accept(outcome);
          }
        });
  }

  private void change(MemberChange change, Consumer<Outcome<MemberAnswer>> reply) {
    check(change, reply, (command, deadline) -> decide(change, command, deadline, reply));
  }

  /// @param whenPermitted receives the command, and the deadline of the request
  private void check(
      MemberChange change,
      Consumer<Outcome<MemberAnswer>> reply,
      BiConsumer<MemberCommand.Change, Long> whenPermitted) {
    scheduler.execute(() -> {
      long deadline = scheduler.nanoTime() + rules.timeout.toNanos();
      new MemberChangeAttempt(
              change,
              rules,
              cluster,
              () -> keyspaces.get().values(),
              names,
              scheduler,
              deadline,
              reply,
              command -> whenPermitted.accept(command, deadline))
          .begin();
    });
  }

  private void decide(
      MemberChange change,
      MemberCommand.Change command,
      long deadline,
      Consumer<Outcome<MemberAnswer>> reply) {
    Predicate<Group<?, ?>> reached =
        group -> needsNothing(command, group) || hasReached(group, change.reached());
    cluster.submit(
        command.encode(),
        outcome -> {
          Outcome<MemberAnswer> decided = outcome.map(MemberAnswer.class::cast);
          if (decided instanceof Outcome.Done(MemberAnswer.Members _, _)) {
            await(
                new PendingAnswer(reached, () -> reply.accept(decided)),
                deadline,
                () -> reply.accept(new Outcome.Done<>(delays(reached), 0)));
          } else {
            reply.accept(decided);
          }
        });
  }

  private boolean needsNothing(MemberCommand.Change command, Group<?, ?> group) {
    return switch (command) {
      case MemberCommand.Promote _ -> state.limitsVotersOf(group.number());
      // A waiting server may replace the added member before the next check.
      case MemberCommand.Add add -> state.hasRemoved(add.member().id());
      case MemberCommand.Remove _, MemberCommand.Replace _, MemberCommand.Move _ -> false;
    };
  }

  private void await(PendingAnswer answer, long deadline, Runnable onTimeout) {
    pendingAnswers.add(answer);
    scheduler.schedule(
        Duration.ofNanos(Math.max(0, deadline - scheduler.nanoTime())),
        () -> {
          if (pendingAnswers.remove(answer)) {
            onTimeout.run();
          }
        });
  }

  /// What the groups wait for that have not adopted the change.
  private MemberAnswer delays(Predicate<Group<?, ?>> reached) {
    List<Member> members = state.members();
    return new MemberAnswer.NotFollowed(
        Stream.concat(keyspaces.get().values().stream(), Stream.of(cluster))
            .filter(reached.negate())
            .map(group ->
                GroupDelay.of(
                    group, state.limitsVotersOf(group.number()) ? List.of() : members, names))
            .toList());
  }

  // ---- draining

  private boolean isDraining(NodeId member) {
    return state.isDraining(member.value());
  }

  private Outcome<MemberAnswer> currentMembers() {
    return new Outcome.Done<>(new MemberAnswer.Members(state.members()), 0);
  }

  private void setDraining(
      NodeId member, boolean isDraining, Consumer<Outcome<MemberAnswer>> onFailure, Runnable done) {
    cluster.submit(
        new PlacementCommand.SetDraining(member, isDraining).encode(),
        outcome -> {
          if (outcome instanceof Outcome.Done(PlacementAnswer.Changed _, _)) {
            done.run();
          } else {
            onFailure.accept(outcome.map(_ -> MemberAnswer.Refusal.NOT_FOUND));
          }
        });
  }

  /// Waits for half of the remaining time, so that etcdctl gets the answer before its own timeout.
  private void answerWhenRemoved(
      NodeId member, MemberChange removal, long deadline, Consumer<Outcome<MemberAnswer>> reply) {
    List<NextStep.Wait> waits = new ArrayList<>();
    views.accept(view -> waits.addAll(new Planner(view).obstaclesToRemovalOf(member)));
    BooleanSupplier isRemoved = () -> state.hasRemoved(member.value());
    Predicate<Group<?, ?>> reached =
        group -> isRemoved.getAsBoolean() && hasReached(group, removal.reached());
    await(
        new PendingAnswer(reached, () -> reply.accept(currentMembers())),
        deadline - (deadline - scheduler.nanoTime()) / 2,
        () -> {
          MemberAnswer unfinished =
              isDraining(member) ? draining(member, waits) : MemberAnswer.Refusal.CHANGED;
          reply.accept(
              new Outcome.Done<>(isRemoved.getAsBoolean() ? delays(reached) : unfinished, 0));
        });
  }

  /// @param waits empty if the poll has not ended yet
  private MemberAnswer draining(NodeId member, List<NextStep.Wait> waits) {
    return new MemberAnswer.Draining(
        groupsThatNeed(member),
        waits.stream()
            .filter(
                wait -> wait.obstacle() != Obstacle.MOVE && wait.obstacle() != Obstacle.OTHER_MOVES)
            .findFirst()
            .map(wait ->
                "%s (for %s, %s)"
                    .formatted(
                        wait.obstacle().cause(), wait.group().name(), wait.obstacle().nextStep())));
  }

  /// The names of the groups in which the planner has to replace a member before its removal.
  private List<String> groupsThatNeed(NodeId member) {
    Stream<String> placed =
        state.catalogue().entries().stream()
            .filter(
                entry -> !entry.placement().isEverywhere() && entry.placement().isHeldBy(member))
            .map(entry -> "keyspace " + entry.name());
    Stream<String> own =
        Stream.concat(keyspaces.get().values().stream(), Stream.of(cluster))
            .filter(group ->
                state.limitsVotersOf(group.number())
                    && !hasReached(group, now -> !now.isVoter(member)))
            .map(group -> GroupDelay.name(group, names));
    return Stream.concat(placed, own).toList();
  }

  private boolean isDrained(NodeId member) {
    return isDraining(member) && groupsThatNeed(member).isEmpty();
  }

  private void removeDrainedMember() {
    List<NodeId> drained =
        state.placementSettings().draining().stream().filter(this::isDrained).toList();
    if (drained.isEmpty()) {
      return;
    }
    NodeId member = drained.get(Math.floorMod(drainedRemovals++, drained.size()));
    isRemovingDrained = true;
    views.accept(view -> {
      if (risksMajority(member, view)) {
        scheduler.schedule(rules.electionTimeout, () -> isRemovingDrained = false);
      } else {
        removeDrained(member);
      }
    });
  }

  private static boolean risksMajority(NodeId member, ClusterView view) {
    return new Planner(view)
        .obstaclesToRemovalOf(member).stream()
            .anyMatch(wait -> wait.obstacle() == Obstacle.MAJORITY_AT_RISK);
  }

  private void removeDrained(NodeId member) {
    check(
        MemberChange.remove(member.value(), rules),
        _ -> isRemovingDrained = false,
        (command, _) -> {
          if (isDrained(member)) {
            cluster.submit(command.encode(), _ -> isRemovingDrained = false);
          } else {
            isRemovingDrained = false;
          }
        });
  }

  // ---- following the member list

  /// Does the next steps: passes the addresses of the members to the node, advances the groups that
  /// this node leads, and sends the answers that are due. Called periodically on the node's thread.
  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  public void reconcile() {
    MemberList memberList = state.memberList();
    List<Group<?, ?>> groups = keyspaces.get().values();
    if (memberList != knownMembers) {
      knownMembers = memberList;
      memberList.members().forEach(this::locate);
    }
    forced.reconcile();
    driver.reconcile();
    if (!isRemovingDrained && cluster.status().engine().leads()) {
      removeDrainedMember();
    }
    List<PendingAnswer> done =
        pendingAnswers.stream()
            .filter(each -> groups.stream().allMatch(each.reached) && each.reached.test(cluster))
            .toList();
    pendingAnswers.removeAll(done);
    done.forEach(each -> each.answer.run());
  }

  /// Passes the addresses of a member to the node. Until this server has applied an entry since its
  /// start, the member list is that of a snapshot, and the node may know newer addresses from later
  /// entries. In this case both are tried: entries are applied only with a leader, and the leader
  /// may be reachable only at the newer address.
  private void locate(Member member) {
    NodeId id = new NodeId(member.id());
    List<HostPort> addresses = member.peerAddresses();
    if (cluster.status().appliedIndex() == snapshotIndex) {
      List<HostPort> known = node.addresses().getOrDefault(id, List.of());
      addresses = Stream.concat(known.stream(), addresses.stream()).distinct().toList();
    }
    node.locate(id, addresses);
  }

  /// Whether a removed member may be shut down, as far as this group is concerned. Multi-Paxos
  /// applies a configuration only when the new members know it durably.
  private static boolean hasReached(Group<?, ?> group, Predicate<Configuration> reached) {
    ReplicaStatus replica = group.status();
    Engine.Status status = replica.engine();
    return MemberDriver.isSettled(status)
        && status.configurationIndex() <= replica.appliedIndex()
        && reached.test(status.configuration());
  }
}
