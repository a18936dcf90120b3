package io.quorate.server.service.etcd;

import io.quorate.api.etcd.WatchCancelRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchProgressRequest;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.bytes.Bytes;
import io.quorate.server.call.StreamPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/// The watchers of a stream, each with the first revision that its client lacks.
///
/// A replica answers each creation, in order. It may ignore other requests, so these are noted as
/// flags when the creations before them have their responses.
final class WatchPosition implements StreamPosition<WatchRequest, WatchMessage> {
  /// The memory of a watcher or a request besides its keys.
  static final int ENTRY_BYTES = 200;

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  private static final class Watcher {
    final io.quorate.kv.watch.WatchRequest request;
    long next;

    /// The events from [#next] on that the client has received in fragments.
    long receivedEvents;

    boolean isCancelled;

    Watcher(io.quorate.kv.watch.WatchRequest request, long createdAt) {
      this.request = request;
      this.next = request.from() > 0 ? request.from() : createdAt + 1;
    }

    void advanceTo(long revision) {
      if (receivedEvents == 0) {
        next = Math.max(next, revision + 1);
      }
    }
  }

  private final Map<Long, Watcher> watchers = new LinkedHashMap<>();

  /// The oldest creation without a response, and all later requests.
  private final Queue<WatchRequest> pending = new ArrayDeque<>(1);

  private long nextId;
  private long bytes;
  private boolean awaitsProgress;
  private boolean hasStaleWatcher;

  /// What a position needs for a watcher.
  static int bytesOf(io.quorate.kv.watch.WatchRequest request) {
    return ENTRY_BYTES + request.key().length() + request.rangeEnd().length();
  }

  @Override
  public void onRequest(WatchRequest request) {
    pending.add(request);
    bytes += ENTRY_BYTES + request.getSerializedSize();
    noteFlags();
  }

  private WatchRequest takePending() {
    WatchRequest request = pending.remove();
    bytes -= ENTRY_BYTES + request.getSerializedSize();
    return request;
  }

  private void noteFlags() {
    while (!pending.isEmpty() && !pending.element().hasCreateRequest()) {
      WatchRequest request = takePending();
      awaitsProgress |= request.hasProgressRequest();
      Watcher named = watchers.get(request.getCancelRequest().getWatchId());
      if (request.hasCancelRequest() && named != null) {
        named.isCancelled = true;
      }
    }
  }

  @Override
  public boolean onResponse(WatchMessage message) {
    switch (message.kind()) {
      case EVENTS, FRAGMENT -> onEvents(message);
      case CREATED, REFUSED -> onCreation(message);
      case ENDED -> {
        Watcher ended = watchers.remove(message.id());
        bytes -= ended == null ? 0 : bytesOf(ended.request);
        hasStaleWatcher = false;
      }
      case POSITION -> {
        watchers.values().forEach(watcher -> watcher.advanceTo(message.revision()));
        return false;
      }
      case STALE -> {
        hasStaleWatcher = true;
        return false;
      }
    }
    return true;
  }

  private void onEvents(WatchMessage message) {
    Watcher watcher = watchers.get(message.id());
    if (message.id() == WatchCall.NO_WATCHER && message.eventCount() == 0) {
      awaitsProgress = false;
    }
    if (watcher != null && message.kind() == WatchMessage.Kind.FRAGMENT) {
      watcher.receivedEvents += message.eventCount();
    } else if (watcher != null) {
      watcher.receivedEvents = 0;
      watcher.advanceTo(message.revision());
    }
  }

  private void onCreation(WatchMessage message) {
    if (pending.isEmpty()) {
      return; // a replica of an earlier release has refused another request
    }
    WatchCreateRequest request = takePending().getCreateRequest();
    if (message.kind() == WatchMessage.Kind.CREATED) {
      var shared = message.watcher();
      Watcher watcher =
          new Watcher(shared == null ? WatchCall.watcherOf(request) : shared, message.revision());
      watchers.put(message.id(), watcher);
      bytes += bytesOf(watcher.request);
      nextId = request.getWatchId() == 0 ? message.id() + 1 : nextId;
    }
    noteFlags();
  }

  @Override
  public List<WatchRequest> unanswered() {
    List<WatchRequest> requests = new ArrayList<>();
    watchers.forEach((id, watcher) -> {
      if (watcher.isCancelled) {
        requests.add(
            WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
      }
    });
    if (awaitsProgress) {
      requests.add(PROGRESS);
    }
    requests.addAll(pending);
    return requests;
  }

  @Override
  public Bytes encode() {
    List<ResumedWatchers.Entry> entries = new ArrayList<>();
    long receivedEvents = 0;
    for (var each : watchers.entrySet()) {
      Watcher watcher = each.getValue();
      receivedEvents += watcher.receivedEvents; // of one watcher at most
      entries.add(
          watcher.receivedEvents > 0 ? 0 : entries.size(),
          new ResumedWatchers.Entry(each.getKey(), watcher.request.withFrom(watcher.next)));
    }
    return new ResumedWatchers(nextId, receivedEvents, entries).encode();
  }

  @Override
  public boolean isResumable() {
    return !hasStaleWatcher;
  }

  @Override
  public long bytes() {
    return bytes;
  }
}
