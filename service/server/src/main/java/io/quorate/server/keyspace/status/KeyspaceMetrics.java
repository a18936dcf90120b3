package io.quorate.server.keyspace.status;

import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.metrics.MetricsText.Kind;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.store.FileHealth;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/// Metrics of each keyspace, and of the memory that all of them share.
public final class KeyspaceMetrics implements MetricSource {
  private static final String LABEL = "keyspace";

  private final Supplier<Map<String, Keyspace>> keyspaces;
  private final MemoryAccounts accounts;

  /// @param keyspaces all keyspaces that this node hosts, by name
  public KeyspaceMetrics(Supplier<Map<String, Keyspace>> keyspaces, MemoryAccounts accounts) {
    this.keyspaces = keyspaces;
    this.accounts = accounts;
  }

  @Override
  public void writeTo(MetricsText text) {
    text.family("quorate_memory_bytes", Kind.GAUGE, "Memory that an account holds.");
    for (Share share : Share.values()) {
      text.sample(accounts.of(share).bytes(), "account", share.word());
    }
    text.family("quorate_memory_bytes_max", Kind.GAUGE, "Size of an account of the memory.");
    for (Share share : Share.values()) {
      text.sample(accounts.of(share).bytesMax(), "account", share.word());
    }
    text.gauge(
        "quorate_keys_bytes",
        accounts.of(Share.RESIDENT).bytes(),
        "Memory of all keyspaces that is not paged: the account resident.");
    text.gauge(
        "quorate_keys_bytes_max",
        accounts.of(Share.RESIDENT).bytesMax(),
        "Size of the account resident, which depends on the heap.");
    text.gauge(
        "quorate_keys_views_bytes",
        accounts.of(Share.VIEWS).bytes(),
        "Memory that keys take in addition, because long reads and copies need them as they were.");
    Map<String, Keyspace> all = keyspaces.get();
    Map<String, FileHealth> files = new LinkedHashMap<>();
    all.forEach((name, keyspace) -> files.put(name, keyspace.fileHealth()));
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
        "quorate_keyspace_resident_bytes",
        Kind.GAUGE,
        "What the keyspace's leases and indexes take of the account resident.");
    samples(text, all, keyspace -> keyspace.keys().replica().residentBytes());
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
    samples(text, files, health -> health.damagedPages() + (health.areKeysDamaged() ? 1 : 0));
    text.family(
        "quorate_keyspace_repaired_pages_total",
        Kind.COUNTER,
        "Damaged pages whose values were fetched from other members, or are not needed.");
    samples(text, files, health -> health.repairedPages());
    text.family(
        "quorate_keyspace_lost_values",
        Kind.GAUGE,
        "1 if values of the keyspace are damaged on all members, else 0.");
    samples(text, files, health -> health.lostKeys().isEmpty() ? 0 : 1);
    text.family(
        "quorate_keyspace_checked_bytes",
        Kind.GAUGE,
        "How much the present check of the keyspace's files has read, or the last one.");
    samples(text, files, health -> health.checkedBytes());
    text.family(
        "quorate_keyspace_last_check_timestamp_seconds",
        Kind.GAUGE,
        "When all files of the keyspace were read completely; 0 if not since the start.");
    samples(text, files, health -> health.lastCheck().map(Instant::getEpochSecond).orElse(0L));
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

  private static <T> void samples(
      MetricsText text, Map<String, T> all, Function<T, Number> figure) {
    all.forEach((name, keyspace) -> text.sample(figure.apply(keyspace), LABEL, name));
  }
}
