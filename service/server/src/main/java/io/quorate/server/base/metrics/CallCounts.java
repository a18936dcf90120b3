package io.quorate.server.base.metrics;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.quorate.grpc.CallCounter;
import io.quorate.server.base.metrics.MetricsText.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts gRPC calls by method and status, their durations, and their bytes. Calls of unknown
/// methods are not counted, because clients could create any number of names.
public final class CallCounts implements CallCounter, MetricSource {
  private static final double NANOS = 1e9;

  /// Upper bounds of the histogram's buckets in seconds, as in gRPC's metrics for Go.
  private static final List<Double> BOUNDS =
      List.of(.005, .01, .025, .05, .1, .25, .5, 1., 2.5, 5., 10., Double.POSITIVE_INFINITY);

  private final ClientVersions versions = new ClientVersions();
  private final LongAdder bytesReceived = new LongAdder();
  private final LongAdder bytesSent = new LongAdder();
  private final ConcurrentMap<String, Method> methods = new ConcurrentHashMap<>();

  /// @param known the methods that are listed before their first call. Without that, rates would
  ///   miss the first calls, and the first errors
  public CallCounts(Collection<MethodDescriptor<?, ?>> known) {
    known.forEach(method -> methods.put(method.getFullMethodName(), new Method(method)));
  }

  /// The counters of one method.
  private static final class Method implements OfMethod {
    private final List<String> labels;
    private final LongAdder started = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LongAdder[] handled = adders(Status.Code.values().length);
    private final LongAdder[] durations = adders(BOUNDS.size());
    private final LongAdder nanos = new LongAdder();

    Method(MethodDescriptor<?, ?> method) {
      this.labels =
          List.of(
              "grpc_method", name(method.getBareMethodName()),
              "grpc_service", name(method.getServiceName()),
              "grpc_type", goName(method.getType()));
    }

    private static LongAdder[] adders(int count) {
      return Stream.generate(LongAdder::new).limit(count).toArray(LongAdder[]::new);
    }

    private static String name(@Nullable String name) {
      return name == null ? "unknown" : name;
    }

    @Override
    public void received() {
      received.increment();
    }

    @Override
    public void sent() {
      sent.increment();
    }

    @Override
    public void handled(Status status, long took) {
      handled[status.getCode().value()].increment();
      nanos.add(took);
      int bucket = 0;
      while (took > BOUNDS.get(bucket) * NANOS) {
        bucket++;
      }
      durations[bucket].increment();
    }
  }

  @Override
  public OfMethod started(MethodDescriptor<?, ?> method) {
    Method counts = methods.get(method.getFullMethodName());
    if (counts == null) {
      counts = methods.computeIfAbsent(method.getFullMethodName(), _ -> new Method(method));
    }
    counts.started.increment();
    return counts;
  }

  @Override
  public Consumer<MethodDescriptor<?, ?>> ofClient(Metadata headers) {
    return versions.counterFor(headers);
  }

  @Override
  public void received(long bytes) {
    bytesReceived.add(bytes);
  }

  @Override
  public void sent(long bytes) {
    bytesSent.add(bytes);
  }

  @Override
  public void writeTo(MetricsText text) {
    versions.writeTo(text);
    text.counter(
        "etcd_network_client_grpc_received_bytes_total",
        bytesReceived.sum(),
        "Bytes of messages received from gRPC clients.");
    text.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        bytesSent.sum(),
        "Bytes of messages sent to gRPC clients.");
    text.family("grpc_server_started_total", Kind.COUNTER, "Calls started.");
    methods.values().forEach(method -> sample(text, method, method.started));
    text.family("grpc_server_handled_total", Kind.COUNTER, "Calls finished, by status.");
    methods.values().forEach(method -> handled(text, method));
    text.family("grpc_server_handling_seconds", Kind.HISTOGRAM, "Duration of calls.");
    methods.values().forEach(method -> durations(text, method));
    text.family("grpc_server_msg_received_total", Kind.COUNTER, "Messages received.");
    methods.values().forEach(method -> sample(text, method, method.received));
    text.family("grpc_server_msg_sent_total", Kind.COUNTER, "Messages sent.");
    methods.values().forEach(method -> sample(text, method, method.sent));
  }

  private static void sample(MetricsText text, Method method, LongAdder count) {
    text.sample(count.sum(), method.labels.toArray(String[]::new));
  }

  /// Uses the labels of gRPC's metrics for Go, which dashboards for etcd expect.
  private static void handled(MetricsText text, Method method) {
    for (Status.Code code : Status.Code.values()) {
      List<String> labels = new ArrayList<>(List.of("grpc_code", goName(code)));
      labels.addAll(method.labels);
      text.sample(method.handled[code.value()].sum(), labels.toArray(String[]::new));
    }
  }

  private static void durations(MetricsText text, Method method) {
    if (method.nanos.sum() > 0) {
      text.histogram(
          BOUNDS,
          Arrays.stream(method.durations).map(LongAdder::sum).toList(),
          method.nanos.sum() / NANOS,
          method.labels.toArray(String[]::new));
    }
  }

  /// The name of a code in Go, such as `PermissionDenied`.
  public static String goName(Status.Code code) {
    return switch (code) {
      case OK -> "OK";
      case CANCELLED -> "Canceled";
      default ->
          Arrays.stream(code.name().split("_", -1))
              .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
              .collect(Collectors.joining());
    };
  }

  private static String goName(MethodType type) {
    return switch (type) {
      case UNARY, UNKNOWN -> "unary";
      case CLIENT_STREAMING -> "client_stream";
      case SERVER_STREAMING -> "server_stream";
      case BIDI_STREAMING -> "bidi_stream";
    };
  }
}
