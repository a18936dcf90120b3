package io.quorate.runtime.rebuild;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.DiskRebuildResponse;
import io.quorate.runtime.codec.PeerMessage.StatePart;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.event.LogNames;
import io.quorate.runtime.peer.PeerVersions;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.CoordinatorRecords;
import io.quorate.runtime.recovery.Damage;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.runtime.recovery.ReleaseRecords;
import io.quorate.runtime.recovery.SalvagedMetadata;
import io.quorate.runtime.snapshot.SnapshotFetcher;
import io.quorate.runtime.snapshot.SnapshotSender;
import io.quorate.runtime.snapshot.TransferPorts;
import io.quorate.wal.Disk;
import io.quorate.wal.LogRecord;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rebuilds a disk that has lost something durable, from the node's peers. Until that is done the
/// node takes part in no group: to its peers it looks as if it had crashed. The damaged files stay
/// as they are until their replacement is durable. So a crash in between only starts the rebuild
/// again.
///
/// *A snapshot is damaged.* The log is intact, and with it all votes and promises. The node fetches
/// another snapshot from which the log goes on. That may be older: the others may have no quorum
/// without this node, and then they take no later one. For the same reason it sends its own intact
/// snapshots to peers that rebuild their disks.
///
/// *The log is damaged.* Votes and acknowledged entries may be lost, in every group, and a lost
/// record leaves no trace. So nothing in the log counts any more, and the node rejoins each group
/// after the group has decided something without it. An example with the nodes 1, 2 and 3, where 3
/// rebuilds its disk and 1 leads group 7 in epoch 5:
///
/// | step | messages | what node 3 knows |
/// | --- | --- | --- |
/// | 1 | [DiskRebuildRequest][PeerMessage.DiskRebuildRequest] to 1 and 2; each answers with its groups | there is a group 7, ordered by Raft, and its highest epoch is 5 |
/// | 2 | [RejoinRequest][PeerMessage.RejoinRequest] to all; 1 proposes the present members once more, which 1 and 2 commit as entry 120 | a snapshot has to reach entry 120 |
/// | 3 | [SnapshotRequest][PeerMessage.SnapshotRequest] to 1, or to 2 if 1 has none | the state after entry 124, which 1 had in epoch 5 |
/// | 4 | none | it writes a new log: group 7 begins after entry 124, and node 3 votes for no other node in epoch 5 ([io.quorate.runtime.EngineKind#rebuilt]) |
///
/// This is safe because every quorum that could still count an old vote or acknowledgement of node
/// 3 shares another member with the quorum that committed entry 120. docs/internals/repair.md has
/// the proof.
///
/// [RebuildPeers] has the answers of step 1. [RebuildGroups] knows what is still missing in each
/// group. [RebuildSources] chooses the peers of step 3, and [LogRepair] writes the log.
///
/// A group of which the node is [no member][PeerMessage.NotMember] ends with step 2.
///
/// *The disk is an older copy.* That counts as a damaged log. But the disk is intact, and may have
/// writes that the others lack. So step 3 waits for a [CopyVerdict] that allows the rebuild.
///
/// The node gets the cluster version from the handshakes, and the new log has it.
///
/// In step 1 *all members* have to answer: the node may have voted in a new group that only one of
/// them hosts yet, and must not found that group again.
///
/// Like [io.quorate.runtime.node.Node] this has no thread of its own; its driver calls [#run].
public final class DiskRebuild {
  private static final Logger LOG = LoggerFactory.getLogger(DiskRebuild.class);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  private final NodeId self;
  private final NodeOptions options;
  private final Damage damage;
  private final Ports.Network network;
  private final Ports.Background background;
  private final Runnable wakeUp;
  private final long number;
  private final PeerVersions versions;
  private final RebuildPeers peers;
  private final RebuildGroups groups;
  private final TransferPorts transfers;
  private final SnapshotFetcher fetcher;
  private final RebuildSources sources;
  private final StoredStates states;
  private final Optional<InventoryExchange> comparison;

