package io.quorate.server.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Members whose names and addresses the cluster remembers after their removal. Immutable.
///
/// @param members the latest one comes last
public record FormerMembers(List<Member> members) {
  static final FormerMembers NONE = new FormerMembers(List.of());
  private static final int KEPT_MAX = 256;

  public FormerMembers {
    members = List.copyOf(members);
  }

  /// The one that had the name or an address of this member.
  public Optional<Member> find(Member member) {
    return members.stream().filter(each -> matches(each, member)).findFirst();
  }

  FormerMembers with(Member former) {
    List<Member> more = new ArrayList<>(without(former).members);
    more.add(former);
    return new FormerMembers(more.subList(Math.max(0, more.size() - KEPT_MAX), more.size()));
  }

  /// Without those that have the name or an address of this member.
  FormerMembers without(Member member) {
    return new FormerMembers(members.stream().filter(each -> !matches(each, member)).toList());
  }

  /// Also without those that have never started, since they may have had one of the names.
  FormerMembers withoutNames(List<String> names) {
    return new FormerMembers(
        members.stream()
            .filter(each -> each.hasStarted() && !names.contains(each.name()))
            .toList());
  }

  private static boolean matches(Member one, Member other) {
    return (one.hasStarted() && one.name().equals(other.name())) || one.sharesAddressWith(other);
  }
}
