package io.quorate.server.recovery;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.DurableFiles;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.recovery.GroupExtent;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.runtime.session.Sessions;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.Quota;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.status.GroupNames;
import io.quorate.store.KvStateMachine;
import io.quorate.transaction.DecisionLogMachine;
import io.quorate.transaction.InterruptedTransactions;
import io.quorate.transaction.InterruptedTransactions.Interrupted;
import io.quorate.wal.Identity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Makes a stopped server the only member of its cluster, for the case that a majority of the
/// members is permanently lost. Nothing is changed before [#execute].
public final class QuorumRecovery implements AutoCloseable {
  /// The file in the data directory that describes each recovery.
  public static final String RECORD = "recovered-quorum.txt";

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  /// At most so many keyspaces were created that only the lost members know.
  private static final int LOST_KEYSPACES_MAX = 100;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final StoppedNode node;
  private final ClusterState state = new ClusterState();
  private InterruptedTransactions transactions = new InterruptedTransactions();
  private List<Interrupted> interrupted = List.of();
  private final RevisionJump jump;

  /// What ends the sessions and the history of each keyspace, by group.
  private final SortedMap<Long, List<Bytes>> endings = new TreeMap<>();

  private QuorumRecovery(StoppedNode node) throws IOException {
    this.node = node;
    node.replay(Keyspaces.CLUSTER_GROUP, state);
    this.jump = new RevisionJump(state, node.clusterVersion());
  }

  /// Another member of the cluster.
  ///
  /// @param answers whether one of its peer addresses accepts connections
  public record OtherMember(
      long id, String name, List<String> peerUrls, boolean voter, boolean answers) {
    public OtherMember {
      peerUrls = List.copyOf(peerUrls);
    }
  }

  /// @param log directory of the server's log
  /// @throws IOException if it cannot be read
  /// @throws RuntimeException if the server is running, or its data are damaged and nothing useful
  ///   is left
  public static QuorumRecovery open(Path log) throws IOException {
    StoppedNode node = StoppedNode.open(log);
    try {
      return new QuorumRecovery(node);
    } catch (IOException | RuntimeException e) {
      node.close();
      throw e;
    }
  }

  public Identity identity() {
    return node.identity();
  }

  /// What is wrong if the server's log is damaged. [#logs] has what is left of it.
  public Optional<String> damage() {
    return node.damage();
  }

  /// The extent of the log of each group, by the name of the group.
  @SuppressWarnings("exports") // the type is exported to the command line
  public SortedMap<String, GroupExtent> logs() {
    SortedMap<Long, String> names = names();
    SortedMap<String, GroupExtent> logs = new TreeMap<>();
    node.groups()
        .forEach((group, extent) ->
            logs.put(
                Optional.ofNullable(names.get(group))
                    .or(() -> GroupNames.of(group, Optional.empty()))
                    .orElse("group " + group),
                extent));
    elsewhere().forEach(entry -> logs.remove(nameOf(entry.name())));
    return logs;
  }

  private SortedMap<Long, String> names() {
    SortedMap<Long, String> names = new TreeMap<>();
    names.put(Keyspaces.CLUSTER_GROUP, Catalogue.CLUSTER_STATE.title());
    state.catalogue().entries().forEach(entry -> names.put(entry.group(), nameOf(entry.name())));
    return names;
  }

  private static String nameOf(String keyspace) {
    return "keyspace " + keyspace;
  }

  /// Names of the groups that should be stored here but are missing.
  public SortedSet<String> missing() {
    return new TreeSet<>(missingGroups().values());
  }

  private SortedMap<Long, String> missingGroups() {
    SortedMap<Long, String> missing = names();
    missing.keySet().removeAll(node.groups().keySet());
    elsewhere().forEach(entry -> missing.remove(entry.group()));
    return missing;
  }

  /// The keyspaces that are on only some members, or are moving.
  private List<KeyspaceEntry> placed() {
    return state.catalogue().entries().stream()
        .filter(entry -> !entry.placement().isEverywhere() || entry.placement().isMoving())
        .toList();
  }