  /// What the log of an older copy says of released replicas.
  private final ReleaseRecords releases;

  /// The senders of the intact snapshots that peers are fetching, by group.
  private final Map<Long, SnapshotSender> senders = new HashMap<>();

  /// Peers that rebuild their disks, too. They say so each time that no member has sent them a
  /// snapshot.
  private final Set<NodeId> rebuildingPeers = new HashSet<>();

  /// Questions of other members that wait until the one before is answered: each may load a whole
  /// state. A member asks for one part of a group after the other, so only its last question
  /// counts.
  private final SequencedMap<Asker, PeerMessage.StatePartRequest> questions = new LinkedHashMap<>();

  private boolean answering;
  private final CoordinatorRecords coordinator;
  private final LogRepair log;
  private RebuildGuide guide = RebuildGuide.NONE;
  private long now;
  private long askAt;

  /// When to ask again to rejoin, and how long to wait after that.
  private long rejoinAt;

  private Backoff rejoinBackoff = Backoff.constant(Duration.ZERO);

  /// The groups that were asked last.
  private List<Long> rejoining = List.of();

  private long reportAt;

  /// When to try again to write the new log, if the disk had no room for it.
  private long endAt;

  /// Whether the disk may be overwritten. An older copy stays as it is until it cannot be needed.
  private boolean isOverwriting;

  private boolean writingLog;
  private boolean complete;

  private record Asker(NodeId member, long group) {}

  /// @param peers the nodes that may be able to help
  /// @param disk the damaged one; closed by the caller after the rebuild
  /// @param stateMachines makes an empty state machine for a group, to read what is on the disk
  /// @param number identifies this attempt in messages: random, and another one each time
  @SuppressWarnings("deprecation") // LogNames is deprecated for users only
  public DiskRebuild(
      NodeId self,
      NodeOptions options,
      Damage damage,
      Set<NodeId> peers,
      Disk disk,
      WalOptions logOptions,
      SnapshotStore store,
      LongFunction<Optional<StateMachine<?>>> stateMachines,
      Ports.Network network,
      Ports.Background background,
      Runnable wakeUp,
      long number) {
    SalvagedMetadata salvaged = SalvagedMetadata.of(disk);
    this.self = self;
    this.options = options;
    this.damage = damage;
    this.network = network;
    this.background = background;
    this.wakeUp = wakeUp;
    this.number = number;
    this.peers = new RebuildPeers(self, damage, peers, salvaged);
    this.versions = new PeerVersions(network, this.peers::clusterVersion);
    this.groups = new RebuildGroups(damage, salvaged, options.engine().name());
    this.states = new StoredStates(store, stateMachines);
    this.transfers =
        new TransferPorts(
            store,
            this::background,
            this::send,
            versions,
            () -> now,
            new LogNames(),
            options.engineOptions(),
            store
                .rateLimit()
                .begin(CopyRateLimit.Kind.FETCH, options.snapshots().fetchBytesPerSecond()));
    this.fetcher = new SnapshotFetcher(transfers);
    this.sources = new RebuildSources(groups);
    this.comparison =
        damage
            .olderCopy()
            .map(copy -> new InventoryExchange(self, copy, options, versions, number, this::send));
    this.releases = salvaged.releases();
    damage.olderCopy().ifPresent(this.peers::hadStartIn);
    this.coordinator = salvaged.coordinator();
    this.log = new LogRepair(disk, logOptions, damage.identity());
  }

  void useGuide(RebuildGuide given) {
    guide = given;
  }

  /// Where peers can be reached, as far as the disk or other peers say.
  Map<NodeId, List<HostPort>> addresses() {
    return peers.addresses();
  }

  /// Whether no node is known that could help.
  boolean hasNoPeers() {
    return peers.nodes().isEmpty();
  }

