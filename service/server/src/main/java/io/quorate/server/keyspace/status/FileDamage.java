package io.quorate.server.keyspace.status;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.ControlCharacters;
import io.quorate.protocol.NodeId;
import io.quorate.store.FileHealth;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Tells operators what damage in the files of a keyspace means, and what to do about it.
public final class FileDamage {
  private FileDamage() {}

  /// Returns empty if no file is damaged.
  ///
  /// @param keyspace its name
  /// @param members how to name them
  public static Optional<String> describe(
      String keyspace, FileHealth health, Function<NodeId, String> members) {
    if (!health.lostKeys().isEmpty()) {
      return Optional.of(
          "keyspace %s has lost values of the keys %s; write them again, then compact"
              .formatted(keyspace, list(health.lostKeys())));
    }
    if (!health.missingKeys().isEmpty() && !health.awaitedMembers().isEmpty()) {
      return Optional.of(
          "keyspace %s lacks values of the keys %s, and commands that need them wait; start the members %s, which may have them, or remove them with --force"
              .formatted(
                  keyspace, list(health.missingKeys()), list(health.awaitedMembers(), members)));
    }
    if (!health.missingKeys().isEmpty() && !health.undecidedMembers().isEmpty()) {
      return Optional.of(
          "keyspace %s lacks values of the keys %s, and commands that need them wait; no member has sent them, and the members %s have not given them up: if that lasts, free space on their disks"
              .formatted(
                  keyspace, list(health.missingKeys()), list(health.undecidedMembers(), members)));
    }
    if (health.damagedPages() > 0) {
      String next =
          health.isOnlyCopy()
              ? "no other member has a copy, so the server is finding out whether values are lost"
              : "the values are being fetched from the other members";
      return Optional.of("files of keyspace %s are damaged; %s".formatted(keyspace, next));
    }
    return health.areKeysDamaged()
        ? Optional.of(
            "a file of the keys of keyspace %s is damaged; it is being rewritten from its second copy"
                .formatted(keyspace))
        : Optional.empty();
  }

  private static String list(Set<NodeId> members, Function<NodeId, String> names) {
    return members.stream().map(names).collect(Collectors.joining(", "));
  }

  private static String list(List<Bytes> keys) {
    return keys.stream()
        .map(key -> ControlCharacters.escape(key.toUtf8()))
        .collect(Collectors.joining(", "));
  }
}
