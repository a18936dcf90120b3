package io.quorate.server.call.activity;

import io.grpc.Status;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.call.CallListener;
import io.quorate.server.call.StreamCall;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// Counts the streams of one keyspace at this member. They may stay open for days, so their bytes
/// count as they flow. Thread-safe.
final class StreamTraffic implements CallListener {
  private static final String LABEL = "keyspace";

  private final LongAdder open = new LongAdder();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  void count(StreamCall<?, ?> call) {
    open.increment();
    call.listen(this);
  }

  @Override
  public void onReceived(long bytes) {
    receivedBytes.add(bytes);
  }

  @Override
  public void onSent(long bytes) {
    sentBytes.add(bytes);
  }

  @Override
  public void onEnd(Status status) {
    open.decrement();
  }

  static void write(List<KeyspaceTraffic> all, MetricsText text) {
    text.family(
        "quorate_keyspace_streams",
        MetricsText.Kind.GAUGE,
        "Open streams of this member's clients.");
    all.forEach(each -> text.sample(each.streams.open.sum(), LABEL, each.name));
    text.family(
        "quorate_keyspace_stream_received_bytes_total",
        MetricsText.Kind.COUNTER,
        "Bytes of the requests of streams.");
    all.forEach(each -> text.sample(each.streams.receivedBytes.sum(), LABEL, each.name));
    text.family(
        "quorate_keyspace_stream_sent_bytes_total",
        MetricsText.Kind.COUNTER,
        "Bytes of the responses of streams, such as watch events and backups.");
    all.forEach(each -> text.sample(each.streams.sentBytes.sum(), LABEL, each.name));
  }
}
