package io.quorate.server.keyspace;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.server.base.metrics.Histogram;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.metrics.MetricsText.Kind;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// How long the commands of a keyspace take to apply, by etcd's names for them. The node's thread
/// adds durations, and any thread reads them.
final class ApplyDurations implements MetricSource {
  private final Map<String, Histogram> succeeded = new ConcurrentHashMap<>();
  private final Map<String, Histogram> failed = new ConcurrentHashMap<>();

  /// Only a failed command is decoded again, since an error does not show its operation.
  void add(Bytes command, KvResult result, long nanos) {
    if (result instanceof KvResponse response) {
      histogram(succeeded, nameOf(response)).add(nanos);
    } else if (result instanceof KvError) {
      histogram(failed, nameOf(KvCodec.decode(command))).add(nanos);
    }
  }

  private static Histogram histogram(Map<String, Histogram> all, String operation) {
    Histogram known = all.get(operation);
    return known != null
        ? known
        : all.computeIfAbsent(operation, _ -> new Histogram(100_000, 20, 1e9));
  }

  private static String nameOf(Object commandOrResponse) {
    return switch (commandOrResponse) {
      case KvResponse.Put _, Command.Put _ -> "Put";
      case KvResponse.Txn _, Command.Txn _ -> "Txn";
      case KvResponse.DeleteRange _, Command.DeleteRange _ -> "DeleteRange";
      case KvResponse.Compact _, Command.Compact _ -> "Compaction";
      case KvResponse.GrantLease _, Command.GrantLease _ -> "LeaseGrant";
      case KvResponse.RevokeLease _, Command.RevokeLease _, Command.ExpireLease _ -> "LeaseRevoke";
      default -> "Other";
    };
  }

  @Override
  public void writeTo(MetricsText text) {
    text.family("etcd_server_apply_duration_seconds", Kind.HISTOGRAM, "Time to apply a command.");
    succeeded.forEach(
        (name, times) -> times.writeTo(text, "op", name, "success", "true", "version", "v3"));
    failed.forEach(
        (name, times) -> times.writeTo(text, "op", name, "success", "false", "version", "v3"));
  }
}
