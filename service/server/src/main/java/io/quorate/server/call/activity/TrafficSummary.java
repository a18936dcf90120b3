package io.quorate.server.call.activity;

import com.google.protobuf.ByteString;
import io.quorate.api.activity.ActivityResponse;
import io.quorate.api.activity.LatencyBucket;
import io.quorate.api.activity.SlowRequest;
import io.quorate.api.activity.Traffic;
import io.quorate.server.call.activity.Sample.Weighted;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Turns samples into the tables of methods, clients, prefixes and slowest requests.
public final class TrafficSummary {
  /// A table has so many rows with the most requests, and so many with the most bytes.
  private static final int ROWS_MAX = 50;

  private static final int SLOWEST_MAX = 20;
  private static final int CONNECTIONS_OF_HOST_MAX = 10;

  private record InKeyspace<T>(String keyspace, T name) {}

  private record Row<T>(String keyspace, T name, List<Weighted> samples, Traffic traffic) {}

  private final List<Weighted> all;
  private final List<Weighted> counted;
  private final Map<String, PrefixTree> prefixes = new HashMap<>();

  public TrafficSummary(List<Weighted> samples) {
    this.all = samples;
    this.counted = samples.stream().filter(each -> each.weight() > 0).toList();
    withKeys(counted).forEach(each -> prefixTree(each.sample()).add(each));
  }

  /// @param now in the node's nanoseconds
  public void writeTo(ActivityResponse.Builder response, long now) {
    // No method is left out, because clients add these rows up to the totals.
    for (Row<String> row : allRows(counted, Sample::method)) {
      response
          .addMethodsBuilder()
          .setKeyspace(row.keyspace)
          .setMethod(row.name)
          .setTraffic(row.traffic)
          .addAllLatencies(latencies(row.samples));
    }
    for (Row<Requester> row : clients()) {
      Row<String> method = busiest(row.samples, Sample::method).getFirst();
      List<Row<ByteString>> used = busiest(withKeys(method.samples), this::prefix);
      response
          .addClientsBuilder()
          .setKeyspace(row.keyspace)
          .setClient(row.name.toMessage())
          .setTraffic(row.traffic)
          .setMethod(method.name)
          .setPrefix(used.isEmpty() ? ByteString.EMPTY : used.getFirst().name);
    }
    for (Row<ByteString> row : busiest(withKeys(counted), this::prefix)) {
      response
          .addPrefixesBuilder()
          .setKeyspace(row.keyspace)
          .setPrefix(row.name)
          .setTraffic(row.traffic);
    }
    all.stream()
        .map(Weighted::sample)
        .filter(Sample::hasLatency)
        .sorted(Comparator.comparingLong(Sample::durationNanos).reversed())
        .distinct()
        .limit(SLOWEST_MAX)
        .forEach(sample -> response.addSlowest(message(sample, now)));
  }

  /// The minor connections of a host share a row. Otherwise a script that connects for each request
  /// would appear as many idle clients.
  private List<Row<Requester>> clients() {
    Set<Requester> major = new HashSet<>();
    for (Row<Requester> host : busiest(counted, sample -> sample.requester().onAnyPort())) {
      List<Row<Requester>> connections = busiest(host.samples, Sample::requester);
      for (Row<Requester> each : connections) {
        if (connections.size() <= CONNECTIONS_OF_HOST_MAX
            || each.traffic.getRequests() * CONNECTIONS_OF_HOST_MAX > host.traffic.getRequests()
            || bytes(each.traffic) * CONNECTIONS_OF_HOST_MAX > bytes(host.traffic)) {
          major.add(each.name);
        }
      }
    }
    return busiest(
        counted,
        sample ->
            major.contains(sample.requester())
                ? sample.requester()
                : sample.requester().onAnyPort());
  }

  private static long bytes(Traffic traffic) {
    return traffic.getReceivedBytes() + traffic.getSentBytes();
  }

