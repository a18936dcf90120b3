package io.quorate.server.base.rpc;

import io.quorate.runtime.Outcome.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// A bounded queue of [ClientTask]s in a [WorkerPool].
///
/// Clients take turns, so one with many long reads does not keep others waiting. The next task is
/// that of a client with the fewest running ones, and if there are several threads, one client does
/// not get all of them. When too many tasks wait, one of the client with most of them is refused.
///
/// Thread-safe.
public final class FairQueue extends WorkerPool.TaskQueue {
  private final WorkerPool pool;
  private final int runningMax;
  private final int waitingMax;

  /// The clients with tasks. One whose turn ends goes to the end.
  private final SequencedMap<Object, Line> lines = new LinkedHashMap<>();

  private int waitingCount;
  private boolean isStopped;

  /// The tasks of one client.
  private static final class Line {
    final Object client;
    final ArrayDeque<ClientTask> waitingTasks = new ArrayDeque<>();
    int runningCount;

    Line(Object client) {
      this.client = client;
    }

    boolean isIdle() {
      return runningCount == 0 && waitingTasks.isEmpty();
    }
  }

  FairQueue(WorkerPool pool, int runningMax, int waitingMax) {
    this.pool = pool;
    this.runningMax = runningMax;
    this.waitingMax = waitingMax;
  }

  /// @param task must be a [ClientTask]
  @Override
  public void execute(Runnable task) {
    ClientTask added = (ClientTask) task;
    Optional<ClientTask> refused;
    synchronized (pool) {
      if (isStopped) {
        throw new RejectedExecutionException("the server stops");
      }
      lines.computeIfAbsent(added.client(), Line::new).waitingTasks.add(added);
      refused = ++waitingCount > waitingMax ? makeRoom(added) : Optional.empty();
      pool.wakeThreadIfNeeded();
    }
    refused.ifPresent(each -> each.refuse(Reason.OVERLOADED));
  }

  /// Drops abandoned tasks. If there are none, returns the last task of the client with most tasks.
  private Optional<ClientTask> makeRoom(ClientTask added) {
    lines.values().forEach(line -> line.waitingTasks.removeIf(FairQueue::dropIfAbandoned));
    waitingCount = lines.values().stream().mapToInt(line -> line.waitingTasks.size()).sum();
    Optional<ClientTask> refused = Optional.empty();
    if (waitingCount > waitingMax) {
      waitingCount--;
      refused =
          lines.values().stream()
              .max(
                  Comparator.<Line>comparingInt(line -> line.waitingTasks.size())
                      .thenComparing(line -> line.client.equals(added.client())))
              .map(line -> line.waitingTasks.removeLast());
    }
    lines.values().removeIf(Line::isIdle);
    return refused;
  }

  private static boolean dropIfAbandoned(ClientTask task) {
    boolean isAbandoned = task.isAbandoned();
    if (isAbandoned) {
      task.drop();
    }
    return isAbandoned;
  }

  @Override
  boolean hasNext(int running) {
    return waitingCount > 0 && running < runningMax && nextLine() != null;
  }

  private @Nullable Line nextLine() {
    int perClientMax = Math.max(1, runningMax - 1);
    Line next = null;
    for (Line line : lines.values()) {
      if (!line.waitingTasks.isEmpty()
          && line.runningCount < (next == null ? perClientMax : next.runningCount)) {
        next = line;
        if (line.runningCount == 0) {
          break; // the lines before it have a thread each, so they are few
        }
      }
    }
    return next;
  }

  @Override
  Runnable takeNext() {
    Line line = Objects.requireNonNull(nextLine());
    ClientTask task = line.waitingTasks.remove();
    line.runningCount++;
    waitingCount--;
    return () -> {
      try {
        task.run();
      } finally {
        endTurn(line);
      }
    };
  }

  private void endTurn(Line line) {
    synchronized (pool) {
      line.runningCount--;
      if (line.isIdle()) {
        lines.remove(line.client);
      } else {
        lines.putLast(line.client, line);
      }
    }
  }

  /// How many clients have tasks.
  int clients() {
    synchronized (pool) {
      return lines.size();
    }
  }

  /// Lets running tasks finish, refuses waiting ones, and rejects new ones.
  @Override
  void stop() {
    List<ClientTask> refused = new ArrayList<>();
    synchronized (pool) {
      isStopped = true;
      for (Line line : lines.values()) {
        refused.addAll(line.waitingTasks);
        line.waitingTasks.clear();
      }
      lines.values().removeIf(Line::isIdle);
      waitingCount = 0;
    }
    refused.forEach(task -> task.refuse(Reason.STOPPED));
  }
}
