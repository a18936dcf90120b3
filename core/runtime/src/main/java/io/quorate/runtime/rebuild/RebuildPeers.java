package io.quorate.runtime.rebuild;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.Lineage.Generation;
import io.quorate.runtime.codec.Lineage.Standing;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.PeerMessage.DiskRebuildResponse;
import io.quorate.runtime.codec.PeerMessage.ReplicaSummary;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.runtime.node.Introductions;
import io.quorate.runtime.node.PeerConnections;
import io.quorate.runtime.peer.ClusterUpgrade;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.recovery.Damage;
import io.quorate.runtime.recovery.SalvagedMetadata;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.LogRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The peers that may help a node to rebuild its disk, and their answers to the question which
/// groups there are.
///
/// All members and leaders that the answers name are peers as well, and have to answer, too.
final class RebuildPeers {
  /// A question that is not answered yet.
  private record Open(long askedAt, long repeatAfter) {}

  private final NodeId self;
  private final Damage damage;
  private final Set<NodeId> nodes = new TreeSet<>();
  private final Map<NodeId, List<HostPort>> addresses;

  /// The incarnations with which the peers have introduced themselves, now or before the damage.
  private final Map<NodeId, Long> incarnations;

  private final Map<NodeId, DiskRebuildResponse> answers = new TreeMap<>();
  private final Map<NodeId, Open> open = new TreeMap<>();
  private Lineage lineage;

  /// What is left of it on the disk, and what peers have reached.
  private StoredVersion version;

  /// The cluster version in the introduction that was checked last, just before [#meet].
  private ClusterVersion introduced = ClusterVersion.INITIAL;

  /// The latest start of this node that a peer remembers.
  private long lastStart;

  /// @param given the nodes that may be able to help, besides those that the disk names
  RebuildPeers(NodeId self, Damage damage, Set<NodeId> given, SalvagedMetadata salvaged) {
    this.self = self;
    this.damage = damage;
    this.lineage = salvaged.lineage();
    this.version = salvaged.version();
    this.addresses = new TreeMap<>(salvaged.addresses());
    this.incarnations = new TreeMap<>(salvaged.incarnations());
    this.nodes.addAll(given);
    this.nodes.addAll(addresses.keySet());
    this.nodes.remove(self);
  }

  Set<NodeId> nodes() {
    return Collections.unmodifiableSet(nodes);
  }

  /// Where peers can be reached, as far as the disk or other peers say.
  Map<NodeId, List<HostPort>> addresses() {
    return Collections.unmodifiableMap(addresses);
  }

  /// Nodes that became members while this one was down are asked as well: one of them may lead by
  /// now. Peers may name outdated addresses, so all that are named are tried.
  void locate(Map<NodeId, List<HostPort>> byMember) {
    byMember.forEach((member, where) -> {
      if (nodes.contains(member)) {
        addresses.merge(member, where, PeerConnections::either);
      }
    });
  }

  /// A peer has introduced itself.
  ///
  /// @return why it must be refused, if it has another disk than before
  Optional<String> meet(NodeId peer, long incarnation) {
    incarnations.putIfAbsent(peer, incarnation);
    if (!hasIncarnation(peer, incarnation)) {
      return Optional.of(KnownPeers.diskWasReplaced(peer));
    }
    version = version.max(StoredVersion.of(introduced));
    return Optional.empty();
  }

  ClusterVersion clusterVersion() {
    return version.reached();
  }

  /// The record with the generation may be lost, so the first one counts as unknown.
  Introduction introduction() {
    return new Introduction(
        Optional.of(lineage.generation()).filter(own -> !own.equals(Generation.FIRST)),
        Optional.empty(),
        false,
        Optional.empty(),
        ClusterVersion.LATEST,
        version.reached());
  }

  /// Why a peer must not help: it is from before the last recovery of the quorum, or its release
  /// does not fit the cluster version.
  Optional<String> objection(Introduction said) {
    Generation own = lineage.generation();
    Generation other = said.generation().orElse(own);
    if (own.equals(Generation.FIRST)) {
      lineage = lineage.with(other);
    } else if (!other.equals(own)) {
      return Optional.of(Introductions.otherGeneration(own, other));
    }
    said.markOf(damage.identity().incarnation()).map(Mark::start).ifPresent(this::hadStart);
    introduced = said.clusterVersion();
    return ClusterUpgrade.objection(version.reached(), said);
  }

  /// Some disk remembers this start of this node, so its number is not used again.
  private void hadStart(long start) {
    lastStart = Math.max(lastStart, start);
  }

