package io.quorate.memory;

import java.util.Locale;

/// A use of the heap, with its percentage and what happens when its [Account] is full. Metrics,
/// `quorate status` and the manual show this table.
public enum Share {
  CLIENTS(
      24,
      "connections, requests in progress, watchers, and responses that are not sent yet",
      "the tenant that uses the most memory loses its largest connection"),
  RESPONSES(
      7,
      "the parts of long responses that are being encoded, and requests that are being parsed",
      "they wait, and keyspaces take turns"),
  COMMANDS(7, "writes in flight", "further writes are refused, and clients retry"),
  LOG(
      10,
      "committed log entries that are not applied yet or that a follower lacks, and the index of the log",
      "leaders read from the disk; a follower takes no entries until it has applied earlier ones"),
  PAGES(
      10,
      "changed pages of keys and values that are not on disk yet",
      "a replica stops applying, writes its pages, and continues"),
  VIEWS(
      10,
      "old pages of keys that long reads still need",
      "the reads that use the most memory fail, and clients retry; the oldest read continues"),
  CACHES(10, "pages of keys and values that are also in files", "the least used pages are evicted"),
  RESIDENT(
      22,
      "the index of the values, leases, and prepared transactions",
      "writes that add data are refused, as with an exhausted quota");

  private final int percent;
  private final String content;
  private final String whenFull;

  Share(int percent, String content, String whenFull) {
    this.percent = percent;
    this.content = content;
    this.whenFull = whenFull;
  }

  public int percent() {
    return percent;
  }

  /// What the account of this share holds.
  public String content() {
    return content;
  }

  public String whenFull() {
    return whenFull;
  }

  /// The name in metrics and messages.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
