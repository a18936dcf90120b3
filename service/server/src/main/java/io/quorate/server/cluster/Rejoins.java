package io.quorate.server.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The members that `quorate rejoin` has begun to replace, until a member starts under the name or
/// at the address of each. They let the command go on after the removal. Immutable.
///
/// @param members the latest one comes last
public record Rejoins(List<Member> members) {
  static final Rejoins NONE = new Rejoins(List.of());
  private static final int KEPT_MAX = 16;

  public Rejoins {
    members = List.copyOf(members);
  }

  Rejoins with(Member lost) {
    List<Member> more = new ArrayList<>(without(lost).members);
    more.add(lost);
    return new Rejoins(more.subList(Math.max(0, more.size() - KEPT_MAX), more.size()));
  }

  /// Without those that have the name or an address of this member.
  Rejoins without(Member member) {
    return new Rejoins(
        members.stream()
            .filter(each ->
                !each.name().equals(member.name())
                    && Collections.disjoint(each.peerUrls(), member.peerUrls()))
            .toList());
  }
}