  /// Whether the disk is intact again.
  public boolean isComplete() {
    return complete;
  }

  /// What the comparison with the other disks has shown, if this one is an older copy.
  public Optional<CopyVerdict> verdict() {
    return comparison.map(InventoryExchange::verdict);
  }

  // ---- messages of peers

  /// A peer has introduced itself; see [io.quorate.runtime.peer.KnownPeers#meet]. A peer with
  /// another disk than before is refused.
  public void meet(NodeId peer, long incarnation, Consumer<Optional<String>> verdict) {
    verdict.accept(peers.meet(peer, incarnation));
  }

  public Introduction introduction() {
    return peers.introduction();
  }

  /// See [io.quorate.net.Admission#objection].
  public Optional<String> objection(Introduction said) {
    return peers.objection(said);
  }

  /// Frames can be sent to a peer, which was not so before.
  public void connected(NodeId peer) {
    versions.connected(peer);
    peers.connected(peer);
    rebuildingPeers.remove(peer); // it may have completed its rebuild
    comparison.ifPresent(InventoryExchange::connected);
    fetcher.connected(peer);
    rejoining = List.of(); // it may lead a group
  }

  /// A frame has arrived from a peer. Messages to a member of a group are ignored.
  public void received(NodeId from, Parcel frame) {
    try {
      for (PeerMessage message : PeerCodec.decode(frame)) {
        switch (message) {
          case PeerMessage.DiskRebuildRequest(var asked) -> {
            rebuildingPeers.add(from);
            send(from, DiskRebuildResponse.rebuilding(asked));
          }
          case DiskRebuildResponse answer when answer.number() == number ->
              peers.answered(from, answer);
          case PeerMessage.RejoinResponse answer when answer.number() == number ->
              groups.rejoined(answer);
          case PeerMessage.NotMember answer when answer.number() == number ->
              groups.excluded(answer, peers.clusterVersion());
          case PeerMessage.InventoryRequest(var asked) ->
              comparison.ifPresent(copies -> copies.requested(from, asked));
          case PeerMessage.InventoryResponse answer when answer.number() == number -> {
            peers.hadStartIn(answer.inventory());
            comparison
                .filter(_ -> !isOverwriting)
                .ifPresent(copies -> copies.answered(from, answer.inventory()));
          }
          case PeerMessage.SnapshotRequest request -> snapshotRequested(from, request);
          case PeerMessage.StatePartRequest request -> {
            questions.put(new Asker(from, request.group()), request);
            answerNext();
          }
          case PeerMessage.Addresses(var byMember) -> peers.locate(byMember);
          case PeerMessage.Version version -> versions.received(from, version);
          case PeerMessage.SnapshotBlock block -> fetcher.arrived(from, block);
          case PeerMessage.SnapshotUnavailable answer -> fetcher.unavailable(from, answer);
          default -> {}
        }
      }
    } catch (MalformedException e) {
      LOG.warn("dropped a frame from {}: {}", from, e.getMessage());
    }
  }

  /// Only peers that rebuild their disks get a snapshot: each may have the one that the other waits
  /// for. A member that runs would conclude that this node runs.
  ///
  /// A node with a damaged log sends none. It says that it lacks a value even if its snapshot is
  /// older than the command that wrote it. A peer that repeated this command would get a lost
  /// value.
  private void snapshotRequested(NodeId from, PeerMessage.SnapshotRequest request) {
    boolean maySend =
        rebuildingPeers.contains(from)
            && versions.of(from) >= PeerMessage.Version.PAGED_KEYS
            && damage.log().isEmpty()
            && damage.intactSnapshots().containsKey(request.group());
    Optional<SnapshotSender> sender = maySend ? openSender(request.group()) : Optional.empty();
    sender.ifPresentOrElse(
        open -> open.respond(from, request, false), () -> send(from, request.refusal()));
  }

