package io.quorate.server.cluster;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.server.cluster.KeyspaceAnswer.Refusal;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// All keyspaces except the default one at one point of the log, and the rules for changing them.
/// Immutable.
///
/// @param byName the keyspaces
/// @param lastGroup the highest group number that was ever assigned to a keyspace. Numbers are not
///   reused, because a server that was offline may still store the group of a dropped keyspace
public record Catalogue(SortedMap<String, KeyspaceEntry> byName, long lastGroup) {
  /// Lower group numbers are reserved for the server's own groups.
  public static final Catalogue EMPTY = new Catalogue(new TreeMap<>(), 999);

  private static final long NUMBERS_OF_A_RESTORE = 1000;

  /// Without keyspaces, for a cluster that is restored from a backup. Clients, and servers of the
  /// former cluster, may know groups with the numbers from 1000 on. So these begin elsewhere.
  ///
  /// Founders compute this without communication, so they use what all of them know. Thus a cluster
  /// that is restored again from the same backup, with the same members and token, gets the same
  /// numbers again.
  ///
  /// @param cluster the id of the new cluster
  /// @param checksum of the backup
  public static Catalogue ofRestored(long cluster, long checksum) {
    long begin = (1 + ((cluster ^ checksum) & 0xffffff)) * NUMBERS_OF_A_RESTORE;
    return new Catalogue(new TreeMap<>(), EMPTY.lastGroup + begin);
  }

  /// The same with a keyspace that is restored from a backup, in the [#lastGroup] of the result.
  public Catalogue withRestored(
      String name, Configuration founders, EngineName engine, Quota quota) {
    return after(
        new KeyspaceCommand.Create(name, founders, engine, quota, Integer.MAX_VALUE, false));
  }

  public Catalogue {
    byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
  }

  /// The keyspaces, sorted by name.
  public List<KeyspaceEntry> entries() {
    return List.copyOf(byName.values());
  }

  /// Whether this is the group of a dropped keyspace.
  public boolean hasDropped(long group) {
    return group > EMPTY.lastGroup
        && group <= lastGroup
        && byName.values().stream().noneMatch(entry -> entry.group() == group);
  }

  /// The reason to refuse this command, or empty if it is allowed.
  Optional<Refusal> refusal(KeyspaceCommand command) {
    return switch (command) {
      case KeyspaceCommand.Create(var name, _, _, _, _, _) when byName.containsKey(name) ->
          Optional.of(Refusal.EXISTS);
      case KeyspaceCommand.Create(_, _, _, _, var max, _) ->
          byName.size() < max ? Optional.empty() : Optional.of(Refusal.TOO_MANY);
      case KeyspaceCommand.Drop(var name, var group) ->
          Optional.ofNullable(byName.get(name))
                  .filter(entry -> group.orElse(entry.group()) == entry.group())
                  .isPresent()
              ? Optional.empty()
              : Optional.of(Refusal.NOT_FOUND);
    };
  }

  /// The keyspace that a command creates or drops. The command must not be refused.
  KeyspaceEntry subject(KeyspaceCommand command) {
    return switch (command) {
      case KeyspaceCommand.Create(var name, var founders, var engine, var quota, _, _) ->
          new KeyspaceEntry(name, lastGroup + 1, founders, engine, quota);
      case KeyspaceCommand.Drop(var name, _) -> Optional.ofNullable(byName.get(name)).orElseThrow();
    };
  }

  /// The catalogue after a command that was not refused.
  Catalogue after(KeyspaceCommand command) {
    KeyspaceEntry subject = subject(command);
    SortedMap<String, KeyspaceEntry> next = new TreeMap<>(byName);
    switch (command) {
      case KeyspaceCommand.Create _ -> next.put(subject.name(), subject);
      case KeyspaceCommand.Drop _ -> next.remove(subject.name());
    }
    return new Catalogue(next, Math.max(lastGroup, subject.group()));
  }
}
