package io.quorate.server.cluster;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.KeyspaceAnswer.Refusal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All groups of a cluster at one point of the log, and the rules for changing them. Immutable.
///
/// Numbers of groups are not reused, because a server that was offline may still store the group of
/// a dropped keyspace.
public final class Catalogue {
  public static final KeyspaceEntry CLUSTER_STATE =
      initial("cluster state", 1, KeyspaceEntry.Kind.INTERNAL);

  /// The default keyspace until it is updated or restored.
  public static final KeyspaceEntry FIRST_KEYSPACE =
      initial(KeyspaceEntry.DEFAULT, 2, KeyspaceEntry.Kind.KEYS);

  public static final KeyspaceEntry DECISION_LOG =
      initial("decision log", 3, KeyspaceEntry.Kind.INTERNAL);

  /// The order of keyspaces: the default one, then the others by name.
  public static final Comparator<String> NAME_ORDER = Catalogue::compareNames;

  private static final ChunkedMap.Summary<String, KeyspaceEntry, Boolean> USES_PLACEMENT =
      ChunkedMap.Summary.any(entry ->
          entry.placement().replicas() > 0
              || entry.placement().isMoving()
              || !entry.placement().isEverywhere());

  /// Of a new cluster. The lower numbers are reserved for its initial groups.
  public static final Catalogue INITIAL = new Catalogue(List.of(), 999);

  private static final long NUMBERS_OF_A_RESTORE = 1000;

  private final ChunkedMap<String, KeyspaceEntry> byName;
  private final ChunkedMap<Long, KeyspaceEntry> byGroup;

  /// What [#named] has found. Unknown names are not kept, since clients choose them.
  private final Map<String, KeyspaceEntry> foundByName = new ConcurrentHashMap<>();

  private final List<KeyspaceEntry> entries;
  private final long lastGroup;

  /// @param keyspaces a later one replaces an earlier one with its name, and the [#FIRST_KEYSPACE]
  public Catalogue(List<KeyspaceEntry> keyspaces, long lastGroup) {
    Map<String, KeyspaceEntry> names = new HashMap<>(Map.of(FIRST_KEYSPACE.name(), FIRST_KEYSPACE));
    keyspaces.forEach(entry -> names.put(entry.name(), entry));
    this.byName = ChunkedMap.from(names, NAME_ORDER);
    this.entries = byName.values();
    Map<Long, KeyspaceEntry> numbers = new HashMap<>();
    groups().forEach(entry -> numbers.put(entry.group(), entry));
    this.byGroup = ChunkedMap.from(numbers);
    this.lastGroup = lastGroup;
  }

  private Catalogue(
      ChunkedMap<String, KeyspaceEntry> byName,
      ChunkedMap<Long, KeyspaceEntry> byGroup,
      long lastGroup) {
    this.byName = byName;
    this.byGroup = byGroup;
    this.entries = byName.values();
    this.lastGroup = lastGroup;
  }

  private static int compareNames(String one, String other) {
    int rank =
        Boolean.compare(other.equals(KeyspaceEntry.DEFAULT), one.equals(KeyspaceEntry.DEFAULT));
    return rank != 0 ? rank : one.compareTo(other);
  }

  private static KeyspaceEntry initial(String name, long group, KeyspaceEntry.Kind kind) {
    return new KeyspaceEntry(
        name,
        group,
        kind,
        Configuration.UNKNOWN,
        EngineName.RAFT,
        TaggedSettings.NONE,
        Placement.EVERYWHERE,
        false);
  }

  /// See [KeyspaceEntry#isInitial].
  public static boolean isInitial(long group) {
    return group <= INITIAL.lastGroup;
  }

  /// Whether every cluster has a keyspace with this name. It can be neither created nor dropped.
  public static boolean isPermanent(String name) {
    return name.equals(KeyspaceEntry.DEFAULT);
  }

  /// With the initial groups, for a cluster that is restored from a backup. Clients, and servers of
  /// the former cluster, may know groups with the numbers from 1000 on. So these begin elsewhere.
  ///
  /// Founders compute this without communication, so they use what all of them know. Thus a cluster
  /// that is restored again from the same backup, with the same members and token, gets the same
  /// numbers again.
  ///
  /// @param cluster the id of the new cluster
  /// @param checksum of the backup
  public static Catalogue ofRestored(long cluster, long checksum) {
    long begin = (1 + ((cluster ^ checksum) & 0xffffff)) * NUMBERS_OF_A_RESTORE;
    return new Catalogue(List.of(), INITIAL.lastGroup + begin);
  }

