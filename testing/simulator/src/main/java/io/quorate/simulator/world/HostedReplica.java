package io.quorate.simulator.world;

import io.quorate.runtime.Group;
import io.quorate.runtime.ReplicaStatus;
import java.util.Optional;

/// A replica of a group in one node process.
public sealed class HostedReplica permits KvReplica {
  private final NodeProcess process;
  private final Group<?, ?> anyGroup;
  private Optional<Member> member;
  private ReplicaStatus last;

  /// @param member empty until a founder of the group hosts it
  HostedReplica(NodeProcess process, Optional<Member> member, Group<?, ?> any) {
    this.process = process;
    this.member = member;
    this.anyGroup = any;
    this.last = any.status();
  }

  public NodeProcess process() {
    return process;
  }

  public ReplicaStatus status() {
    return anyGroup.status();
  }

  Group<?, ?> anyGroup() {
    return anyGroup;
  }

  /// Called when a founder of the group hosts it, too.
  void joinMember(Member its) {
    member = Optional.of(its);
    its.setReplica(this);
  }

  /// Tells observers if the replica's status has changed in the last run of the node.
  @SuppressWarnings("ReferenceEquality")
  void checkStatus() {
    ReplicaStatus before = last;
    if (anyGroup.isVerifyingCopy()) {
      member.ifPresent(its -> its.onVerifyingCopy(process.electionTimeout()));
    } else {
      member.ifPresent(Member::onNotVerifyingCopy);
    }
    if (anyGroup.status() != before) {
      last = anyGroup.status();
      member.ifPresent(its -> its.onRun(before, last));
    }
  }
}
