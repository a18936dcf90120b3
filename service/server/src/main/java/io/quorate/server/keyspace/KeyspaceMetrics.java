package io.quorate.server.keyspace;

import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.metrics.MetricsText;
import io.quorate.server.metrics.MetricsText.Kind;
import java.time.Instant;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/// Metrics of each keyspace, and of the memory that all of them share.
public final class KeyspaceMetrics implements MetricSource {
  private static final String LABEL = "keyspace";

  private final Supplier<Map<String, Keyspace>> keyspaces;
  private final StoreMemory memory;
  private final MemoryAccounts accounts;

  /// @param keyspaces all keyspaces that this node hosts, by name
  public KeyspaceMetrics(
      Supplier<Map<String, Keyspace>> keyspaces, StoreMemory memory, MemoryAccounts accounts) {
    this.keyspaces = keyspaces;
    this.memory = memory;
    this.accounts = accounts;
  }

  @Override
  public void writeTo(MetricsText text) {
    text.gauge("quorate_keys_bytes", memory.inUse(), "Memory that the keys of all keyspaces take.");
    text.gauge(
        "quorate_keys_bytes_max",
        memory.limit().number(),
        "Limit for the memory of all keys, which depends on the heap; -1 for no limit.");
    text.gauge(
        "quorate_keys_views_bytes",
        accounts.of(Share.VIEWS).bytes(),
        "Memory that keys take in addition, because long reads and copies need them as they were.");
    Map<String, Keyspace> all = keyspaces.get();
    text.family(
        "quorate_keyspace_bytes",
        Kind.GAUGE,
        "Bytes that count against the keyspace's quota: all versions of all keys.");
    samples(text, all, keyspace -> keyspace.size().bytesInUse());
    text.family(
        "quorate_keyspace_quota_bytes",
        Kind.GAUGE,
        "Quota of the keyspace in bytes; -1 for no limit.");
    samples(text, all, keyspace -> keyspace.size().quota().number());
    text.family(
        "quorate_keyspace_has_leader",
        Kind.GAUGE,
        "1 if a leader of the keyspace is known, else 0.");
    samples(text, all, keyspace -> keyspace.status().engine().leader().isPresent() ? 1 : 0);
    text.family(
        "quorate_keyspace_leader_changes_total", Kind.COUNTER, "Changes of the keyspace's leader.");
    samples(text, all, keyspace -> keyspace.status().leadersSeen());
    text.family(
        "quorate_keyspace_damaged_pages",
        Kind.GAUGE,
        "Damaged pages in the keyspace's files that are not repaired yet.");
    samples(text, all, keyspace -> keyspace.fileHealth().damagedPages());
    text.family(
        "quorate_keyspace_repaired_pages_total",
        Kind.COUNTER,
        "Damaged pages whose values were fetched from other members, or are not needed.");
    samples(text, all, keyspace -> keyspace.fileHealth().repairedPages());
    text.family(
        "quorate_keyspace_lost_values",
        Kind.GAUGE,
        "1 if values of the keyspace are damaged on all members, else 0.");
    samples(text, all, keyspace -> keyspace.fileHealth().lostKeys().isEmpty() ? 0 : 1);
    text.family(
        "quorate_keyspace_checked_bytes",
        Kind.GAUGE,
        "How much the present check of the keyspace's files has read, or the last one.");
    samples(text, all, keyspace -> keyspace.fileHealth().checkedBytes());
    text.family(
        "quorate_keyspace_last_check_timestamp_seconds",
        Kind.GAUGE,
        "When all files of the keyspace were read completely; 0 if not since the start.");
    samples(
        text,
        all,
        keyspace -> keyspace.fileHealth().lastCheck().map(Instant::getEpochSecond).orElse(0L));
    text.family(
        "quorate_keyspace_operations_total",
        Kind.COUNTER,
        "Operations on keys, including those in txns.");
    all.forEach((name, keyspace) ->
        keyspace
            .counts()
            .byType()
            .forEach((type, count) -> text.sample(count, LABEL, name, "type", type)));
  }

  private static void samples(
      MetricsText text, Map<String, Keyspace> all, Function<Keyspace, Number> figure) {
    all.forEach((name, keyspace) -> text.sample(figure.apply(keyspace), LABEL, name));
  }
}