  /// The highest number that was ever assigned to a group.
  public long lastGroup() {
    return lastGroup;
  }

  /// The keyspaces: the default one, then the others by name.
  public List<KeyspaceEntry> entries() {
    return entries;
  }

  /// The [#entries] after the default one.
  public List<KeyspaceEntry> furtherEntries() {
    return entries.subList(1, entries.size());
  }

  /// The [#entries] that are not as in a new cluster.
  List<KeyspaceEntry> changedEntries() {
    return entries.getFirst().equals(FIRST_KEYSPACE) ? furtherEntries() : entries;
  }

  /// The cluster state, the decision log, then the [#entries].
  public List<KeyspaceEntry> groups() {
    return Stream.concat(Stream.of(CLUSTER_STATE, DECISION_LOG), entries.stream()).toList();
  }

  /// The keyspaces, in the order of the [#entries].
  public ChunkedMap<String, KeyspaceEntry> byName() {
    return byName;
  }

  /// The keyspace with this name. Each call of a client asks several times, so only the first time
  /// costs a search in [#byName].
  public @Nullable KeyspaceEntry named(String name) {
    KeyspaceEntry entry = foundByName.get(name);
    if (entry == null) {
      entry = byName.get(name);
      if (entry != null) {
        foundByName.put(entry.name(), entry);
      }
    }
    return entry;
  }

  /// The keyspaces that differ from those of an earlier catalogue, by name.
  public List<ChunkedMap.Change<String, KeyspaceEntry>> changesSince(Catalogue earlier) {
    return byName.changesSince(earlier.byName);
  }

  /// Whether some keyspace is not on all members, or will not be.
  boolean usesPlacement() {
    return byName.summary(USES_PLACEMENT);
  }

  public Optional<KeyspaceEntry> ofGroup(long group) {
    return Optional.ofNullable(byGroup.get(group));
  }

  private Optional<KeyspaceEntry> keyspaceOf(long group) {
    return ofGroup(group).filter(entry -> entry.keyspace().isPresent());
  }

  /// Whether this is the group of a keyspace that was dropped or replaced.
  public boolean hasDropped(long group) {
    return (group == FIRST_KEYSPACE.group() || (!isInitial(group) && group <= lastGroup))
        && !byGroup.containsKey(group);
  }

  /// The groups that were dropped after an earlier catalogue, even if that did not list them yet.
  ///
  /// @param knownDrop a group of this cluster that was dropped, and is not initial. A catalogue
  ///   does not store its first number, which is a multiple of 1,000, so that is derived from the
  ///   lowest known group
  public LongStream droppedSince(Catalogue earlier, OptionalLong knownDrop) {
    LongStream firstListed =
        byGroup.values().stream()
            .mapToLong(KeyspaceEntry::group)
            .filter(group -> !isInitial(group))
            .findFirst()
            .stream();
    long lowest =
        LongStream.concat(knownDrop.stream(), firstListed)
            .filter(group -> !isInitial(group))
            .min()
            .orElse(lastGroup + 1);
    long first = Math.max(lowest - lowest % NUMBERS_OF_A_RESTORE, earlier.lastGroup + 1);
    return LongStream.concat(
            byGroup.changesSince(earlier.byGroup).stream().mapToLong(ChunkedMap.Change::key),
            LongStream.rangeClosed(first, lastGroup))
        .filter(group -> !byGroup.containsKey(group));
  }

  /// The refusal of a command, or the keyspace as the command creates, changes or drops it.
  ///
  /// @param members of the cluster
  public KeyspaceAnswer answer(KeyspaceCommand command, List<NodeId> members) {
    return switch (command) {
      case KeyspaceCommand.Create create -> created(create, Optional.empty(), members);
      case KeyspaceCommand.Drop(var name, var group) ->
          changed(
              Optional.ofNullable(byName.get(name))
                  .filter(entry -> !entry.isDefault())
                  .filter(entry -> group.orElse(entry.group()) == entry.group()));
      case KeyspaceCommand.BeginRestore(var formerGroup, var create) -> {
        KeyspaceAnswer answer = created(create, keyspaceOf(formerGroup), members);
        yield answer instanceof KeyspaceAnswer.Changed(var entry)
            ? new KeyspaceAnswer.Changed(entry.withRestoring(true))
            : answer;
      }
      case KeyspaceCommand.EndRestore(var group) ->
          changed(keyspaceOf(group).map(entry -> entry.withRestoring(false)));
      case KeyspaceCommand.Update(var group, var settings) ->
          keyspaceOf(group)
              .map(entry -> updated(entry, entry.updated(settings)))
              .orElse(Refusal.NOT_FOUND);
      case KeyspaceCommand.Move(var group, var version, var targets) ->
          members.containsAll(targets)
              ? placed(group, version, placement -> placement.movedTo(targets, members))
              : Refusal.MEMBER_GONE;
      case KeyspaceCommand.Settle(var group, var version, var index) ->
          placed(group, version, placement -> placement.settledAt(index));
    };
  }

