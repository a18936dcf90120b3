package io.quorate.server.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The last members that were removed, until a member starts under their name or at their address.
/// They let a replacement go on after its removal, whoever has begun it. Immutable.
///
/// @param members the last one to be removed comes last
public record RemovedMembers(List<Member> members) {
  static final RemovedMembers NONE = new RemovedMembers(List.of());
  private static final int KEPT_MAX = 16;

  public RemovedMembers {
    members = List.copyOf(members);
  }

  /// A member that has never started has nothing to replace.
  RemovedMembers afterRemoval(Member removed) {
    if (!removed.hasStarted()) {
      return this;
    }
    List<Member> more = new ArrayList<>(members);
    more.add(removed);
    return new RemovedMembers(more.subList(Math.max(0, more.size() - KEPT_MAX), more.size()));
  }

  RemovedMembers afterStart(Member started) {
    return new RemovedMembers(
        members.stream()
            .filter(each ->
                !each.name().equals(started.name())
                    && Collections.disjoint(each.peerUrls(), started.peerUrls()))
            .toList());
  }
}