  /// Each transfer looks the snapshot up again, since a read error of the disk may pass.
  private Optional<SnapshotSender> openSender(long group) {
    if (!senders.containsKey(group)) {
      Snapshot snapshot = states.listNewest().get(group);
      if (snapshot != null) {
        senders.put(group, SnapshotSender.of(snapshot, transfers, () -> senders.remove(group)));
      }
    }
    return Optional.ofNullable(senders.get(group));
  }

  /// When the rebuild is complete, nobody needs the answers: the node itself will be asked.
  private void answerNext() {
    if (!answering && !complete && !questions.isEmpty()) {
      answering = true;
      Map.Entry<Asker, PeerMessage.StatePartRequest> first = questions.pollFirstEntry();
      partRequested(first.getKey().member, first.getValue());
    }
  }

  /// Another member misses a part of its state. Its commands wait for that, and this node waits for
  /// its state. If the log is intact, or another member's snapshot is here, this node may get the
  /// part with the log that follows, so it does not lack the part for good. Nor does it while it
  /// receives a snapshot: the part may have arrived, and the source can lose it meanwhile.
  private void partRequested(NodeId from, PeerMessage.StatePartRequest request) {
    boolean mayArrive = damage.log().isEmpty() || isReceiving(request.group());
    background(
        () -> states.part(request.group(), request.question()),
        found -> {
          Bytes part = found.part();
          boolean mayGetIt = part.isEmpty() && (found.mayFollow() || mayArrive);
          boolean knowsNoState = versions.of(from) >= PeerMessage.Version.NO_STATE;
          if (mayGetIt || knowsNoState || !part.isEmpty()) {
            long applied = mayGetIt || !knowsNoState ? 0 : StatePart.NO_STATE;
            send(from, new StatePart(request.group(), request.number(), applied, part));
          }
          answering = false;
          answerNext();
        });
  }

  // ---- the steps

  /// Does what can be done now.
  ///
  /// @return when to call again at the latest
  public long run(long now) {
    this.now = now;
    if (complete || writingLog) {
      return Long.MAX_VALUE;
    }
    if (peers.allMembersHaveAnswered()) {
      groups.listed(peers.takeAnswers());
    }
    Optional<CopyVerdict.Resume> resumption =
        comparison.flatMap(InventoryExchange::resumption).filter(_ -> mayResume());
    if (resumption.isPresent()) {
      resume(resumption.get());
      return Long.MAX_VALUE;
    }
    isOverwriting |=
        comparison.isEmpty() || (comparison.get().mayRebuild() && groups.haveAllLetRejoin());
    fetcher.due(now);
    if (askAt - now <= 0) {
      askAt = now + options.engineOptions().heartbeatInterval().toNanos();
      ask();
    }
    if (reportAt - now <= 0) {
      reportAt = now + REPORT_INTERVAL.toNanos();
      report();
    }
    if (isOverwriting && groups.areComplete() && endAt - now <= 0) {
      writeLog();
      return Long.MAX_VALUE;
    }
    return Math.min(askAt, fetcher.nextDeadline());
  }

  private void ask() {
    boolean noPeerHadIt = !fetcher.isFetching() && sources.hasTriedAll(peers.nodes());
    if (noPeerHadIt) {
      sources.startOver();
    }
    if (!groups.areKnown()
        || noPeerHadIt
        || !groups.toRejoin().isEmpty()
        || !groups.unknownToPeers().isEmpty()) {
      peers
          .toAsk(
              now,
              options.engineOptions().heartbeatInterval().toNanos(),
              transfers.sourceTimeoutNanos())
          .forEach(peer -> send(peer, new PeerMessage.DiskRebuildRequest(number)));
    }
    askToRejoin();
    if (!isOverwriting) {
      comparison.ifPresent(copies -> copies.ask(now, peers.nodes()));
    } else if (fetcher.canBegin()) {
      groups.missingSnapshot().ifPresent(this::fetch);
    } else {
      fetcher.endIfUnreachable(); // the source may be a former member, and never answer
      fetcher.endIfStuck();
      fetcher.repeatRequest();
    }
  }