  private static List<Weighted> withKeys(List<Weighted> samples) {
    return samples.stream().filter(each -> !each.sample().keys().key().isEmpty()).toList();
  }

  private PrefixTree prefixTree(Sample sample) {
    return prefixes.computeIfAbsent(sample.keyspace(), _ -> new PrefixTree());
  }

  private ByteString prefix(Sample sample) {
    return prefixTree(sample).prefixOf(sample.keys());
  }

  /// The row with the most requests comes first.
  private static <T> List<Row<T>> allRows(List<Weighted> samples, Function<Sample, T> name) {
    Map<InKeyspace<T>, List<Weighted>> groups = new LinkedHashMap<>();
    for (Weighted each : samples) {
      var key = new InKeyspace<>(each.sample().keyspace(), name.apply(each.sample()));
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(each);
    }
    List<Row<T>> rows = new ArrayList<>();
    groups.forEach(
        (key, group) -> rows.add(new Row<>(key.keyspace, key.name, group, traffic(group))));
    rows.sort(Comparator.comparingLong(row -> -row.traffic.getRequests()));
    return rows;
  }

  private static <T> List<Row<T>> busiest(List<Weighted> samples, Function<Sample, T> name) {
    List<Row<T>> rows = allRows(samples, name);
    rows.subList(Math.min(ROWS_MAX, rows.size()), rows.size())
        .sort(Comparator.comparingLong(row -> -bytes(row.traffic)));
    return rows.subList(0, Math.min(2 * ROWS_MAX, rows.size()));
  }

  private static Traffic traffic(List<Weighted> samples) {
    return Traffic.newBuilder()
        .setRequests(estimate(samples, _ -> 1))
        .setFailures(estimate(samples, sample -> sample.hasFailed() ? 1 : 0))
        .setReceivedBytes(estimate(samples, Sample::receivedBytes))
        .setSentBytes(estimate(samples, Sample::sentBytes))
        .build();
  }

  private static long estimate(List<Weighted> samples, ToLongFunction<Sample> amount) {
    double sum = 0;
    for (Weighted each : samples) {
      sum += each.weight() * amount.applyAsLong(each.sample());
    }
    return Math.round(sum);
  }

  private static List<LatencyBucket> latencies(List<Weighted> samples) {
    Map<Long, Double> buckets = new TreeMap<>();
    for (Weighted each : samples) {
      if (each.sample().hasLatency()) {
        buckets.merge(
            upperBound(micros(each.sample().durationNanos())), each.weight(), Double::sum);
      }
    }
    return buckets.entrySet().stream()
        .map(each ->
            LatencyBucket.newBuilder()
                .setUpperBoundUs(each.getKey())
                .setRequests(Math.round(each.getValue()))
                .build())
        .toList();
  }

  /// Rounds up to two significant digits.
  private static long upperBound(long micros) {
    return micros <= 100 ? micros : 10 * upperBound(Math.ceilDiv(micros, 10));
  }

  private static SlowRequest message(Sample sample, long now) {
    SlowRequest.Builder message =
        SlowRequest.newBuilder()
            .setKeyspace(sample.keyspace())
            .setMethod(sample.method())
            .setClient(sample.requester().toMessage())
            .setKey(sample.keys().key())
            .setRangeEnd(sample.keys().rangeEnd())
            .setReceivedBytes(sample.receivedBytes())
            .setSentBytes(sample.sentBytes())
            .setStatus(sample.status())
            .setDurationUs(micros(sample.durationNanos()))
            .setAgeMs(TimeUnit.NANOSECONDS.toMillis(Math.max(0, now - sample.endedAt())));
    sample
        .stages()
        .byName()
        .forEach((stage, nanos) ->
            message.addStagesBuilder().setStage(stage).setDurationUs(micros(nanos)));
    return message.build();
  }

  private static long micros(long nanos) {
    return TimeUnit.NANOSECONDS.toMicros(nanos);
  }
}
