package io.quorate.server.recovery;

import io.quorate.runtime.recovery.Comparison;
import io.quorate.runtime.recovery.Disks;
import io.quorate.runtime.recovery.Disks.Disk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Compares the directory from which a [QuorumRecovery] would continue with those of other
/// survivors, by the writes of clients.
public final class SurvivorComparison {
  /// What the comparison needs of a directory. The logs themselves need not stay in memory.
  ///
  /// @param name for the operator
  /// @param groups the names of those from which a recovery of this directory would continue
  /// @param elsewhere the names of the keyspaces that it knows, but has no replica of, by group
  /// @param generation changes with each recovery
  public record Survivor(
      String name,
      Disk disk,
      SortedMap<Long, String> groups,
      SortedMap<Long, String> elsewhere,
      long generation) {}

  private static final int GROUPS_NAMED = 5;

  private final Survivor own;
  private final List<Survivor> others;
  private final Disks disks;

  /// Whether the directories are of different generations, whose marks cannot be compared.
  private final boolean isSplit;

  public SurvivorComparison(Survivor own, List<Survivor> others) {
    this.isSplit = others.stream().anyMatch(other -> other.generation != own.generation);
    this.own = isSplit ? asCopy(own) : own;
    this.others = others.stream().map(other -> isSplit ? asCopy(other) : other).toList();
    this.disks = new Disks(all().map(Survivor::disk).toList());
  }

  private static Survivor asCopy(Survivor survivor) {
    Disk disk = new Disk(survivor.disk.node(), survivor.disk.inventory().asCopy());
    return new Survivor(
        survivor.name, disk, survivor.groups, survivor.elsewhere, survivor.generation);
  }

  private Stream<Survivor> all() {
    return Stream.concat(Stream.of(own), others.stream());
  }

  /// What each side has. Groups with the same writes are only counted.
  public List<String> report() {
    List<String> lines = new ArrayList<>();
    if (isSplit) {
      lines.add("An earlier recovery has separated these directories.");
    } else {
      all()
          .filter(each -> disks.isOlderCopy(each.disk))
          .forEach(each ->
              lines.add("%s is an older copy, or has continued with one.".formatted(each.name)));
    }
    for (Survivor other : others) {
      lines.add("Writes of clients in %s and %s:".formatted(own.name, other.name));
      SortedMap<String, Comparison> comparisons = compare(own, other);
      int compared = comparisons.size();
      comparisons.values().removeIf(each -> each.relation() == Comparison.Relation.EQUAL);
      comparisons.forEach((group, each) ->
          lines.add("  %s: %s".formatted(group, each.describe(own.name, other.name))));
      lines.add("  the same in %d of %d groups".formatted(compared - comparisons.size(), compared));
    }
    own.elsewhere.forEach((group, keyspace) ->
        bestHolder(group)
            .ifPresent(holder ->
                lines.add(
                    "Save keyspace %1$s with 'quorate snapshot save FILE --data-dir %2$s --keyspace %1$s'%3$s."
                        .formatted(
                            keyspace,
                            holder.name,
                            containsAll(holder, group)
                                ? ""
                                : "; its other copies may have further writes"))));
    return lines;
  }

  private Optional<Survivor> bestHolder(long group) {
    List<Survivor> holders =
        others.stream().filter(other -> other.disk.copyOf(group).isPresent()).toList();
    return holders.stream()
        .filter(holder -> containsAll(holder, group))
        .findFirst()
        .or(() -> holders.stream().findFirst());
  }

  private boolean containsAll(Survivor holder, long group) {
    return all().allMatch(other -> disks.compare(group, holder.disk, other.disk).firstIsComplete());
  }

  /// Why the recovery must not continue from this directory.
  public Optional<String> objection() {
    for (Survivor other : others) {
      List<String> lacking = lacking(own, other);
      if (!lacking.isEmpty()) {
        return Optional.of(
            "%s has, or may have, writes that %s lacks (%s). %s"
                .formatted(other.name, own.name, list(lacking), advice()));
      }
    }
    return Optional.empty();
  }

  private String advice() {
    return others.stream()
        .filter(candidate -> all().allMatch(other -> lacking(candidate, other).isEmpty()))
        .findFirst()
        .map(best -> "Recover %s instead".formatted(best.name))
        .orElse(
            "No directory is known to have all writes. Choose one, save the keyspaces that differ from the others with 'quorate snapshot save FILE --data-dir DIR --keyspace NAME', and recover without --compare");
  }

  private static String list(List<String> groups) {
    String named = String.join(", ", groups.subList(0, Math.min(groups.size(), GROUPS_NAMED)));
    int more = groups.size() - GROUPS_NAMED;
    return more > 0 ? "%s, and %d more".formatted(named, more) : named;
  }

  private List<String> lacking(Survivor chosen, Survivor other) {
    return compare(chosen, other).entrySet().stream()
        .filter(each -> !each.getValue().firstIsComplete())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Only groups that both directories have, or that the chosen one should have. If the other one
  /// knows further keyspaces, its cluster state has writes that the chosen one lacks.
  private SortedMap<String, Comparison> compare(Survivor chosen, Survivor other) {
    SortedMap<String, Comparison> comparisons = new TreeMap<>();
    chosen.groups.forEach((group, name) -> {
      if (other.disk.copyOf(group).isPresent()) {
        comparisons.put(name, disks.compare(group, chosen.disk, other.disk));
      }
    });
    return comparisons;
  }
}