  private void fetch(RebuildGroups.MissingSnapshot missing) {
    SnapshotFetcher.Target target = sources.chooseNext(missing, peers.nodes());
    fetcher.begin(
        target,
        sources.loaderFor(target, guide),
        result -> fetchEnded(target.group(), target.source(), result));
  }

  private void fetchEnded(long group, NodeId source, SnapshotFetcher.Result result) {
    switch (result) {
      case SnapshotFetcher.Fetched(var snapshot, var metadata, var addListing, var sourceEpoch) -> {
        LOG.info(
            "disk rebuild: got a snapshot of group {} at {} from {}",
            group,
            snapshot.index(),
            source);
        groups.fetched(group, metadata.head(), sourceEpoch);
        addListing.run();
        states.received(snapshot);
        sources.fetchedFrom(source);
        askAt = now;
      }
      case SnapshotFetcher.Failed(var reason) -> {
        LOG.warn("disk rebuild: gave up a snapshot of group {} from {}: {}", group, source, reason);
        askAt = now + transfers.sourceTimeoutNanos(); // the disk may be full for a while
      }
    }
  }

  /// Whether a part of a snapshot of this group has arrived, and the rest may follow.
  private boolean isReceiving(long group) {
    return fetcher.arrivingIndex() != 0 && fetcher.target().orElseThrow().group() == group;
  }

  /// Only the leader of each group answers. For each request it commits an entry, so one without an
  /// answer is repeated after twice the time each time.
  private void askToRejoin() {
    List<Long> left = groups.toRejoin();
    if (!rejoining.containsAll(left)) {
      rejoinAt = now;
      rejoinBackoff =
          Backoff.exponential(
              options.engineOptions().heartbeatInterval(),
              Duration.ofNanos(transfers.sourceTimeoutNanos()));
    }
    if (!left.isEmpty() && rejoinAt - now <= 0) {
      rejoining = left;
      rejoinAt = now + rejoinBackoff.ceilingNanos();
      rejoinBackoff = rejoinBackoff.doubled();
      List<PeerMessage> requests = new ArrayList<>();
      left.forEach(group -> requests.add(new PeerMessage.RejoinRequest(group, number)));
      peers.nodes().stream().filter(this::letsRejoin).forEach(peer -> send(peer, requests));
    }
  }

  private boolean letsRejoin(NodeId peer) {
    return versions.of(peer) >= PeerMessage.Version.REJOIN;
  }

  private boolean mayResume() {
    return !isOverwriting && ReleaseRecords.areAllowedAt(peers.clusterVersion());
  }

  private void resume(CopyVerdict.Resume verdict) {
    writingLog = true;
    verdict
        .forgotten()
        .forEach(
            (group, log) -> releases.addForgotten(group, log, verdict.released().contains(group)));
    RecordCodec codec = new RecordCodec();
    // In this order a crash cannot leave a copy that takes part, but has not recorded the rest.
    List<LogRecord> records = new ArrayList<>(releases.encode(codec));
    records.addAll(peers.encodeResumption(codec));
    background(
        () -> {
          log.append(records);
          return true;
        },
        _ -> {
          LOG.warn(
              "the members have no majority without older copies of their disks, so this copy takes part again. Each group continues from its most complete log; writes that no disk holds are lost");
          complete = true;
        });
  }

  /// All snapshots are durable. Replaces the log if it is damaged.
  private void writeLog() {
    writingLog = true;
    Callable<Boolean> newLog = logRepair();
    background(
        () -> newLog.call() && states.replaceOthers(),
        done -> {
          if (done) {
            LOG.warn("disk rebuild: done; repaired {}", damage);
            complete = true;
          } else {
            writingLog = false;
            endAt = now + transfers.sourceTimeoutNanos();
          }
        });
  }

