package io.quorate.simulator.recording;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.TraceEvent.Kind;
import io.quorate.simulator.recording.WorldPart.Event;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The whole of a long run in a few hundred numbers: the traffic in equal parts of its time, its
/// faults and its leaders.
final class WorldOverview {
  private static final int PARTS_MOST = 300;
  private static final long MOMENT_NANOS = 20_000_000;
  private static final int MARKS_MOST = 1000;

  /// @param first the number of the first event
  private record Traffic(long first, int messages, int lost) {
    Traffic and(Traffic later) {
      return new Traffic(first, messages + later.messages, lost + later.lost);
    }
  }

  /// One for each moment of the run.
  private final List<Traffic> moments = new ArrayList<>();

  private final List<JsonObject> faults = new ArrayList<>();
  private final List<JsonObject> leaders = new ArrayList<>();

  /// The time of each event.
  private long[] times = new long[1024];

  private long term;
  private long now;
  private int events;

  void add(Event event) {
    now = event.at();
    if (events == times.length) {
      times = Arrays.copyOf(times, 2 * times.length);
    }
    times[events++] = now;
    while (moments.size() <= now / MOMENT_NANOS) {
      moments.add(new Traffic(event.number(), 0, 0));
    }
    Traffic more =
        switch (event.kind()) {
          case MESSAGE -> new Traffic(0, 1, 0);
          case LOST -> new Traffic(0, 0, 1);
          case NODE, FAULT, CLIENT -> new Traffic(0, 0, 0);
        };
    moments.add(moments.removeLast().and(more));
    if (event.kind() == Kind.FAULT && faults.size() < MARKS_MOST) {
      faults.add(at().with("text", event.text().get()));
    }
  }

  void change(NodeId node, Engine.Status status) {
    if (status.leads() && status.epoch() > term && leaders.size() < MARKS_MOST) {
      term = status.epoch();
      leaders.add(at().with("node", node.toString()).with("term", Long.toString(term)));
    }
  }

  private JsonObject at() {
    return new JsonObject().with("at", Recording.millis(now));
  }

  int events() {
    return events;
  }

  /// The number of the last event up to this time.
  int stepAt(long time) {
    int low = 0;
    int high = events;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (times[middle] <= time) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return Math.max(0, low - 1);
  }

  JsonObject json() {
    int each = Math.max(1, Math.ceilDiv(moments.size(), PARTS_MOST));
    List<Traffic> parts = new ArrayList<>();
    for (int i = 0; i < moments.size(); i += each) {
      parts.add(
          moments.subList(i, Math.min(moments.size(), i + each)).stream()
              .reduce(Traffic::and)
              .orElseThrow());
    }
    return new JsonObject()
        .with("until", Recording.millis(MOMENT_NANOS * each * parts.size()))
        .withList("first", parts.stream().map(Traffic::first).toList())
        .withList("messages", parts.stream().map(Traffic::messages).toList())
        .withList("lost", parts.stream().map(Traffic::lost).toList())
        .withList("faults", faults)
        .withList("leaders", leaders);
  }
}