  /// Takes the last start of this node from an inventory.
  void hadStartIn(Inventory inventory) {
    Optional.ofNullable(inventory.ancestry().byMember().get(self))
        .ifPresent(runs -> hadStart(runs.last().start()));
  }

  private boolean hasIncarnation(NodeId peer, long incarnation) {
    return Optional.of(incarnation).equals(Optional.ofNullable(incarnations.get(peer)));
  }

  // ---- questions and answers

  /// The peers to ask now. One that has not answered is asked again after twice the time each time:
  /// with many groups an answer is long, and copies would fill a slow connection.
  ///
  /// @param first when to repeat the first question
  /// @param longest no question waits for longer
  List<NodeId> toAsk(long now, long first, long longest) {
    List<NodeId> due =
        nodes.stream()
            .filter(peer -> {
              Open last = open.get(peer);
              return last == null || now - last.askedAt >= last.repeatAfter;
            })
            .toList();
    due.forEach(peer ->
        open.merge(
            peer,
            new Open(now, first),
            (last, _) -> new Open(now, Math.min(2 * last.repeatAfter, longest))));
    return due;
  }

  /// What was sent to the peer before may be lost.
  void connected(NodeId peer) {
    open.remove(peer);
  }

  void answered(NodeId from, DiskRebuildResponse answer) {
    open.remove(from);
    if (nodes.contains(from)) {
      answers.put(from, answer);
      answer.replicas().forEach(replica -> nodes.addAll(hosts(replica)));
    }
  }

  List<NodeId> withoutAnswer() {
    return nodes.stream().filter(peer -> !answers.containsKey(peer)).toList();
  }

  /// Whether all members and leaders have answered that the answers name.
  ///
  /// @throws IllegalStateException if the promises of registers are lost
  boolean allMembersHaveAnswered() {
    boolean named = false;
    for (DiskRebuildResponse answer : helpfulAnswers()) {
      if (answer.registers() && damage.log().isPresent()) {
        throw new IllegalStateException(
            "this node is an acceptor of registers, whose promises cannot be rebuilt, and its log"
                + " is damaged: "
                + damage.unrecoverable().getMessage());
      }
      for (ReplicaSummary replica : answer.replicas()) {
        if (!replica.configuration().equals(Configuration.UNKNOWN)) {
          named = true;
          if (!answers.keySet().containsAll(hosts(replica))) {
            return false;
          }
        }
      }
    }
    return named;
  }

  /// The members and the leader of a group, without this node.
  private Set<NodeId> hosts(ReplicaSummary replica) {
    Set<NodeId> hosts = new TreeSet<>(replica.configuration().members());
    replica.leader().ifPresent(hosts::add);
    hosts.remove(self);
    return hosts;
  }

  /// The answers of peers whose disks are intact. An answer is ignored if another peer knows its
  /// sender by another incarnation: the sender has lost its disk and does not know it.
  Collection<DiskRebuildResponse> helpfulAnswers() {
    answers
        .keySet()
        .removeIf(peer ->
            answers.values().stream()
                .flatMap(answer -> Optional.ofNullable(answer.incarnations().get(peer)).stream())
                .anyMatch(known -> !hasIncarnation(peer, known)));
    return answers.values().stream().filter(answer -> !answer.rebuilding()).toList();
  }

  /// Returns the helpful answers, after it has taken over the incarnations that they name. The
  /// answers count only once: from now on all peers have to answer again.
  Collection<DiskRebuildResponse> takeAnswers() {
    Collection<DiskRebuildResponse> taken = helpfulAnswers();
    taken.forEach(answer -> answer.incarnations().forEach(incarnations::putIfAbsent));
    answers.clear();
    return taken;
  }

  /// What the new log has to say of the peers.
  List<LogRecord> encode(RecordCodec codec) {
    return encode(codec, new Mark(lastStart + 1, 0, 0));
  }

  /// What makes the log of an older copy count again.
  List<LogRecord> encodeResumption(RecordCodec codec) {
    return encode(codec, new Mark(lastStart + 1, Mark.RESUMED, 0));
  }

  private List<LogRecord> encode(RecordCodec codec, Mark own) {
    List<LogRecord> records = new ArrayList<>();
    // The starts go on after all that peers remember, and earlier ones are not compared.
    records.add(
        codec.encode(
            new Lineage(lineage.generation(), lineage.founders(), List.of(), Standing.GOOD)));
    records.addAll(codec.encode(version));
    records.add(codec.encodeMarks(Map.of(self, own)));
    incarnations.forEach((peer, each) -> records.add(codec.encodeIncarnation(peer, each)));
    addresses.forEach((peer, where) -> records.add(codec.encodeAddresses(peer, where)));
    return records;
  }
}
