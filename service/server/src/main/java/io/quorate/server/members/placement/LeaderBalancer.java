package io.quorate.server.members.placement;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import io.quorate.server.members.facts.MemberFacts;
import io.quorate.server.members.facts.PlacementReport;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Evens out the numbers of keyspaces that the members lead. Once in an election timeout, a server
/// transfers a few leaderships to voters that lead at least two fewer, so transfers come to rest.
///
/// Load comes before numbers: a busy keyspace goes to a voter with clearly less
/// [load][LeaderLoads], and no transfer for numbers makes the loads less even.
///
/// A server sees the leaders of the keyspaces that it hosts. [PlacementRounds] tells it the others.
/// A leader that an operator has chosen stays, as do those of the cluster's own groups.
///
/// It follows the leaders in the visits of their keyspaces. Used on the node's thread.
public final class LeaderBalancer implements KeyspaceDuty {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);
  private static final String LEADERS_METHOD = "placement.leaders";
  private static final String KEEP_METHOD = "placement.keep-leader";

  /// A new leadership stays for so many rounds. By then the former leader has said whether an
  /// operator has chosen it.
  private static final int ROUNDS_LED_MIN = 3;

  /// A round closes this part of the gap to the member that leads least. The other members see the
  /// same gap, and must not overshoot together.
  private static final int GAP_DIVISOR = 8;

  /// Transfers of one round begin together, and must not delay the other keyspaces.
  private static final int TRANSFERS_PER_ROUND_MAX = 8;

  /// In place of a count or a load, for a member that must not get a leadership.
  private static final int EXCLUDED = Integer.MAX_VALUE;

  /// @param movableFrom the first round in which the leadership may be transferred
  private record Leadership(Keyspace keyspace, long epoch, long movableFrom) {}

  private final ClusterState state;
  private final Function<String, Optional<Keyspace>> hosted;
  private final LongSupplier layoutVersion;
  private final MemberCalls calls;
  private final LeaderLoads loads;
  private final Duration electionTimeout;
  private final boolean countsDefault;
  private final SortedMap<Long, Leadership> leaderships = new TreeMap<>();
  private final LeaderCounts counts = new LeaderCounts();

  /// The hosted tenants that are not on all members.
  private final Set<Keyspace> placed = new HashSet<>();

  private int announcedChecksum;
  private long announcedInRound;
  private long round;
  private long nextRoundForLoad;
  private boolean canCallMembers;

  // The layout of the last search for a surplus, or -1 if it is outdated, and its result.
  private long surveyedVersion;
  private boolean hasSurplus;
  private long surveyedMembers;

  /// @param layoutVersion see [io.quorate.server.keyspace.KeyspaceVisits#layoutVersion]
  /// @param countsDefault whether the leader of the default keyspace should lead one keyspace less
  public LeaderBalancer(
      ClusterState state,
      Function<String, Optional<Keyspace>> hosted,
      LongSupplier layoutVersion,
      MemberCalls calls,
      LeaderLoads loads,
      Duration electionTimeout,
      boolean countsDefault) {
    this.state = state;
    this.hosted = hosted;
    this.layoutVersion = layoutVersion;
    this.calls = calls;
    this.loads = loads;
    this.electionTimeout = electionTimeout;
    this.countsDefault = countsDefault;
    serve(
        LEADERS_METHOD,
        leaders -> {
          counts.announce(leaders);
          announcedChecksum = PlacementReport.encode(leaders).crc32c();
          announcedInRound = round;
          surveyedVersion = -1;
        });
    serve(KEEP_METHOD, chosen -> keep(chosen.keySet()));
  }

  /// To be called regularly.
  ///
  /// @param uptimeNanos the time of the node
  /// @param canCallMembers whether the cluster version allows [MemberCalls]
  /// @param areLoadsKnown whether all members send their loads
  public void reconcile(long uptimeNanos, boolean canCallMembers, boolean areLoadsKnown) {
    this.canCallMembers = canCallMembers;
    long dueRound = uptimeNanos / electionTimeout.toNanos();
    if (dueRound == round) {
      return;
    }
    round = dueRound;
    if (counts.hasAnnouncement() && round - announcedInRound > ROUNDS_LED_MIN) {
      counts.announce(Map.of());
      announcedChecksum = 0;
      surveyedVersion = -1;
    }
    if (surveyedVersion != layoutVersion.getAsLong() || surveyedMembers != state.membersVersion()) {
      surveyedMembers = state.membersVersion();
      surveyedVersion = layoutVersion.getAsLong();
      hasSurplus = surplus(counts.byMember()).findAny().isPresent();
    }
    List<Keyspace> busiest = loads.update(areLoadsKnown);
    if (round >= nextRoundForLoad && busiest.stream().anyMatch(this::transferForLoad)) {
      nextRoundForLoad = round + ROUNDS_LED_MIN; // until the target has sent its new load
    } else if (hasSurplus && (placed.isEmpty() || counts.hasAnnouncement())) {
      transferSurplus();
    }
  }

  private void transferSurplus() {
    Map<NodeId, Integer> busy = countsOfCandidates();
    int own = busy.getOrDefault(calls.self(), 0);
    int begun = 0;
    for (var movable = surplus(busy).filter(this::isMovable).iterator(); movable.hasNext(); ) {
      Keyspace keyspace = movable.next().keyspace;
      NodeId target = transferForCount(keyspace, busy).orElse(null);
      if (target != null) {
        begun++;
        int gap = own - busy.merge(target, 1, Integer::sum);
        // After a busy keyspace has moved, the loads are outdated.
        if (begun >= Math.min(gap / GAP_DIVISOR, TRANSFERS_PER_ROUND_MAX)
            || loads.isBusy(keyspace)) {
          return;
        }
      }
    }
  }

  private boolean transferForLoad(Keyspace keyspace) {
    Leadership leadership = leaderships.get(keyspace.entry().group());
    if (leadership == null || !isMovable(leadership)) {
      return false;
    }
    Map<NodeId, Integer> candidates = countsOfCandidates();
    Map<NodeId, Integer> busy = new TreeMap<>();
    for (NodeId voter : keyspace.status().engine().configuration().allVoters()) {
      boolean isTarget =
          candidates.getOrDefault(voter, 0) != EXCLUDED && loads.isImprovedBy(keyspace, voter);
      busy.put(voter, isTarget || voter.equals(calls.self()) ? loads.loadOf(voter) : EXCLUDED);
    }
    return keyspace.keys().group().transferToLessBusy(busy).isPresent();
  }

  private Optional<NodeId> transferForCount(Keyspace keyspace, Map<NodeId, Integer> candidates) {
    Map<NodeId, Integer> busy = new TreeMap<>(candidates);
    keyspace.status().engine().configuration().allVoters().stream()
        .filter(voter -> !voter.equals(calls.self()) && loads.isWorsenedBy(keyspace, voter))
        .forEach(voter -> busy.put(voter, EXCLUDED));
    return keyspace.keys().group().transferToLessBusy(busy);
  }

  /// A member that stops or has just died leads least, and its groups may not know why. A transfer
  /// to it would block writes for an election timeout, so each member that [should not
  /// lead][MemberFacts#canLead] counts as the busiest.
  private Map<NodeId, Integer> countsOfCandidates() {
    Map<NodeId, Integer> busy = new TreeMap<>(counts.byMember());
    for (Member member : state.members()) {
      NodeId id = new NodeId(member.id());
      if (id.equals(calls.self())) {
        continue;
      }
      boolean isSuspected = canCallMembers && calls.isSuspected(id);
      if (isSuspected) {
        calls.recheck(id);
      }
      MemberFacts.Contact contact =
          isSuspected ? MemberFacts.Contact.SILENT : MemberFacts.Contact.ANSWERS;
      if (!MemberFacts.of(member, state.placementSettings(), contact).canLead()) {
        busy.put(id, EXCLUDED);
      }
    }
    return busy;
  }

  /// The leaderships of this server in keyspaces with a voter that leads at least two fewer.
  private Stream<Leadership> surplus(Map<NodeId, Integer> busy) {
    int most = busy.getOrDefault(calls.self(), 0) - 2;
    List<NodeId> lessBusy =
        state.memberIds().stream().filter(id -> busy.getOrDefault(id, 0) <= most).toList();
    return lessBusy.isEmpty()
        ? Stream.empty()
        : leaderships.values().stream()
            .filter(each ->
                !Collections.disjoint(
                    each.keyspace.status().engine().configuration().voters(), lessBusy));
  }

  private boolean isMovable(Leadership leadership) {
    return round >= leadership.movableFrom
        && leadership.keyspace.entry().placement().leaving().isEmpty();
  }

  /// Measures the load, and tells the leader that an operator has chosen it.
  @Override
  public void perform(Keyspace keyspace) {
    loads.sample(keyspace);
    follow(keyspace);
    if (isPending(keyspace)) {
      keyspace
          .requests()
          .takeChosenLeader()
          .filter(_ -> canCallMembers && isBalanced(keyspace))
          .ifPresent(leader ->
              send(
                  leader,
                  KEEP_METHOD,
                  PlacementReport.encode(Map.of(keyspace.entry().group(), leader))));
    }
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    return keyspace.requests().hasChosenLeader();
  }

  @Override
  public void forget(Keyspace keyspace) {
    loads.forget(keyspace);
    counts.forget(keyspace.entry().group());
    leaderships.remove(keyspace.entry().group());
    placed.remove(keyspace);
  }

  private static boolean isBalanced(Keyspace keyspace) {
    return keyspace.entry().isTenant();
  }

  private void follow(Keyspace keyspace) {
    long group = keyspace.entry().group();
    Engine.Status status = keyspace.status().engine();
    boolean isBalanced = isBalanced(keyspace);
    if (isBalanced || (countsDefault && keyspace.entry().isDefault())) {
      status
          .leader()
          .ifPresentOrElse(leader -> counts.see(group, leader), () -> counts.forget(group));
    } else {
      counts.exclude(group);
    }
    if (isBalanced && !keyspace.entry().placement().isEverywhere()) {
      placed.add(keyspace);
    } else {
      placed.remove(keyspace);
    }
    Leadership known = leaderships.get(group);
    if (!isBalanced || !status.leads()) {
      leaderships.remove(group);
    } else if (known == null || known.epoch != status.epoch()) {
      leaderships.put(group, new Leadership(keyspace, status.epoch(), round + 1 + ROUNDS_LED_MIN));
    }
  }

  private void keep(Set<Long> groups) {
    for (long group : groups) {
      state
          .catalogue()
          .ofGroup(group)
          .flatMap(entry -> hosted.apply(entry.name()))
          .filter(keyspace -> keyspace.entry().group() == group)
          .ifPresent(keyspace ->
              leaderships.put(
                  group,
                  new Leadership(keyspace, keyspace.status().engine().epoch(), Long.MAX_VALUE)));
    }
  }

  // ---- calls, whose requests are leaders by group

  /// Identifies the announcement that this server has; 0 without one.
  int announcedChecksum() {
    return announcedChecksum;
  }

  /// The planner has polled this server. It replaces an announcement that is outdated, so the
  /// present one stays valid.
  void confirmAnnouncement() {
    announcedInRound = round;
  }

  /// Tells the members who leads the keyspaces that they do not host, unless they know it.
  void announce(PlacementReport report, List<NodeId> members) {
    Bytes leaders = report.encodedLeaders();
    members.stream()
        .filter(member -> report.lacksAnnouncement(member, leaders.crc32c()))
        .forEach(member -> send(member, LEADERS_METHOD, leaders));
  }

  private void send(NodeId member, String method, Bytes leaders) {
    calls.call(member, method, leaders, electionTimeout.multipliedBy(ROUNDS_LED_MIN), _ -> {});
  }

  private void serve(String method, Consumer<Map<Long, NodeId>> receiver) {
    calls.serve(
        method,
        (caller, request, respond) -> {
          try {
            Decoder<IOException> in = Decoder.of(request, IOException::new);
            Map<Long, NodeId> leaders = new TreeMap<>();
            for (int count = in.u32(); count > 0; count--) {
              leaders.put(in.u64(), new NodeId(in.u64()));
            }
            receiver.accept(leaders);
          } catch (IOException e) {
            LOG.warn("cannot read the leaders from member {}: {}", caller, e.getMessage());
          }
          respond.accept(Bytes.EMPTY);
        });
  }
}
