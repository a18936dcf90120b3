package io.quorate.runtime.rebuild;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.peer.PeerVersions;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/// Exchanges the inventories from which an older copy gets its [CopyVerdict].
final class InventoryExchange {
  /// An inventory costs a peer a pass over its logs. So once there is a verdict, the peers are
  /// asked only after this many election timeouts.
  private static final int SLOW_ASKING = 4;

  private static final int FINDINGS_SHOWN = 5;

  private static final String RECOVER =
      "stop all members, keep their directories, and run 'quorate recover-quorum --data-dir DIR --compare OTHERS' for the one to continue from (embedded nodes: LiveNode.restore)";

  private static final String REPLACE =
      "stop this member, save its keyspaces with 'quorate snapshot save FILE --data-dir DIR --keyspace NAME', move the directory away, and replace the member with 'quorate rejoin' (embedded nodes: LiveNode.removeNode and LiveNode.addNode)";

  /// What the operator can do while there is no verdict.
  static final String ADVICE =
      "Start all members. If they elect no leader then, or some are lost, " + RECOVER;

  private final NodeId self;
  private final Inventory own;
  private final NodeOptions options;
  private final PeerVersions versions;
  private final long number;
  private final BiConsumer<NodeId, PeerMessage> send;
  private final SortedMap<NodeId, Inventory> answers = new TreeMap<>();
  private CopyVerdict verdict = new CopyVerdict.Undecided(Collections.emptySortedSet());

  /// Whether a peer runs a release that sends no inventory which can be compared.
  private boolean hasEarlierRelease;

  private long askAt;

  /// @param number identifies this attempt in messages
  InventoryExchange(
      NodeId self,
      Inventory own,
      NodeOptions options,
      PeerVersions versions,
      long number,
      BiConsumer<NodeId, PeerMessage> send) {
    this.self = self;
    this.own = own;
    this.options = options;
    this.versions = versions;
    this.number = number;
    this.send = send;
  }

  void ask(long now, Set<NodeId> peers) {
    hasEarlierRelease =
        peers.stream().anyMatch(peer -> versions.isBefore(PeerMessage.Version.ANCESTRY, peer));
    if (askAt - now <= 0) {
      int timeouts = verdict instanceof CopyVerdict.Undecided ? 1 : SLOW_ASKING;
      askAt = now + timeouts * options.engineOptions().electionTimeout().toNanos();
      peers.stream()
          .filter(peer -> versions.compares(peer) && !answers.containsKey(peer))
          .forEach(peer -> send.accept(peer, new PeerMessage.InventoryRequest(number)));
    }
  }

  void requested(NodeId from, long asked) {
    if (versions.compares(from)) {
      send.accept(from, new PeerMessage.InventoryResponse(asked, own));
    }
  }

  /// The peer may have been restarted, and others may have seen that.
  void connected() {
    answers.clear();
    askAt = 0;
  }

  /// Each answer counts for one verdict.
  void answered(NodeId from, Inventory inventory) {
    answers.put(self, own);
    answers.put(from, inventory);
    CopyVerdict next = CopyVerdict.of(self, answers);
    if (!(next instanceof CopyVerdict.Undecided)) {
      verdict = next;
      answers.clear();
    } else if (verdict instanceof CopyVerdict.Undecided) {
      verdict = next;
    }
  }

  CopyVerdict verdict() {
    return verdict;
  }

  /// Whether the disk may be overwritten.
  boolean mayRebuild() {
    return verdict instanceof CopyVerdict.Rebuild;
  }

  /// Present if the copy may take part again. With flexible quorums, an election may not need all
  /// keepers.
  Optional<CopyVerdict.Resume> resumption() {
    boolean isFlexible =
        options.engine() instanceof EngineKind.MultiPaxos(var quorums)
            && !quorums.equals(Quorums.MAJORITIES);
    return verdict instanceof CopyVerdict.Resume resume && !isFlexible
        ? Optional.of(resume)
        : Optional.empty();
  }

  /// If an operator has to act: what to do, and what the disks have.
  Optional<String> refusal(LongFunction<String> names) {
    return switch (verdict) {
      case CopyVerdict.Undecided _ when hasEarlierRelease ->
          Optional.of(
              "this older copy is kept, because members run a release before 0.6, which cannot compare disks. Upgrade them, or "
                  + REPLACE);
      case CopyVerdict.Undecided _, CopyVerdict.Rebuild _, CopyVerdict.Resume _ -> Optional.empty();
      case CopyVerdict.Conflict(var findings) ->
          Optional.of(
              "this older copy cannot continue by itself. If that lasts, %s. The disks differ in %s"
                  .formatted(RECOVER, list(findings, names)));
      case CopyVerdict.Surplus(var findings) ->
          Optional.of(
              "this older copy is kept, because it may hold writes that the cluster lacks. If that lasts, %s. 'quorate keyspace list' shows the groups. The disks differ in %s"
                  .formatted(REPLACE, list(findings, names)));
    };
  }

  private static String list(SortedMap<Long, String> findings, LongFunction<String> names) {
    String shown =
        findings.entrySet().stream()
            .limit(FINDINGS_SHOWN)
            .map(each -> "group %s: %s".formatted(names.apply(each.getKey()), each.getValue()))
            .collect(Collectors.joining("; "));
    int more = findings.size() - FINDINGS_SHOWN;
    return more > 0 ? "%s; and %d more groups".formatted(shown, more) : shown;
  }
}
