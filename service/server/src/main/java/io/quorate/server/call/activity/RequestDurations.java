package io.quorate.server.call.activity;

import io.quorate.api.etcd.TxnRequest;
import io.quorate.server.base.metrics.Histogram;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.call.UnaryCall;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// etcd's histogram of requests by type and success, over all keyspaces. Thread-safe.
final class RequestDurations implements MetricSource {
  private static final String READ_ONLY_TXN = "KV/ReadonlyTxn";

  private record Durations(Histogram successes, Histogram failures) {}

  /// By the short name of the method.
  private final Map<String, Durations> byMethod = new ConcurrentHashMap<>();

  void add(UnaryCall<?, ?> call, boolean isSuccess, long nanos) {
    String method = call.method().shortName();
    if (call.request() instanceof TxnRequest && !call.work().effect().isChange()) {
      method = READ_ONLY_TXN;
    }
    Durations durations =
        byMethod.computeIfAbsent(method, _ -> new Durations(newHistogram(), newHistogram()));
    (isSuccess ? durations.successes : durations.failures).add(nanos);
  }

  /// From 1 ms to 8.192 s.
  private static Histogram newHistogram() {
    return new Histogram(1_000_000, 14, 1e9);
  }

  /// The name that etcd has for the requests of a method, such as `AuthUserAdd`.
  private static String type(String method) {
    String bare = method.substring(method.indexOf('/') + 1);
    if (method.equals("KV/Compact")) {
      return "Compaction";
    }
    boolean isOfEtcd =
        Stream.of("KV/", "Lease/", "Auth/Auth", "Maintenance/").anyMatch(method::startsWith);
    return isOfEtcd ? bare : method.replace("/", "");
  }

  @Override
  public void writeTo(MetricsText text) {
    text.family(
        "etcd_server_request_duration_seconds",
        MetricsText.Kind.HISTOGRAM,
        "Duration of requests, by type.");
    new TreeMap<>(byMethod)
        .forEach((method, durations) -> {
          durations.successes.writeTo(text, "success", "true", "type", type(method));
          durations.failures.writeTo(text, "success", "false", "type", type(method));
        });
  }
}
