package io.quorate.simulator.world;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.LogRecord;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The groups of which a machine is a member. Their observers learn what its node writes, sends and
/// receives.
final class Memberships {
  private final Map<Long, Member> byGroup = new TreeMap<>();

  /// The group member that each submitted record concerns, until the record is durable.
  private final ArrayDeque<Optional<Member>> pending = new ArrayDeque<>();

  void add(Member member) {
    byGroup.put(member.group().number(), member);
  }

  void clear() {
    byGroup.clear();
  }

  Collection<Member> all() {
    return byGroup.values();
  }

  List<ReplicatedGroup> groups() {
    return byGroup.values().stream().map(Member::group).toList();
  }

  /// Whether a group was dropped that the machine was a member of.
  boolean isDropped(long group) {
    return byGroup.containsKey(group) && byGroup.get(group).group().isDropped();
  }

  boolean hasGroup(long number) {
    return byGroup.containsKey(number) && !isDropped(number) && !isReleased(number);
  }

  boolean isReleased(long group) {
    return byGroup.containsKey(group) && byGroup.get(group).isReleased();
  }

  boolean isRemovalDurable(long group) {
    return byGroup.containsKey(group) && byGroup.get(group).isRemovalDurable();
  }

  // ---- what the node does

  /// A process starts. Nothing is pending.
  void onStart() {
    pending.clear();
  }

  void onSubmit(LogRecord record) {
    Optional<Member> member = Optional.ofNullable(byGroup.get(record.group()));
    member.ifPresent(about -> about.onSubmit(RecordCodec.decode(record)));
    pending.add(member);
  }

  /// The next records are durable.
  void onPersist(int count) {
    for (int i = 0; i < count; i++) {
      pending.remove().ifPresent(Member::onPersist);
    }
  }

  /// The number of submitted records that are not durable yet.
  int pending() {
    return pending.size();
  }

  void onSend(NodeId to, PeerMessage message) {
    concerned(message, member -> member.observers().onSend(member, to, message));
  }

  void onReceive(NodeId from, List<PeerMessage> messages) {
    byGroup.values().forEach(member -> member.observers().onContact(member, from));
    for (PeerMessage message : messages) {
      if (message instanceof PeerMessage.NotMember) {
        concerned(message, Member::mayRelease);
      }
      concerned(message, member -> member.observers().onReceive(member, from, message));
    }
  }

  private void concerned(PeerMessage message, Consumer<Member> action) {
    if (message instanceof PeerMessage.OfGroup about) {
      Optional.ofNullable(byGroup.get(about.group())).ifPresent(action);
    }
  }
}
