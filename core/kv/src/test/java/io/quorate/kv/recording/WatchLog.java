package io.quorate.kv.recording;

import io.quorate.kv.watch.WatchOutput;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A client that records everything it receives.
public final class WatchLog implements WatchOutput<Event> {
  /// What one watcher has received.
  public static final class Received {
    public final List<Event> events = new ArrayList<>();
    public final List<Long> progress = new ArrayList<>();
    public long created = -1;
    long lastRevision = -1;
    public long compacted = -1;
    boolean lost;
    public boolean cancelled;
  }

  public final Map<Long, Received> watchers = new LinkedHashMap<>();
  public final List<Long> progress = new ArrayList<>();
  public final List<List<Event>> deliveries = new ArrayList<>();
  public boolean ready = true;
  public boolean hasEnded;

  /// The revisions of events that were too large for one message.
  public final List<Long> tooLarge = new ArrayList<>();

  /// The sizes of the parts of revisions.
  public final List<Integer> parts = new ArrayList<>();

  /// How much the client can receive at once.
  public long bytesMax = Long.MAX_VALUE;

  /// The watcher that has received only a part of a revision, -1 if there is none.
  private long divided = -1;

  public WatchLog() {}

  private void require(boolean condition) {
    if (!condition) {
      throw new AssertionError("a message between the parts of a revision");
    }
  }

  private void endPart(long id) {
    require(divided == -1 || divided == id);
    divided = -1;
  }

  /// Whether the watcher has ended because a value is lost.
  public boolean hasLost(long id) {
    return watcher(id).lost;
  }

  /// The revisions of the events that the watcher has received.
  public List<Long> revisionsOf(long id) {
    return watcher(id).events.stream().map(Event::revision).toList();
  }

  public Received watcher(long id) {
    return watchers.computeIfAbsent(id, _ -> new Received());
  }

  @Override
  public boolean isReady(long bytes) {
    return ready && bytes <= bytesMax;
  }

  @Override
  public void created(long id, long revision) {
    require(divided == -1);
    watcher(id).created = revision;
  }

  @Override
  public void part(long id, long revision, List<Event> events) {
    events(id, revision, events);
    divided = id;
    parts.add(events.size());
  }

  @Override
  public void tooLarge(long id, long revision) {
    require(divided == -1);
    tooLarge.add(revision);
  }

  @Override
  public void events(long id, long revision, List<Event> events) {
    endPart(id);
    watcher(id).events.addAll(events);
    watcher(id).lastRevision = revision;
    deliveries.add(events);
  }

  @Override
  public void compacted(long id, long compactRevision) {
    endPart(id);
    watcher(id).compacted = compactRevision;
  }

  @Override
  public void lost(long id) {
    endPart(id);
    watcher(id).lost = true;
  }

  @Override
  public void cancelled(long id, long revision) {
    endPart(id);
    watcher(id).cancelled = true;
  }

  @Override
  public void progress(long id, long revision) {
    require(divided == -1);
    watcher(id).progress.add(revision);
  }

  @Override
  public void ended(String reason) {
    hasEnded = true;
  }

  @Override
  public void progress(long revision) {
    require(divided == -1);
    progress.add(revision);
  }
}
