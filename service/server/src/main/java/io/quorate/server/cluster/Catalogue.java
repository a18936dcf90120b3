package io.quorate.server.cluster;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.KeyspaceAnswer.Refusal;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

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

  public Catalogue {
    byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
  }

  /// The keyspaces, sorted by name.
  public List<KeyspaceEntry> entries() {
    return List.copyOf(byName.values());
  }

  /// The keyspace that a group stores. Takes time in proportion to the number of keyspaces.
  public Optional<KeyspaceEntry> ofGroup(long group) {
    return byName.values().stream().filter(entry -> entry.group() == group).findFirst();
  }

  /// Whether this is the group of a dropped keyspace.
  public boolean hasDropped(long group) {
    return group > EMPTY.lastGroup && group <= lastGroup && ofGroup(group).isEmpty();
  }

  /// The groups that were dropped after an earlier catalogue, even if that did not list them yet.
  ///
  /// @param knownDrop a group of this cluster that was dropped. A catalogue does not store its
  ///   first number, which is a multiple of 1,000, so that is derived from the lowest known group
  public LongStream droppedSince(Catalogue earlier, OptionalLong knownDrop) {
    TreeSet<Long> present = new TreeSet<>();
    byName.values().forEach(entry -> present.add(entry.group()));
    long lowest =
        Math.min(
            present.isEmpty() ? lastGroup + 1 : present.first(), knownDrop.orElse(lastGroup + 1));
    long first = Math.max(lowest - lowest % NUMBERS_OF_A_RESTORE, earlier.lastGroup + 1);
    return LongStream.concat(
            earlier.byName.values().stream().mapToLong(KeyspaceEntry::group),
            LongStream.rangeClosed(first, lastGroup))
        .filter(group -> !present.contains(group));
  }

  /// The refusal of a command, or the keyspace as the command creates, changes or drops it.
  ///
  /// @param members of the cluster
  KeyspaceAnswer answer(KeyspaceCommand command, List<NodeId> members) {
    return switch (command) {
      case KeyspaceCommand.Create create -> created(create, members);
      case KeyspaceCommand.Drop(var name, var group) ->
          changed(
              Optional.ofNullable(byName.get(name))
                  .filter(entry -> group.orElse(entry.group()) == entry.group()));
      case KeyspaceCommand.BeginRestore(var formerGroup, var create) -> {
        KeyspaceAnswer answer =
            ofGroup(formerGroup).map(this::without).orElse(this).created(create, members);
        yield answer instanceof KeyspaceAnswer.Changed(var entry)
            ? new KeyspaceAnswer.Changed(entry.withRestoring(true))
            : answer;
      }
      case KeyspaceCommand.EndRestore(var group) ->
          changed(ofGroup(group).map(entry -> entry.withRestoring(false)));
      case KeyspaceCommand.Update(var group, var settings) ->
          changed(ofGroup(group).map(entry -> updated(entry, settings)));
      case KeyspaceCommand.Move(var group, var version, var targets) ->
          members.containsAll(targets)
              ? placed(group, version, placement -> placement.movedTo(targets, members))
              : Refusal.MEMBER_GONE;
      case KeyspaceCommand.Settle(var group, var version, var index) ->
          placed(group, version, placement -> placement.settledAt(index));
    };
  }

  private KeyspaceAnswer created(KeyspaceCommand.Create create, List<NodeId> members) {
    if (create.checked() && !members.containsAll(create.founders().voters())) {
      return Refusal.FOUNDERS_CHANGED;
    } else if (byName.containsKey(create.name())) {
      return Refusal.EXISTS;
    }
    return byName.size() < create.keyspacesMax()
        ? new KeyspaceAnswer.Changed(create.entry(lastGroup + 1))
        : Refusal.TOO_MANY;
  }

  private static KeyspaceEntry updated(KeyspaceEntry entry, List<KeyspaceSetting> settings) {
    KeyspaceEntry updated = entry;
    for (KeyspaceSetting setting : settings) {
      updated = setting.applyTo(updated);
    }
    return updated;
  }

  private KeyspaceAnswer placed(long group, long expectedVersion, UnaryOperator<Placement> change) {
    Optional<KeyspaceEntry> found = ofGroup(group);
    return found.isPresent() && found.get().placement().version() != expectedVersion
        ? Refusal.PLACEMENT_CHANGED
        : changed(found.map(entry -> entry.withPlacement(change.apply(entry.placement()))));
  }

  private static KeyspaceAnswer changed(Optional<KeyspaceEntry> entry) {
    return entry.<KeyspaceAnswer>map(KeyspaceAnswer.Changed::new).orElse(Refusal.NOT_FOUND);
  }

  /// Adds a keyspace, or replaces the one with the same name.
  public Catalogue with(KeyspaceEntry entry) {
    SortedMap<String, KeyspaceEntry> next = new TreeMap<>(byName);
    next.put(entry.name(), entry);
    return new Catalogue(next, Math.max(lastGroup, entry.group()));
  }

  Catalogue without(KeyspaceEntry entry) {
    SortedMap<String, KeyspaceEntry> next = new TreeMap<>(byName);
    next.remove(entry.name());
    return new Catalogue(next, lastGroup);
  }
}
