package io.quorate.server.port.http;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.grpc.CallCounter;
import io.quorate.server.call.Call;
import io.quorate.server.call.CallListener;
import io.quorate.server.call.UnaryCall;

/// Counts a call of the JSON gateway in the metrics of gRPC, as etcd does, whose gateway is a
/// client of its gRPC server.
final class CountedCall implements CallListener {
  private final CallCounter.OfMethod counts;
  private final boolean isUnary;
  private final long begunAt = System.nanoTime();

  private CountedCall(CallCounter.OfMethod counts, boolean isUnary) {
    this.counts = counts;
    this.isUnary = isUnary;
  }

  static void count(Call<?, ?> call, CallCounter counter) {
    counter.ofClient(new Metadata()).accept(call.method().descriptor());
    CallCounter.OfMethod counts = counter.started(call.method().descriptor());
    boolean isUnary = call instanceof UnaryCall<?, ?>;
    if (isUnary) {
      counts.received();
    }
    call.listen(new CountedCall(counts, isUnary));
  }

  @Override
  public void onReceived(long bytes) {
    counts.received();
  }

  @Override
  public void onSent(long bytes) {
    if (!isUnary) {
      counts.sent();
    }
  }

  @Override
  public void onEnd(Status status) {
    if (isUnary && status.isOk()) {
      counts.sent();
    }
    counts.handled(status, System.nanoTime() - begunAt);
  }
}