  /// Those of [#placed] of which this server has no replica, or one that has received nothing yet.
  /// A restored default keyspace counts, too: it has data, and must not open without them.
  private List<KeyspaceEntry> elsewhere() {
    SortedMap<Long, GroupExtent> stored = node.groups();
    stored.values().removeIf(extent -> extent.members().equals(Configuration.UNKNOWN));
    return Stream.concat(
            state.catalogue().entries().stream().filter(KeyspaceEntry::isRestoredDefault),
            placed().stream())
        .filter(entry -> !entry.placement().isHeldBy(self()) || !stored.containsKey(entry.group()))
        .toList();
  }

  private NodeId self() {
    return new NodeId(identity().nodeId());
  }

  /// Whether the server is a voting member, as far as it knows. Placement can make such a member a
  /// learner of single groups, which [#plan] names.
  public boolean isVoter() {
    if (!state.placementSettings().voters().isEmpty()) {
      return state.members().stream()
          .anyMatch(member -> member.id() == self().value() && !member.learner());
    }
    SortedMap<Long, GroupExtent> groups = node.groups();
    placed().forEach(entry -> groups.remove(entry.group()));
    elsewhere().forEach(entry -> groups.remove(entry.group()));
    groups.keySet().removeIf(state.catalogue()::hasDropped);
    return groups.values().stream().allMatch(extent -> extent.members().isVoter(self()));
  }

  /// Whether a member that is no learner counts for the majority of the cluster's own groups.
  private boolean votesForCluster(NodeId member) {
    GroupExtent cluster = node.groups().get(Keyspaces.CLUSTER_GROUP);
    return state.placementSettings().voters().isEmpty()
        || cluster == null
        || cluster.members().isVoter(member);
  }

  /// The other members, as known by this server. Tries to connect to each of them.
  public List<OtherMember> others() {
    List<OtherMember> others = new ArrayList<>();
    for (Member member : state.members()) {
      if (member.id() != identity().nodeId()) {
        others.add(
            new OtherMember(
                member.id(),
                member.name(),
                member.peerUrls(),
                !member.learner() && votesForCluster(new NodeId(member.id())),
                member.peerAddresses().stream().anyMatch(QuorumRecovery::listens)));
      }
    }
    return others;
  }

  private static boolean listens(HostPort address) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(address.host(), address.port()),
          Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// What the server has and what may be lost, for the operator.
  public List<String> plan(List<OtherMember> others) {
    List<String> lines = new ArrayList<>();
    damage()
        .ifPresent(damage ->
            lines.add(
                "The data are damaged, and entries after the following ones may be lost: "
                    + damage));
    lines.add("Plan: %s becomes the only member.".formatted(identity()));
    logs()
        .forEach((name, extent) ->
            lines.add(
                "  %s: %s%s"
                    .formatted(
                        name,
                        extent,
                        extent.members().isVoter(self())
                            ? ""
                            : "; this server does not vote there, and may be far behind")));
    missing()
        .forEach(
            name -> lines.add("  %s: no data on this server; it becomes empty".formatted(name)));
    elsewhere().forEach(entry -> lines.add(planFor(entry)));
    for (OtherMember other : others) {
      lines.add(
          "  %x (%s) at %s is removed; %s"
              .formatted(
                  other.id(),
                  other.name().isEmpty() ? "never started" : other.name(),
                  String.join(",", other.peerUrls()),
                  other.answers() ? "something answers there" : "nothing answers there"));
    }
    lines.add(
        "Entries that only the lost members had are lost, even if they were acknowledged. Entries"
            + " above that may not be committed yet become committed.");
    if (state.catalogue().entries().stream().anyMatch(KeyspaceEntry::servesZooKeeper)) {
      lines.add(
          "ZooKeeper's sessions expire. Locks in lost entries are free at once: start this server only when their holders have stopped or timed out.");
    }
    return lines;
  }

  /// What becomes of the revisions, for the operator.
  ///
  /// @param addedRevisions see [#execute(long)]
  public String planOfRevisions(long addedRevisions) {
    return jump.plan(addedRevisions);
  }

  private String planFor(KeyspaceEntry entry) {
    List<String> holders =
        state.members().stream()
            .filter(member ->
                member.id() != self().value()
                    && entry.placement().isHeldBy(new NodeId(member.id())))
            .map(member -> "%x (%s)".formatted(member.id(), member.name()))
            .toList();
    return ("  %s: NOT on this server, but on %s; it is closed until 'quorate keyspace restore'."
            + " If one of these members survives, save it there with 'quorate snapshot save FILE --data-dir DIR --keyspace %s'")
        .formatted(
            nameOf(entry.name()),
            holders.isEmpty() ? "no member" : String.join(", ", holders),
            entry.name());
  }

