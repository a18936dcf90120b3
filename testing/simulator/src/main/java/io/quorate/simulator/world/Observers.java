package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResult;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import java.util.List;
import java.util.function.Consumer;

/// The observers of a group. Frequent events only go to those that are interested.
final class Observers {
  private final List<Observer> all;
  private final List<Observer.OnSubmit> onSubmit;
  private final List<Observer.OnPersist> onPersist;
  private final List<Observer.OnSend> onSend;
  private final List<Observer.OnReceive> onReceive;
  private final List<Observer.OnRun> onRun;
  private final List<Observer.OnApply> onApply;

  Observers(List<? extends Observer> all) {
    this.all = List.copyOf(all);
    this.onSubmit = those(Observer.OnSubmit.class);
    this.onPersist = those(Observer.OnPersist.class);
    this.onSend = those(Observer.OnSend.class);
    this.onReceive = those(Observer.OnReceive.class);
    this.onRun = those(Observer.OnRun.class);
    this.onApply = those(Observer.OnApply.class);
  }

  private <E> List<E> those(Class<E> interested) {
    return all.stream().filter(interested::isInstance).map(interested::cast).toList();
  }

  /// Passes on an event that is rare.
  void tell(Consumer<Observer> event) {
    all.forEach(event);
  }

  void onSubmit(Member member, NodeRecord record) {
    onSubmit.forEach(each -> each.onSubmit(member, record));
  }

  void onPersist(Member member, NodeRecord record) {
    onPersist.forEach(each -> each.onPersist(member, record));
  }

  void onSend(Member member, NodeId to, PeerMessage message) {
    onSend.forEach(each -> each.onSend(member, to, message));
  }

  void onReceive(Member member, NodeId from, PeerMessage message) {
    onReceive.forEach(each -> each.onReceive(member, from, message));
  }

  void onContact(Member member, NodeId from) {
    onReceive.forEach(each -> each.onContact(member, from));
  }

  void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    onRun.forEach(each -> each.onRun(member, before, after));
  }

  void onApply(Member member, long index, Bytes command, KvResult result) {
    onApply.forEach(each -> each.onApply(member, index, command, result));
  }
}
