package io.quorate.server.base.metrics;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.server.base.metrics.MetricsText.Kind;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Counts gRPC calls by the API version that etcd's Go client sends. Thread-safe.
final class ClientVersions implements MetricSource {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

  /// Any other text counts as unknown, so that clients cannot create labels without limit.
  private static final Pattern VERSION = Pattern.compile("3\\.\\d\\d?");

  private record Calls(LongAdder unary, LongAdder streams) {}

  private final Map<String, Calls> byVersion = new ConcurrentSkipListMap<>();

  Consumer<MethodDescriptor<?, ?>> counterFor(Metadata headers) {
    String given = headers.get(HEADER);
    String version = given != null && VERSION.matcher(given).matches() ? given : "unknown";
    Calls calls =
        byVersion.computeIfAbsent(version, _ -> new Calls(new LongAdder(), new LongAdder()));
    return method ->
        (method.getType() == MethodDescriptor.MethodType.UNARY ? calls.unary : calls.streams)
            .increment();
  }

  @Override
  public void writeTo(MetricsText text) {
    text.family(
        "etcd_server_client_requests_total",
        Kind.COUNTER,
        "gRPC calls by the client's API version.");
    byVersion.forEach((version, calls) -> {
      text.sample(calls.unary.sum(), "client_api_version", version, "type", "unary");
      text.sample(calls.streams.sum(), "client_api_version", version, "type", "stream");
    });
  }
}