  /// The records are made now and not by the other thread: meanwhile peers send more addresses.
  private Callable<Boolean> logRepair() {
    if (damage.log().isPresent()) {
      List<LogRecord> content = newLog();
      return () -> log.replace(content);
    }
    if (damage.damagedSnapshots().stream().noneMatch(this::isDropped)) {
      return () -> true;
    }
    List<LogRecord> dropped = groups.encodeDropped(new RecordCodec());
    return () -> {
      log.append(dropped);
      return true;
    };
  }

  private List<LogRecord> newLog() {
    RecordCodec codec = new RecordCodec();
    List<LogRecord> records = new ArrayList<>(groups.encodeDropped(codec));
    records.addAll(peers.encode(codec));
    records.addAll(coordinator.encode(codec));
    records.addAll(groups.encode(codec, self));
    return records;
  }

  /// The next start would miss the snapshot if the log did not say that the group was dropped.
  private boolean isDropped(Damage.DamagedSnapshot snapshot) {
    return groups.hasDropped(snapshot.stored().group());
  }

  // ---- progress for the operator

  private void report() {
    Optional<InventoryExchange> undecided = comparison.filter(_ -> !isOverwriting);
    Optional<String> refusal = undecided.flatMap(copies -> copies.refusal(groups::nameOf));
    if (refusal.isPresent()) {
      LOG.warn("disk rebuild: {}", refusal.get());
      return;
    }
    LOG.warn(
        "disk rebuild: {}. This node takes part in no group; it waits for {}{}",
        damage,
        awaited(),
        undecided.filter(copies -> !copies.mayRebuild()).isPresent()
            ? ". " + InventoryExchange.ADVICE
            : remedy());
  }

  private String remedy() {
    if (groups.areKnown() && (fetcher.arrivingIndex() != 0 || groups.areComplete())) {
      return "";
    }
    String remedy = groups.areKnown() ? guide.groupRemedy() : guide.nodeRemedy();
    return remedy.isEmpty() ? "" : ". " + remedy;
  }

  private String awaited() {
    if (!groups.areKnown()) {
      return "answers of the nodes " + peers.withoutAnswer();
    }
    if (!groups.unknownToPeers().isEmpty()) {
      return "a node that hosts the groups %s: no peer that has answered knows them"
          .formatted(groups.unknownToPeers().stream().map(groups::nameOf).toList());
    }
    if (!groups.toRejoin().isEmpty()) {
      return "the leaders of the groups %s to let it rejoin; objections: %s; nodes that are not connected, or run a release without disk rebuild and have to be upgraded if they lead: %s"
          .formatted(
              groups.toRejoin().stream().map(groups::nameOf).toList(),
              groups.objections(),
              peers.nodes().stream().filter(peer -> !letsRejoin(peer)).toList());
    }
    if (!isOverwriting) {
      return "members that have all writes of this disk";
    }
    return fetcher
        .target()
        .map(target ->
            "a snapshot of group %s that reaches %d, from %s"
                .formatted(groups.nameOf(target.group()), target.atLeast(), target.source()))
        .or(() ->
            groups
                .missingSnapshot()
                .map(missing ->
                    "a peer that has a snapshot of group " + groups.nameOf(missing.group())))
        .orElse("its new log");
  }

  // ---- network and background

  private boolean send(NodeId to, PeerMessage message) {
    return send(to, List.of(message));
  }

  /// @return false if it was certainly not sent
  private boolean send(NodeId to, List<PeerMessage> messages) {
    versions.tellAgain(to);
    PeerCodec codec = new PeerCodec();
    messages.forEach(codec::add);
    return network.send(to, codec.finish());
  }

  private <T> void background(Callable<T> work, Consumer<T> done) {
    background.run(
        work,
        result -> {
          done.accept(result);
          wakeUp.run();
        });
  }
}
