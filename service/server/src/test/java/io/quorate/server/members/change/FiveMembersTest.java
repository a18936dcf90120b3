package io.quorate.server.members.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.MemberSteps;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.GroupView;
import io.quorate.server.members.facts.MemberFacts;
import io.quorate.server.members.facts.MemberFacts.Contact;
import io.quorate.server.members.facts.OwnVoters;
import io.quorate.server.members.facts.TestViews;
import io.quorate.server.members.placement.NextStep;
import io.quorate.server.members.placement.Planner;
import io.quorate.testsupport.SlowTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Five members in three zones, each up, down, behind or draining, with the cluster state and one
/// tenant. The planner, the catalogue and the goals of the driver are the real ones. The leader's
/// last check is modelled: to it, a voter that is behind is available.
@SlowTest
class FiveMembersTest {
  private enum State {
    UP,
    DOWN,
    BEHIND,
    DRAINING
  }

  private static final String ZONES = "aabbc";
  private static final int STEPS_MAX = 100;

  /// @param holders all placements of three are like one of the first three; empty for all members
  @ParameterizedTest
  @CsvSource({
    "135, 3",
    "123, 3",
    "125, 3",
    "12345, 5",
    "12345, 3",
    "135, 5",
    "135, 1",
    "135, 0",
    "'', 3",
    "'', 0"
  })
  void no_step_loses_a_working_majority_and_the_steps_converge(String holders, int replicas) {
    for (Contact ofDown : List.of(Contact.SILENT, Contact.LOST)) {
      for (int states = 0; states < 1 << 10; states++) {
        World world = new World(states, ofDown, holders, replicas);
        world.run();
        world.heal();
        world.run();
        world.requireGoal(replicas);
      }
    }
  }

  private static final class World {
    private final Map<NodeId, State> states = new TreeMap<>();
    private final Map<Long, Configuration> groups = new TreeMap<>();
    private final ClusterState state;
    private final Contact ofDown;
    private final String start;
    private long index = ClusterState.FIRST_INDEX;

    World(int digits, Contact ofDown, String holders, int replicas) {
      this.ofDown = ofDown;
      List<Member> members = new ArrayList<>();
      for (int i = 0; i < ZONES.length(); i++) {
        states.put(new NodeId(i + 1), State.values()[(digits >> (2 * i)) & 3]);
        members.add(new Member(i + 1, "n" + (i + 1), List.of(), List.of(), false));
      }
      List<NodeId> placed = holders.chars().mapToObj(digit -> new NodeId(digit - '0')).toList();
      this.start = states + " " + ofDown;
      this.state =
          new ClusterState(
              members,
              AuthState.INITIAL,
              Catalogue.INITIAL.with(
                  TestViews.tenant("blue", 1000, Placement.of(replicas, placed))));
      groups.put(1L, Configuration.of(states.keySet()));
      groups.put(1000L, Configuration.of(placed.isEmpty() ? states.keySet() : placed));
      apply(
          new PlacementCommand.Configure(
              Optional.of(replicas), Optional.empty(), Optional.empty(), Optional.empty()));
      states.forEach((id, each) -> {
        apply(new PlacementCommand.SetZone(id, String.valueOf(ZONES.charAt((int) id.value() - 1))));
        apply(new PlacementCommand.SetDraining(id, each == State.DRAINING));
      });
    }

    private void apply(ClusterCommand command) {
      ClusterAnswer answer = state.apply(++index, command.encode());
      if (answer instanceof Enum<?>) {
        throw new AssertionError("%s: %s is refused: %s".formatted(start, command, answer));
      }
    }

    void heal() {
      states.replaceAll((_, each) -> each == State.DRAINING ? each : State.UP);
    }

    void run() {
      for (int steps = 0; drive(1000) || drive(1) || plan(); steps++) {
        if (steps > STEPS_MAX) {
          throw new AssertionError(start + ": the steps do not end");
        }
      }
    }

    private boolean works(NodeId member) {
      return states.get(member) == State.UP || states.get(member) == State.DRAINING;
    }

    private KeyspaceEntry entry(long group) {
      return state.catalogue().ofGroup(group).orElseThrow();
    }

    /// Checks each step that the leader would permit, and takes the last one.
    private boolean drive(long group) {
      Configuration current = groups.get(group);
      if (!current.isQuorum(this::works)) {
        return false;
      }
      KeyspaceEntry entry = entry(group);
      List<Configuration> steps =
          MemberSteps.next(
              current,
              ListedMembers.wantedFor(current, entry, state.placementSettings(), state.members()));
      if (steps.isEmpty() && entry.placement().isMoving() && groups.get(1L).isQuorum(this::works)) {
        apply(new KeyspaceCommand.Settle(group, entry.placement().version(), index));
        return true;
      }
      for (Configuration next : steps) {
        if (next.voters().stream().allMatch(id -> current.isVoter(id) || works(id))
            && next.isQuorum(id -> states.get(id) != State.DOWN)) {
          if (!next.isQuorum(this::works)) {
            throw new AssertionError(
                "%s: group %d goes from %s to %s".formatted(start, group, current, next));
          }
          groups.put(group, next);
        }
      }
      return !groups.get(group).equals(current);
    }

    private boolean plan() {
      if (!groups.get(1L).isQuorum(this::works)) {
        return false;
      }
      ClusterView view = view();
      Planner planner = new Planner(view);
      for (GroupView group : view.groups()) {
        if (planner.stepFor(group) instanceof NextStep.Move move) {
          apply(move.command());
          return true;
        }
      }
      for (NodeId member : state.placementSettings().draining()) {
        if (planner.obstaclesToRemovalOf(member).isEmpty()) {
          apply(new MemberCommand.Remove(state.membersVersion(), member.value(), true));
          return true;
        }
      }
      return false;
    }

    private ClusterView view() {
      PlacementSettings settings = state.placementSettings();
      List<MemberFacts> facts =
          state.members().stream()
              .map(member ->
                  MemberFacts.of(
                      member,
                      settings,
                      states.get(new NodeId(member.id())) == State.DOWN ? ofDown : Contact.ANSWERS))
              .toList();
      Set<NodeId> behind =
          states.keySet().stream().filter(id -> !works(id)).collect(Collectors.toSet());
      return TestViews.cluster(
          facts,
          groups.keySet().stream()
              .map(group ->
                  TestViews.group(entry(group), groups.get(group), settings, facts, behind))
              .toList(),
          settings,
          OwnVoters.countByZones(settings, state.members()));
    }

    /// If all members drain, none can take the data.
    void requireGoal(int replicas) {
      List<NodeId> staying =
          states.keySet().stream().filter(id -> states.get(id) == State.UP).toList();
      if (staying.isEmpty()) {
        return;
      }
      List<NodeId> voters = groups.get(1000L).voters();
      assertThat(state.memberIds()).as(start).isEqualTo(staying);
      assertThat(groups.get(1L).members()).as(start).isEqualTo(staying);
      assertThat(entry(1000).placement().isMoving()).as(start).isFalse();
      assertThat(voters)
          .as(start)
          .isSubsetOf(staying)
          .hasSize(replicas == 0 ? staying.size() : Math.min(replicas, staying.size()));
      assertThat(zones(voters)).as(start).isEqualTo(Math.min(voters.size(), zones(staying)));
    }

    private long zones(List<NodeId> members) {
      return members.stream().map(state.placementSettings()::zoneOf).distinct().count();
    }
  }
}
