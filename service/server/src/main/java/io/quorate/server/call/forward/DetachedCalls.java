package io.quorate.server.call.forward;

import io.grpc.Status;
import io.quorate.bytes.Backoff;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.transaction.Scheduler;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/// The lasting calls that pause between two attachments. Thread-safe.
final class DetachedCalls {
  private final ForwardingParts parts;
  private final Set<LastingCall> calls = Collections.synchronizedSet(new LinkedHashSet<>());
  private final LongAdder resumptions = new LongAdder();
  private volatile boolean isStopped;

  DetachedCalls(ForwardingParts parts) {
    this.parts = parts;
  }

  /// Attaches the call after a pause, or ends it if this member stops.
  void add(LastingCall call, Backoff backoff) {
    calls.add(call);
    if (isStopped) {
      end(call, Errors.STOPPED);
      return;
    }
    OpenCall failure = call::finish;
    Runnable resumption =
        () -> {
          if (calls.remove(call)) {
            resumptions.increment();
            failure.answerBy(parts.parsers(), call::attach);
          }
        };
    Scheduler scheduler = parts.scheduler();
    parts.calls().execute(() -> scheduler.schedule(backoff.pause(scheduler::random), resumption));
  }

  private void end(LastingCall call, Status error) {
    if (calls.remove(call)) {
      call.finish(error);
    }
  }

  long resumptions() {
    return resumptions.sum();
  }

  boolean isStopped() {
    return isStopped;
  }

  void stop() {
    isStopped = true;
    List.copyOf(calls).forEach(call -> end(call, Errors.STOPPED));
  }
}
