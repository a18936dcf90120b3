package io.quorate.zookeeper.session;

import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// The requests of a connection that are not executed yet. Requests of the same kind that follow
/// each other are executed together. Used on the connection's event loop.
final class RequestQueue {
  /// So many requests or changes, or bytes, are executed together. A single `multi` may have more
  /// changes. Everything else in the log waits for them, also what a new leader needs before it can
  /// renew sessions.
  private static final int BATCH_MAX = 1000;

  private static final int BATCH_BYTES_MAX = 1 << 20;

  /// As in ZooKeeper.
  static final int WAITING_MAX = 1000;

  private static final int WAITING_BYTES_MAX = 4 << 20;

  private final Deque<Received> waiting = new ArrayDeque<>();
  private long bytes;

  void add(Received request) {
    waiting.add(request);
    bytes += request.bytes();
  }

  /// Puts requests that were taken back to the beginning.
  void putBack(List<Received> requests) {
    for (Received request : requests.reversed()) {
      waiting.addFirst(request);
      bytes += request.bytes();
    }
  }

  void clear() {
    waiting.clear();
    bytes = 0;
  }

  /// Whether so many requests wait that the server must not read more of them.
  boolean isFull() {
    return waiting.size() >= WAITING_MAX || bytes >= WAITING_BYTES_MAX;
  }

  /// Removes the requests that can be executed together now. Empty if none waits.
  List<Received> take() {
    List<Received> batch = new ArrayList<>();
    int batchBytes = 0;
    int batchSize = 0;
    for (Received next = waiting.peek(); next != null; next = waiting.peek()) {
      batchBytes += next.bytes();
      batchSize += size(next);
      if (!batch.isEmpty()
          && (!fit(batch.getFirst(), next)
              || batchSize > BATCH_MAX
              || batchBytes > BATCH_BYTES_MAX)) {
        break;
      }
      batch.add(waiting.remove());
      bytes -= next.bytes();
    }
    return batch;
  }

  private static int size(Received request) {
    return request.request() instanceof Request.Write write
        ? Math.max(1, write.changes().changes().size())
        : 1;
  }

  @SuppressWarnings("ReferenceEquality") // the same list until the client proves more
  private static boolean fit(Received first, Received next) {
    return first.identities() == next.identities()
        && switch (first.request()) {
          case Request.Write _ -> next.request() instanceof Request.Write;
          case Request.Local _ -> next.request() instanceof Request.Local;
          default -> false;
        };
  }
}
