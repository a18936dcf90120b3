package io.quorate.server.call.activity;

import io.quorate.server.base.metrics.Histogram;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.call.activity.FinishedRequest.Kind;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/// The exact counts of one keyspace's requests at this member, for metrics. Thread-safe.
public final class KeyspaceTraffic {
  private static final String LABEL = "keyspace";

  final String name;
  final long group;
  final StreamTraffic streams = new StreamTraffic();

  private final Map<Kind, LongAdder> requests = new EnumMap<>(Kind.class);
  private final LongAdder failures = new LongAdder();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  /// From 0.5 ms to 8.192 s.
  private final Histogram durations = new Histogram(500_000, 15, 1e9);

  KeyspaceTraffic(String name, long group) {
    this.name = name;
    this.group = group;
    Stream.of(Kind.values()).forEach(kind -> requests.put(kind, new LongAdder()));
  }

  void count(FinishedRequest request, long durationNanos) {
    Objects.requireNonNull(requests.get(request.kind())).increment();
    receivedBytes.add(request.receivedBytes());
    sentBytes.add(request.sentBytes());
    if (request.hasFailed()) {
      failures.increment();
    }
    if (request.kind() != Kind.WAIT) {
      durations.add(durationNanos);
    }
  }

  static void write(List<KeyspaceTraffic> all, MetricsText text) {
    text.family(
        "quorate_keyspace_requests_total",
        MetricsText.Kind.COUNTER,
        "Finished requests of this member's clients, without streams. The kind is read, write or wait.");
    for (KeyspaceTraffic each : all) {
      each.requests.forEach((kind, count) ->
          text.sample(count.sum(), LABEL, each.name, "kind", kind.name().toLowerCase(Locale.ROOT)));
    }
    text.family(
        "quorate_keyspace_request_failures_total",
        MetricsText.Kind.COUNTER,
        "Requests that have failed or were cancelled.");
    all.forEach(each -> text.sample(each.failures.sum(), LABEL, each.name));
    text.family(
        "quorate_keyspace_received_bytes_total",
        MetricsText.Kind.COUNTER,
        "Bytes of requests, without streams.");
    all.forEach(each -> text.sample(each.receivedBytes.sum(), LABEL, each.name));
    text.family(
        "quorate_keyspace_sent_bytes_total",
        MetricsText.Kind.COUNTER,
        "Bytes of responses, without streams.");
    all.forEach(each -> text.sample(each.sentBytes.sum(), LABEL, each.name));
    text.family(
        "quorate_keyspace_request_duration_seconds",
        MetricsText.Kind.HISTOGRAM,
        "Duration of reads and writes.");
    all.forEach(each -> each.durations.writeTo(text, LABEL, each.name));
    StreamTraffic.write(all, text);
  }

  public long group() {
    return group;
  }
}
