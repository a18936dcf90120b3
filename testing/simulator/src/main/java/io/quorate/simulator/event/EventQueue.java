package io.quorate.simulator.event;

import java.util.Arrays;

/// Virtual time. Events run in the order of their times; events of the same time run in the order
/// in which they were scheduled.
///
/// The queue is a heap with four children per node, stored in parallel arrays. A simulated second
/// has thousands of events, most of them due within microseconds.
public final class EventQueue {
  private static final int CHILDREN = 4;

  private long[] times = new long[64];
  private long[] numbers = new long[64];
  private Runnable[] actions = new Runnable[64];
  private int size;

  private long now;
  private long scheduled;
  private long executed;

  public EventQueue() {}

  /// Nanoseconds since the simulation began.
  public long now() {
    return now;
  }

  /// The number of events that have run.
  public long executed() {
    return executed;
  }

  public void at(long time, Runnable action) {
    if (size == times.length) {
      grow();
    }
    siftUp(size++, Math.max(now, time), scheduled++, action);
  }

  public void after(long nanos, Runnable action) {
    at(now + nanos, action);
  }

  /// Runs all events up to and including this time.
  public void runUntil(long time) {
    while (size > 0 && times[0] <= time) {
      now = times[0];
      Runnable next = actions[0];
      removeFirst();
      executed++;
      next.run();
    }
    now = Math.max(now, time);
  }

  private void grow() {
    times = Arrays.copyOf(times, 2 * size);
    numbers = Arrays.copyOf(numbers, 2 * size);
    actions = Arrays.copyOf(actions, 2 * size);
  }

  /// A new event comes after all others of its time.
  private void siftUp(int from, long time, long number, Runnable action) {
    int place = from;
    while (place > 0) {
      int parent = (place - 1) / CHILDREN;
      if (times[parent] <= time) {
        break;
      }
      move(parent, place);
      place = parent;
    }
    set(place, time, number, action);
  }

  private void removeFirst() {
    int last = --size;
    long time = times[last];
    long number = numbers[last];
    Runnable action = actions[last];
    int place = 0;
    for (int first = 1; first < last; first = CHILDREN * place + 1) {
      int next = first;
      for (int other = first + 1; other < Math.min(first + CHILDREN, last); other++) {
        if (isBefore(times[other], numbers[other], next)) {
          next = other;
        }
      }
      if (isBefore(time, number, next)) {
        break;
      }
      move(next, place);
      place = next;
    }
    set(place, time, number, action);
    actions[last] = EventQueue::nothing;
  }

  /// Replaces an action that has run, so that its memory can be reclaimed.
  private static void nothing() {}

  private boolean isBefore(long time, long number, int other) {
    return time != times[other] ? time < times[other] : number < numbers[other];
  }

  private void move(int from, int to) {
    set(to, times[from], numbers[from], actions[from]);
  }

  private void set(int place, long time, long number, Runnable action) {
    times[place] = time;
    numbers[place] = number;
    actions[place] = action;
  }
}
