package io.quorate.cli.keyspace;

import io.quorate.cli.Table;
import io.quorate.cli.keyspace.PlacementGrid.Column;
import io.quorate.cli.keyspace.PlacementGrid.Policy;
import io.quorate.cli.keyspace.PlacementGrid.Replica;
import io.quorate.cli.keyspace.PlacementGrid.Row;
import io.quorate.cli.keyspace.PlacementGrid.State;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// A [PlacementGrid] for people.
public final class PlacementText {
  /// A problem names at most this many keyspaces.
  private static final int NAMES_MAX = 10;

  /// With longer names of members, the grid numbers its columns to stay narrow.
  private static final int TITLE_LENGTH_MAX = 8;

  private PlacementText() {}

  /// Prints the members, the first keyspaces, and the policy.
  public static void print(PlacementGrid grid, int keyspacesMax, PrintWriter out) {
    boolean isNumbered =
        grid.members().stream().anyMatch(member -> member.name().length() > TITLE_LENGTH_MAX);
    List<String> titles = new ArrayList<>();
    Table members = new Table("MEMBER", "ZONE", "STATE", "REPLICAS", "LEADS");
    for (Column member : grid.members()) {
      titles.add(isNumbered ? "#" + (titles.size() + 1) : member.name());
      members.row(
          isNumbered ? titles.getLast() + " " + member.name() : member.name(),
          member.zone().isEmpty() ? "-" : member.zone(),
          (member.up() ? "up" : "down") + (member.draining() ? ", draining" : ""),
          Long.toString(member.replicas()),
          Long.toString(member.leads()));
    }
    members.print(out);

    titles.addAll(0, List.of("KEYSPACE", "WANTED"));
    titles.add("STATE");
    Table keyspaces = new Table(titles.toArray(String[]::new));
    grid.keyspaces().stream().limit(keyspacesMax).forEach(row -> keyspaces.row(cells(row, grid)));
    keyspaces.print(out);
    if (grid.keyspaces().size() > keyspacesMax) {
      out.printf(
          "and %d more: see 'quorate placement show'%n", grid.keyspaces().size() - keyspacesMax);
    }
    out.println();
    out.println("L leader, o follower, x down, + joining, - leaving");
    print(grid.policy(), out);
  }

  static void print(Policy policy, PrintWriter out) {
    out.printf(
        "default replicas %s, replace after %s, concurrent moves %d%n",
        SettingText.replicas(policy.defaultReplicas()),
        SettingText.duration(Duration.ofMillis(policy.replaceAfterMs())),
        policy.concurrentMoves());
    if (policy.paused()) {
      out.println("Moves are paused: no new one begins until 'quorate placement resume'.");
    }
  }

  private static String[] cells(Row row, PlacementGrid grid) {
    List<String> cells =
        new ArrayList<>(List.of(row.name(), SettingText.replicas(row.wantedReplicas())));
    grid.members().forEach(member -> cells.add(symbol(row, member)));
    cells.add(word(row.state()).toLowerCase(Locale.ROOT));
    return cells.toArray(String[]::new);
  }

  private static String symbol(Row row, Column member) {
    Replica replica = row.replicas().get(member.id());
    if (replica == null) {
      return ".";
    }
    String role = !member.up() ? "x" : member.id().equals(row.leader()) ? "L" : "o";
    return switch (replica) {
      case STAYING -> role;
      case JOINING -> "+" + role;
      case LEAVING -> "-" + role;
    };
  }

  private static String word(State state) {
    return switch (state) {
      case NO_MAJORITY -> "NO MAJORITY";
      case RESTORING -> "RESTORING";
      case HELD -> "HELD";
      case UNDER_REPLICATED -> "UNDER-REPLICATED";
      case MOVING -> "MOVING";
      case OK -> "OK";
    };
  }

  /// The keyspaces that lack replicas or data, with a remedy, by the kind of the problem.
  public static Map<String, String> problems(PlacementGrid grid) {
    Map<String, String> problems = new LinkedHashMap<>();
    for (State state :
        List.of(State.NO_MAJORITY, State.RESTORING, State.HELD, State.UNDER_REPLICATED)) {
      List<Row> rows = grid.keyspaces().stream().filter(row -> row.state() == state).toList();
      if (!rows.isEmpty()) {
        problems.put(word(state), names(rows) + "; " + remedy(state, rows, grid));
      }
    }
    return problems;
  }

  private static String names(List<Row> rows) {
    return (rows.size() == 1 ? "keyspace " : "keyspaces ")
        + rows.stream().limit(NAMES_MAX).map(Row::name).collect(Collectors.joining(", "))
        + (rows.size() > NAMES_MAX ? " and %d more".formatted(rows.size() - NAMES_MAX) : "");
  }

  private static String remedy(State state, List<Row> rows, PlacementGrid grid) {
    if (state == State.RESTORING) {
      return "closed until 'quorate keyspace restore' has finished; if that is not running, run it";
    }
    String down =
        grid.members().stream()
            .filter(member ->
                !member.up()
                    && rows.stream().anyMatch(row -> row.replicas().containsKey(member.id())))
            .map(Column::name)
            .collect(Collectors.joining(", "));
    List<String> remedies = new ArrayList<>();
    if (!down.isEmpty()) {
      remedies.add("start " + down);
    }
    long usable =
        grid.members().stream().filter(member -> member.up() && !member.draining()).count();
    if (state == State.NO_MAJORITY) {
      boolean isClusterLost = rows.stream().anyMatch(row -> row.name().equals("default"));
      remedies.add(
          "see 'quorate %s --help' if the members are lost"
              .formatted(isClusterLost ? "recover-quorum" : "keyspace restore"));
    } else if (state == State.HELD) {
      remedies.add("wait for the repair of the damaged copies that would remain");
      remedies.add(
          "accept the loss of values with 'quorate keyspace update --force %s'"
              .formatted(rows.size() == 1 ? rows.getFirst().name() : "NAME"));
    } else if (!down.isEmpty() && rows.stream().allMatch(row -> row.wantedReplicas() == 0)) {
      remedies.add("use 'quorate member remove'");
    } else if (rows.stream().anyMatch(row -> row.wantedReplicas() > usable)) {
      remedies.add("add members");
    } else {
      remedies.add(
          grid.policy().paused() ? "use 'quorate placement resume'" : "wait for new replicas");
    }
    return String.join(", or ", remedies);
  }
}