  private KeyspaceAnswer created(
      KeyspaceCommand.Create create, Optional<KeyspaceEntry> replaced, List<NodeId> members) {
    if (create.checked() && !members.containsAll(create.founders().voters())) {
      return Refusal.FOUNDERS_CHANGED;
    } else if (byName.containsKey(create.name())
        && replaced.filter(former -> former.name().equals(create.name())).isEmpty()) {
      return Refusal.EXISTS;
    } else if (replaced.isPresent() && !keepsTenant(replaced.get().settings(), create.settings())) {
      return Refusal.TENANT_CHANGED;
    } else if (replaced.isPresent()
        && !continuesMigration(replaced.get().settings(), create.settings())) {
      return Refusal.MIGRATION_CHANGED;
    } else if (opensSecondCopy(create.settings())) {
      return Refusal.MIGRATING;
    }
    return furtherEntries().size() - replaced.stream().count() < create.keyspacesMax()
        ? new KeyspaceAnswer.Changed(create.entry(lastGroup + 1))
        : Refusal.TOO_MANY;
  }

  private static KeyspaceAnswer updated(KeyspaceEntry former, KeyspaceEntry next) {
    if (!continuesMigration(former.settings(), next.settings())) {
      return Refusal.MIGRATION_CHANGED;
    }
    return opensSecondCopy(next.settings()) ? Refusal.MIGRATING : new KeyspaceAnswer.Changed(next);
  }

  private static boolean opensSecondCopy(TaggedSettings settings) {
    return settings.mustStaySuspended() && !settings.isSuspended();
  }

  /// Keeps a delayed request, or a second command, from opening or replacing the wrong copy.
  private static boolean continuesMigration(TaggedSettings former, TaggedSettings next) {
    return next.migration().equals(former.migration())
        || next.migration().getPreviousId() == former.migration().getId();
  }

  private static boolean keepsTenant(TaggedSettings former, TaggedSettings next) {
    return (former.tenant().isEmpty() || former.tenant().equals(next.tenant()))
        && (!former.isSuspended() || next.isSuspended());
  }

  private KeyspaceAnswer placed(long group, long expectedVersion, UnaryOperator<Placement> change) {
    Optional<KeyspaceEntry> found = ofGroup(group).filter(entry -> !entry.isInitial());
    return found.isPresent() && found.get().placement().version() != expectedVersion
        ? Refusal.PLACEMENT_CHANGED
        : changed(found.map(entry -> entry.withPlacement(change.apply(entry.placement()))));
  }

  private static KeyspaceAnswer changed(Optional<KeyspaceEntry> entry) {
    return entry.<KeyspaceAnswer>map(KeyspaceAnswer.Changed::new).orElse(Refusal.NOT_FOUND);
  }

  /// Adds a keyspace, or replaces the one with the same name.
  public Catalogue with(KeyspaceEntry entry) {
    KeyspaceEntry former = byName.getOrDefault(entry.name(), entry);
    return new Catalogue(
        byName.with(entry.name(), entry),
        byGroup.without(former.group()).with(entry.group(), entry),
        Math.max(lastGroup, entry.group()));
  }

  /// A catalogue without another default keyspace has the [#FIRST_KEYSPACE].
  Catalogue without(KeyspaceEntry entry) {
    return entry.isDefault()
        ? with(FIRST_KEYSPACE)
        : new Catalogue(byName.without(entry.name()), byGroup.without(entry.group()), lastGroup);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Catalogue that
        && lastGroup == that.lastGroup
        && changesSince(that).isEmpty();
  }

  @Override
  public int hashCode() {
    return entries.hashCode();
  }

  @Override
  public String toString() {
    return entries.toString();
  }

  /// See [TaggedSettings#provisions]. False if either group is unknown.
  public boolean provisions(long provisioner, long tenant) {
    KeyspaceEntry owner = byGroup.get(provisioner);
    KeyspaceEntry owned = byGroup.get(tenant);
    return owner != null && owned != null && owner.settings().provisions(owned.settings());
  }

  /// See [TaggedSettings#isSuspended]. False for an unknown name.
  public boolean isSuspended(String name) {
    KeyspaceEntry entry = isPermanent(name) ? null : named(name);
    return entry != null && entry.settings().isSuspended();
  }
}
