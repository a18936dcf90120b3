package io.quorate.cli.operate;

import io.quorate.client.ClusterMember;
import java.util.List;
import java.util.Optional;

/// A member as the command line gives it: by its name or by its hexadecimal ID.
record MemberArgument(String text) {
  /// Empty if the text can only be a name.
  Optional<Long> asId() {
    try {
      return Optional.of(Long.parseUnsignedLong(text, 16));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  boolean isId(long id) {
    return asId().equals(Optional.of(id));
  }

  /// Names such as `a` or `db1` are hexadecimal numbers, too. The ID of a member takes precedence
  /// over a name. An unknown ID is left to the server, which may know it as a removed member.
  ///
  /// @throws IllegalArgumentException if several members have this name, or none and it is no ID
  long idAmong(List<ClusterMember> members) {
    List<ClusterMember> named =
        text.isEmpty() || members.stream().anyMatch(member -> isId(member.id()))
            ? List.of()
            : members.stream().filter(member -> member.name().equals(text)).toList();
    if (named.size() > 1) {
      throw new IllegalArgumentException(
          "'%s' matches several members, %s: use the ID"
              .formatted(text, RejoinCommand.shown(named)));
    }
    return named.stream()
        .map(ClusterMember::id)
        .findFirst()
        .or(this::asId)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no member '%s'; the members are %s"
                    .formatted(text, RejoinCommand.shown(members))));
  }
}
