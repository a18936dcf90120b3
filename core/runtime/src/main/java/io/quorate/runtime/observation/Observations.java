package io.quorate.runtime.observation;

import static org.apiguardian.api.API.Status.DEPRECATED;

import io.quorate.runtime.event.EventDelivery;
import io.quorate.runtime.event.NodeEvents;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// The last events of a node under their former names.
///
/// @deprecated use [NodeEvents], which [io.quorate.runtime.LiveNode#events] returns
@API(status = DEPRECATED)
@Deprecated
public final class Observations {
  private final NodeEvents events;

  public Observations(NodeEvents events) {
    this.events = events;
  }

  /// See [NodeEvents#NodeEvents].
  public Observations(InstantSource clock, int kept, int readersMax) {
    this(new NodeEvents(clock, kept, readersMax));
  }

  /// See [NodeEvents#add].
  public void add(Observation what) {
    events.add(Conversion.toEvent(what));
  }

  /// See [NodeEvents#subscribe].
  public Optional<Reader> read(Runnable news) {
    return events.subscribe(news).map(Reader::new);
  }

  /// See [NodeEvents.Reader].
  public static final class Reader implements AutoCloseable {
    private final NodeEvents.Reader reader;

    private Reader(NodeEvents.Reader reader) {
      this.reader = reader;
    }

    /// See [NodeEvents.Reader#next].
    public List<Seen> next(int max) {
      return reader.next(max).stream().map(Reader::seen).toList();
    }

    private static Seen seen(EventDelivery delivery) {
      return switch (delivery) {
        case EventDelivery.Delivered(var sequence, var at, var event) ->
            new Seen.Observed(sequence, at, Conversion.toObservation(event));
        case EventDelivery.Missed(var count) -> new Seen.Missed(count);
      };
    }

    @Override
    public void close() {
      reader.close();
    }
  }
}
