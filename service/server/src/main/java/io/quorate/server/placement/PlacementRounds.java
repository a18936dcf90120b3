package io.quorate.server.placement;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.event.EventNames;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceAnswer;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementAnswer;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [Planner] while this server leads the group `cluster`, if the cluster uses placement or
/// has to choose its [OwnVoters]. A round polls the members and submits at most one move. A new
/// leader counts the silence of members from its first round, so it replaces no member early.
///
/// While the placement is at rest, a round only asks for changes, and plans nothing without one.
/// Used on the node's thread.
public final class PlacementRounds {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementRounds.class);

  /// A leader of release 0.5 would undo the choice of voters by zones.
  private static final ClusterVersion VOTERS_BY_ZONES = new ClusterVersion(0, 6);

  /// After so many election timeouts of silence, moves to a member are cancelled.
  private static final int DOWN_TIMEOUTS = 10;

  /// Sizes and rates cause no new report, so all are fetched again after so many rounds at rest.
  private static final int RESTING_ROUNDS_MAX = 30;

  /// The inputs of a round that has found no move, while none was under way.
  private record Rest(PlacementReport report, List<MemberState> members, GroupState ownGroups) {}

  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final MemberPoll poll;
  private final LeaderBalancer leaders;
  private final Scheduler scheduler;
  private final Duration electionTimeout;
  private final EventNames names;
  private final Map<NodeId, Long> silentSinceNanos = new HashMap<>();
  private final MoveDeadlines deadlines = new MoveDeadlines();
  private final ZoneWait zoneWait;
  private Catalogue seenCatalogue = Catalogue.INITIAL;
  private PlacementSettings seenSettings = PlacementSettings.DEFAULT;
  private boolean usesPlacement;
  private int ownVoters = OwnVoters.ALL;
  private boolean isRoundOpen;
  private long nextRoundNanos;
  private @Nullable Rest rest;
  private int restingRounds;

  public PlacementRounds(
      ClusterState state,
      Group<ClusterState, ClusterAnswer> cluster,
      MemberPoll poll,
      LeaderBalancer leaders,
      Scheduler scheduler,
      Duration electionTimeout,
      EventNames names) {
    this.state = state;
    this.cluster = cluster;
    this.poll = poll;
    this.leaders = leaders;
    this.scheduler = scheduler;
    this.electionTimeout = electionTimeout;
    this.names = names;
    this.zoneWait = new ZoneWait(electionTimeout.multipliedBy(DOWN_TIMEOUTS));
  }

  /// Begins a round after each change of the placements, and after each election timeout.
  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  public void reconcile(ClusterVersion version) {
    long now = scheduler.nanoTime();
    if (seenCatalogue != state.catalogue() || seenSettings != state.placementSettings()) {
      seenCatalogue = state.catalogue();
      seenSettings = state.placementSettings();
      usesPlacement = state.usesPlacement();
      nextRoundNanos = now;
      rest = null;
    }
    boolean leads = cluster.status().engine().leads();
    if (!leads) {
      zoneWait.clear();
    } else if (version.isBefore(VOTERS_BY_ZONES)) {
      ownVoters = OwnVoters.count(seenSettings, state.members());
    } else if (zoneWait.lasts(seenSettings, state.members(), now)) {
      ownVoters = OwnVoters.countWithoutLowering(seenSettings, state.members());
    } else {
      ownVoters = OwnVoters.countByZones(seenSettings, state.members());
    }
    if (!leads || (!usesPlacement && ownVoters == OwnVoters.ALL)) {
      silentSinceNanos.clear();
      deadlines.clear();
      rest = null;
    } else if (!isRoundOpen && now - nextRoundNanos >= 0) {
      isRoundOpen = true;
      nextRoundNanos = now + electionTimeout.toNanos();
      Catalogue basis = seenCatalogue;
      if (++restingRounds >= RESTING_ROUNDS_MAX) {
        restingRounds = 0;
        rest = null;
      }
      poll.askForChanges(
          rest == null ? PlacementReport.NONE : rest.report,
          electionTimeout,
          report -> plan(basis, report));
    }
  }

  /// @param basis the catalogue from before the poll, so that no report is older than the placement
  ///   that a move expects
  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  private void plan(Catalogue basis, PlacementReport report) {
    leaders.announce(report, state.memberIds());
    silentSinceNanos.keySet().removeIf(report::isUp);
    List<MemberState> members = report.members(state, this::livenessOfSilent);
    Rest inputs = new Rest(report, members, ownGroups());
    if (inputs.equals(rest)) {
      isRoundOpen = false;
      return;
    }
    List<GroupState> groups = new ArrayList<>(report.keyspaces(basis));
    groups.addFirst(inputs.ownGroups);
    PlacementSettings settings = state.placementSettings();
    deadlines.advance(scheduler.nanoTime(), members, groups, report).forEach(this::warn);
    Optional<Planner.Move> move =
        new Planner(members.stream().map(deadlines::restrict).toList(), groups)
            .next(settings.paused() ? 0 : settings.concurrentMoves());
    boolean isAtRest =
        move.isEmpty()
            && basis == seenCatalogue
            && groups.stream().noneMatch(group -> group.placement().isMoving());
    rest = isAtRest ? inputs : null;
    move.filter(_ -> cluster.status().engine().leads())
        .ifPresentOrElse(this::submit, () -> isRoundOpen = false);
  }

  private void warn(MoveDeadlines.Miss miss) {
    LOG.warn(
        "member {} has not caught up with {} in {} s, and gets no replicas for {} minutes; check its log, disk and network",
        describe(Set.of(miss.member())),
        names.group(miss.group()).orElse("group " + miss.group()),
        miss.limit().toSeconds(),
        miss.pause().toMinutes());
  }

  private MemberState.Liveness livenessOfSilent(NodeId member) {
    long now = scheduler.nanoTime();
    Duration silence = Duration.ofNanos(now - silentSinceNanos.computeIfAbsent(member, _ -> now));
    if (silence.compareTo(state.placementSettings().replaceAfter()) >= 0) {
      return MemberState.Liveness.LOST;
    }
    return silence.compareTo(electionTimeout.multipliedBy(DOWN_TIMEOUTS)) >= 0
        ? MemberState.Liveness.DOWN
        : MemberState.Liveness.SILENT;
  }

  /// The voters of the cluster's own groups are planned like the replicas of one keyspace.
  private GroupState ownGroups() {
    PlacementSettings settings = state.placementSettings();
    List<NodeId> voters = cluster.status().engine().configuration().voters();
    SortedSet<NodeId> chosen = settings.voters();
    boolean isMoving = !chosen.isEmpty() && !chosen.equals(new TreeSet<>(voters));
    Placement placement = new Placement(ownVoters, chosen, new TreeSet<>(), isMoving, 0, 0);
    return new GroupState(cluster.number(), placement, voters, 0);
  }

  private void submit(Planner.Move move) {
    long group = move.group().number();
    boolean isOwn = group == cluster.number();
    ClusterCommand command =
        isOwn
            ? new PlacementCommand.SetVoters(move.targets())
            : new KeyspaceCommand.Move(group, move.group().placement().version(), move.targets());
    cluster.submit(
        command.encode(),
        outcome -> {
          isRoundOpen = false;
          if (outcome instanceof Outcome.Done(var answer, _)
              && (answer instanceof KeyspaceAnswer.Changed
                  || answer instanceof PlacementAnswer.Changed)) {
            LOG.info(
                "moving {} from {} to {}: {}",
                isOwn
                    ? "the votes of the cluster's own groups"
                    : names.group(group).orElse("group " + group),
                describe(move.group().members()),
                describe(move.targets()),
                move.reason().text);
          }
        });
  }

  private String describe(Set<NodeId> members) {
    return members.isEmpty()
        ? "all members"
        : members.stream()
            .map(id -> names.node(id).orElse(id.toString()))
            .sorted()
            .collect(Collectors.joining(", "));
  }
}
