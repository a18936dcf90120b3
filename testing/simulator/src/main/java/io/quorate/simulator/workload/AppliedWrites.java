package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Adds to a history when the first node applies each write, since its client may never learn that.
public final class AppliedWrites implements Observer.OnApply {
  private final HistoryRecorder history;

  /// The writes that no node has applied, by their commands.
  private final Map<Bytes, RecordedRequest> pendingWrites = new HashMap<>();

  private long lastIndex;
  private boolean hasEnded;

  public AppliedWrites(HistoryRecorder history) {
    this.history = history;
  }

  /// Records the call of a write.
  ///
  /// @param command the command in the log, which is unique
  RecordedRequest call(long client, KvOperation request, Bytes command) {
    RecordedRequest write = RecordedRequest.linearizable(history, client, request);
    pendingWrites.put(command, write);
    return write;
  }

  /// Leaves out what is applied from now on. A write that a client has given up may still come
  /// after writes that are not from clients.
  public void end() {
    hasEnded = true;
  }

  @Override
  public void onApply(Member member, long index, Bytes command, KvResult result) {
    if (index > lastIndex && !hasEnded) {
      lastIndex = index;
      if (result instanceof KvResponse response) {
        Optional.ofNullable(pendingWrites.remove(command))
            .ifPresent(write -> write.applied(response));
      }
    }
  }
}