  /// The name of a transaction's state in reports.
  public static String word(Enum<?> state) {
    return state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Why this server must not become the only member, or empty.
  ///
  /// @param othersAreLost whether the operator has confirmed that, although something answers
  public Optional<String> objection(List<OtherMember> others, boolean othersAreLost) {
    int own = votesForCluster(self()) ? 1 : 0;
    long voters = own + others.stream().filter(OtherMember::voter).count();
    long alive = own + others.stream().filter(other -> other.voter() && other.answers()).count();
    if (!isVoter()) {
      return Optional.of("this server is a learner, and its log may be incomplete");
    }
    boolean isAlone = voters == own && damage().isPresent();
    return alive > voters / 2 && !othersAreLost && !isAlone
        ? Optional.of(
            "%d of %d voters are reachable, including this server, which is a majority; start this server instead of recovering, or first stop the servers that have lost their data"
                .formatted(alive, voters))
        : Optional.empty();
  }

  /// This directory, for a comparison with others.
  ///
  /// @param name for the operator
  public SurvivorComparison.Survivor asSurvivor(String name) {
    SortedMap<Long, String> groups = names();
    GroupNames.of(Keyspaces.DECISIONS_GROUP, Optional.empty())
        .ifPresent(decisions -> groups.put(Keyspaces.DECISIONS_GROUP, decisions));
    SortedMap<Long, String> elsewhere = new TreeMap<>();
    elsewhere().forEach(entry -> elsewhere.put(entry.group(), entry.name()));
    groups.keySet().removeAll(elsewhere.keySet());
    return new SurvivorComparison.Survivor(
        name, node.disk(new ClientWrites()), groups, elsewhere, node.generation());
  }

  /// The transactions across keyspaces that may be applied only in part, according to the logs of
  /// this server. Reads all keyspaces.
  ///
  /// @throws IOException if a snapshot cannot be read
  public List<Interrupted> transactions() throws IOException {
    transactions = new InterruptedTransactions();
    SortedMap<Long, String> keyspaces = new TreeMap<>();
    state.catalogue().entries().forEach(entry -> keyspaces.put(entry.group(), entry.name()));
    keyspaces.keySet().retainAll(node.groups().keySet());
    elsewhere().forEach(entry -> keyspaces.remove(entry.group()));
    for (Map.Entry<Long, String> each : keyspaces.entrySet()) {
      long group = each.getKey();
      Sessions<KvStateMachine, ?> state = transactions.replay(each.getValue(), group);
      node.replay(group, state);
      jump.add(group, each.getValue(), state.state().store());
      endings.put(group, state.commandsAfterLoss(1 + RANDOM.nextLong(Long.MAX_VALUE - 1)));
    }
    DecisionLogMachine decisions = new DecisionLogMachine();
    if (node.groups().containsKey(Keyspaces.DECISIONS_GROUP)) {
      node.replay(Keyspaces.DECISIONS_GROUP, decisions);
    }
    interrupted = transactions.list(decisions);
    return interrupted;
  }

  /// As [#execute(long)], and appends the report to [#RECORD]. It is durable before the change, so
  /// that it explains an interrupted one.
  ///
  /// @param cause the command or flag that has asked for the recovery
  public void execute(Path dataFolder, String cause, List<String> report, long addedRevisions)
      throws IOException {
    List<String> lines = new ArrayList<>(List.of(Instant.now() + " " + cause + " started"));
    lines.addAll(report);
    DurableFiles.append(dataFolder.resolve(RECORD), lines);
    execute(addedRevisions);
    DurableFiles.append(dataFolder.resolve(RECORD), List.of(Instant.now() + " done"));
  }

  /// Makes the server the only member and writes this to disk. To be called after [#transactions],
  /// which it ends where their outcome is known.
  ///
  /// Acknowledged entries may be lost. So the sessions of all keyspaces end, and each keyspace gets
  /// another history: clients are told instead of continuing what they have read or written before.
  ///
  /// @param addedRevisions how many revisions each keyspace skips; 0 keeps revisions and history
  public void execute(long addedRevisions) {
    Map<Long, List<Bytes>> commands = jump.ofKeyspaces(addedRevisions);
    transactions
        .completions(interrupted)
        .forEach(
            (group, ends) -> commands.computeIfAbsent(group, _ -> new ArrayList<>()).addAll(ends));
    endings.forEach(
        (group, ending) -> commands.computeIfAbsent(group, _ -> new ArrayList<>()).addAll(ending));
    List<ClusterCommand> changes = new ArrayList<>(removals());
    changes.addAll(jump.ofCluster(addedRevisions, 1 + RANDOM.nextLong(Long.MAX_VALUE - 1)));
    changes.addAll(placementResets());
    changes.addAll(newKeyspaces());
    commands.put(Keyspaces.CLUSTER_GROUP, changes.stream().map(ClusterCommand::encode).toList());
    commands.put(Keyspaces.DECISIONS_GROUP, transactions.fences());
    SortedMap<Long, EngineName> missing = new TreeMap<>();
    missingGroups().keySet().stream()
        .filter(Catalogue::isInitial)
        .forEach(group -> missing.put(group, node.engine(Keyspaces.CLUSTER_GROUP)));
    node.makeOnlyMember(commands, missing);
  }

  private List<MemberCommand> removals() {
    return state.members().stream()
        .map(Member::id)
        .filter(id -> id != identity().nodeId())
        .<MemberCommand>map(id -> new MemberCommand.Remove(Long.MAX_VALUE, id, false))
        .toList();
  }

  /// A draining survivor could take no keyspace, and would be removed when others have joined. With
  /// chosen voters, those would get no vote while moves are paused.
  private List<PlacementCommand> placementResets() {
    List<PlacementCommand> commands = new ArrayList<>();
    if (state.placementSettings().draining().contains(self())) {
      commands.add(new PlacementCommand.SetDraining(self(), false));
    }
    if (!state.placementSettings().voters().isEmpty()) {
      commands.add(new PlacementCommand.SetVoters(new TreeSet<>()));
    }
    return commands;
  }

  /// Moves all keyspaces here, and replaces those without data by new ones. Clients may know
  /// keyspaces that this server does not. So that no new one has the group of such a keyspace, the
  /// next numbers are used up.
  private List<KeyspaceCommand> newKeyspaces() {
    Configuration self = Configuration.of(List.of(new NodeId(identity().nodeId())));
    List<KeyspaceCommand> commands = new ArrayList<>();
    String unused = "lost-" + Long.toHexString(RANDOM.nextLong());
    long next = state.catalogue().lastGroup() + 1;
    for (long group = next; group < next + LOST_KEYSPACES_MAX; group++) {
      commands.add(
          new KeyspaceCommand.Create(
              unused, self, EngineName.RAFT, Quota.NONE, Integer.MAX_VALUE, false));
      commands.add(new KeyspaceCommand.Drop(unused, OptionalLong.of(group)));
    }
    List<KeyspaceEntry> placed = placed();
    List<KeyspaceEntry> elsewhere = elsewhere();
    SortedMap<Long, String> missing = missingGroups();
    for (KeyspaceEntry entry : state.catalogue().entries()) {
      long group = entry.group();
      int replicas = entry.placement().replicas();
      SortedSet<NodeId> holders = new TreeSet<>(replicas == 0 ? List.of() : List.of(self()));
      var anew =
          new KeyspaceCommand.Create(
              entry.name(),
              entry.kind(),
              self,
              entry.engine(),
              entry.settings(),
              Integer.MAX_VALUE,
              false,
              Placement.of(replicas, holders));
      if (elsewhere.contains(entry) || (missing.containsKey(group) && entry.isRestoring())) {
        commands.add(new KeyspaceCommand.BeginRestore(group, anew));
      } else if (missing.containsKey(group) && !entry.isInitial()) {
        commands.add(new KeyspaceCommand.Drop(entry.name(), OptionalLong.of(group)));
        commands.add(anew);
      } else if (placed.contains(entry)) {
        commands.add(new KeyspaceCommand.Move(group, entry.placement().version(), holders));
      }
    }
    return commands;
  }

  @Override
  public void close() {
    node.close();
  }
}
