package io.quorate.wal;

import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// A bounded lock-free queue for one producer and one consumer. An empty slot of the ring is null.
/// Only the producer uses `tail`, and only the consumer uses `head`.
final class SubmissionQueue {
  private final AtomicReferenceArray<@Nullable Submission> ring;
  private int tail;
  private int head;

  SubmissionQueue(int capacity) {
    ring = new AtomicReferenceArray<>(capacity);
  }

  /// @param bytes what the records take in the log
  record Submission(long ticket, List<LogRecord> records, long bytes) {}

  /// For the producer. Returns false if the queue is full.
  boolean offer(Submission submission) {
    if (ring.getAcquire(tail) != null) {
      return false;
    }
    // A volatile write, not only a release: the producer then reads whether the consumer sleeps,
    // and
    // the consumer must be able to see this submission before that.
    ring.set(tail, submission);
    tail = tail + 1 == ring.length() ? 0 : tail + 1;
    return true;
  }

  /// For the consumer: the oldest submission, which stays in the queue.
  @Nullable Submission peek() {
    return ring.get(head);
  }

  /// For the consumer: removes the submission that `peek` has returned.
  void remove() {
    ring.setRelease(head, null);
    head = head + 1 == ring.length() ? 0 : head + 1;
  }
}
