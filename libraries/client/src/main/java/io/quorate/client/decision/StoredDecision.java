package io.quorate.client.decision;

import io.quorate.bytes.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// The decision to commit a transaction over databases, as a key and its value.
///
/// The key names the transaction. The value is text, so that any client can show it: the first line
/// has the version of the format, the time and the log's id, and each other line a branch.
///
/// @param log the random id of the decision log
/// @param owner the random id of the coordinator
/// @param number counts the transactions of the owner
/// @param at by the coordinator's clock
public record StoredDecision(long log, long owner, long number, Instant at, List<Branch> branches) {
  /// All keys about transactions over databases begin with this.
  public static final String KEYS = "quorate/transactions/";

  /// Each coordinator that is alive has a key: this and its id.
  public static final String OWNERS = KEYS + "owner/";

  public static final String DECISIONS = KEYS + "decision/";

  static final int VERSION = 1;

  /// @param database the name of its data source
  /// @param qualifier distinguishes the branches of a transaction
  /// @param evidence with this the database can tell how the branch has ended
  public record Branch(String database, String qualifier, String evidence) {
    private String line() {
      return "\n" + database + " " + qualifier + " " + evidence;
    }

    private static Branch parse(String line) {
      int database = line.indexOf(' ');
      int qualifier = line.indexOf(' ', database + 1);
      return new Branch(
          line.substring(0, database),
          line.substring(database + 1, qualifier),
          line.substring(qualifier + 1));
    }
  }

  public StoredDecision {
    branches = List.copyOf(branches);
  }

  /// As keys show an id.
  public static String hex(long id) {
    return HexFormat.of().toHexDigits(id);
  }

  public static Bytes key(long owner, long number) {
    return Bytes.utf8(DECISIONS + hex(owner) + "/" + hex(number));
  }

  public Bytes key() {
    return key(owner, number);
  }

  public Bytes value() {
    StringBuilder text = new StringBuilder();
    text.append(VERSION).append(' ').append(at).append(' ').append(hex(log));
    branches.forEach(each -> text.append(each.line()));
    return Bytes.utf8(text.toString());
  }

  /// @throws IllegalStateException if a newer release has written it
  public static StoredDecision decode(Bytes key, Bytes value) {
    List<String> lines = value.toUtf8().lines().toList();
    String[] head = lines.get(0).split(" ", 3);
    if (!head[0].equals(String.valueOf(VERSION))) {
      throw new IllegalStateException(
          "the decision %s has the unknown format %s: update this program"
              .formatted(key.toUtf8(), head[0]));
    }
    String[] transaction = key.toUtf8().substring(DECISIONS.length()).split("/", 2);
    List<Branch> branches = new ArrayList<>();
    lines.subList(1, lines.size()).forEach(line -> branches.add(Branch.parse(line)));
    return new StoredDecision(
        parse(head[2]),
        parse(transaction[0]),
        parse(transaction[1]),
        Instant.parse(head[1]),
        branches);
  }

  private static long parse(String id) {
    return Long.parseUnsignedLong(id, 16);
  }
}
