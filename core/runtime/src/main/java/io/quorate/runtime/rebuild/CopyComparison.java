package io.quorate.runtime.rebuild;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.peer.PeerVersions;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Exchanges the inventories from which an older copy decides about its [Resumption].
final class CopyComparison {
  private final NodeId self;
  private final Inventory own;
  private final NodeOptions options;
  private final long number;
  private final BiConsumer<NodeId, PeerMessage> send;
  private final SortedMap<NodeId, Inventory> answers = new TreeMap<>();
  private Resumption.Verdict verdict = new Resumption.Wait();
  private long askAt;

  /// @param number identifies this attempt in messages
  CopyComparison(
      NodeId self,
      Inventory own,
      NodeOptions options,
      long number,
      BiConsumer<NodeId, PeerMessage> send) {
    this.self = self;
    this.own = own;
    this.options = options;
    this.number = number;
    this.send = send;
  }

  void ask(long now, Set<NodeId> peers, PeerVersions versions) {
    if (askAt - now <= 0) {
      askAt = now + options.engineOptions().electionTimeout().toNanos();
      peers.stream()
          .filter(peer -> versions.of(peer) >= PeerMessage.Version.INVENTORY)
          .forEach(peer -> send.accept(peer, new PeerMessage.InventoryRequest(number)));
    }
  }

  void requested(NodeId from, long asked) {
    send.accept(from, new PeerMessage.InventoryResponse(asked, own));
  }

  /// The peer may have been restarted, and others may have seen that.
  void connected() {
    answers.clear();
  }

  /// Each answer counts for one verdict.
  void answered(NodeId from, Inventory inventory) {
    answers.put(self, own);
    answers.put(from, inventory);
    Resumption.decide(self, answers)
        .ifPresent(decided -> {
          verdict = decided;
          answers.clear();
        });
  }

  /// With flexible quorums, an election may not need all members of a majority.
  boolean mayResume() {
    boolean isFlexible =
        options.engine() instanceof EngineKind.MultiPaxos(var quorums)
            && !quorums.equals(Quorums.MAJORITIES);
    return verdict instanceof Resumption.Resume && !isFlexible;
  }

  /// What the operator can do.
  String advice() {
    String condition =
        verdict instanceof Resumption.Unsafe(var reason)
            ? "The older copies cannot continue by themselves: %s. If that lasts".formatted(reason)
            : "Start all members. If they elect no leader then, or some are lost";
    return condition
        + ", stop all members, keep their directories, and run 'quorate recover-quorum --data-dir DIR --compare OTHERS' for the one to continue from (embedded nodes: LiveNode.restore)";
  }
}
