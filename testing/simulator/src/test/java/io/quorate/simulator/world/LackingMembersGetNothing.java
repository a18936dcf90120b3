package io.quorate.simulator.world;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.store.StoreStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A member that has said that it lacks a value for good neither fetches nor loads the rest of a
/// snapshot that had begun to arrive before. That may have the value, although its source has lost
/// it since.
final class LackingMembersGetNothing implements Observer.OnSend {
  private static final Rule RULE = Rule.of(LackingMembersGetNothing.class);

  /// The members that have asked for further blocks of a snapshot, and whether they have said so
  /// since.
  private final Map<Member, Boolean> hasLacked = new HashMap<>();

  private final Map<Member, Runnable> onLack = new HashMap<>();
  private int loaded;

  /// How many snapshots of other members were loaded.
  int loaded() {
    return loaded;
  }

  /// Runs an action when the member next says that it lacks a value for good.
  void onNextLack(Member member, Runnable action) {
    onLack.put(member, action);
  }

  /// Cancels that action, if it has not run.
  void cancel(Member member) {
    onLack.remove(member);
  }

  boolean isReceiving(Member member) {
    return hasLacked.containsKey(member);
  }

  @Override
  public void onSend(Member member, NodeId to, PeerMessage message) {
    switch (message) {
      case PeerMessage.SnapshotRequest request when request.offset() > 0 ->
          RULE.require(
              !hasLacked.computeIfAbsent(member, _ -> false),
              "node %s goes on fetching a snapshot after it has said that it lacks a value",
              member.id());
      case PeerMessage.SnapshotRequest _ -> hasLacked.remove(member);
      case PeerMessage.StatePart part when part.content().isEmpty() && part.appliedIndex() > 0 -> {
        hasLacked.replace(member, true);
        Optional.ofNullable(onLack.remove(member)).ifPresent(Runnable::run);
      }
      default -> {}
    }
  }

  @Override
  public void onLoaded(Member member, boolean starts, StoreStatus loaded) {
    this.loaded += starts ? 0 : 1;
    RULE.require(
        !Boolean.TRUE.equals(hasLacked.remove(member)) || starts,
        "node %s loads a snapshot that was arriving when it said that it lacks a value",
        member.id());
  }
}
