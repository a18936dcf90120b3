package io.quorate.simulator.server;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.WatchCancelRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchProgressRequest;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The watchers of a client that never retries, and the check of all that it has received.
final class CheckedWatchStream {
  private static final Rule EXACT = new Rule("ResumedWatchesAreExact");

  final SingleCall<WatchRequest, WatchResponse> call;

  /// By id, which the server counts from 0.
  private final List<WatchCreateRequest> watchers = new ArrayList<>();

  private final Set<Long> cancelled = new TreeSet<>();

  CheckedWatchStream(PlacedKeyspace keyspace, int member, boolean requiresLeader) {
    call = new SingleCall<>(keyspace, member, WatchGrpc.getWatchMethod(), requiresLeader);
  }

  void watch(String prefix, boolean wantsPrevious) {
    watchers.add(
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
            .setPrevKv(wantsPrevious)
            .setFragment(true)
            .build());
    call.send(WatchRequest.newBuilder().setCreateRequest(watchers.getLast()).build());
  }

  void cancelLast() {
    long id = watchers.size() - 1L;
    cancelled.add(id);
    call.send(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  void requestProgress() {
    call.send(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /// @param history all changes, with their previous values
  void check(List<Event> history) {
    long progress = 0;
    WatchResponse last = WatchResponse.getDefaultInstance();
    for (WatchResponse response : call.responses) {
      EXACT.require(
          response.getCompactRevision() == 0, "a watcher ends as compacted: %s", response);
      EXACT.require(
          !last.getFragment() || last.getWatchId() == response.getWatchId(),
          "watcher %d interrupts the fragments of another",
          response.getWatchId());
      long revision = response.getHeader().getRevision();
      EXACT.require(
          revision >= progress, "revision %d follows the progress to %d", revision, progress);
      progress = response.getWatchId() == -1 ? revision : progress;
      last = response;
    }
    for (int id = 0; id < watchers.size(); id++) {
      check(id, watchers.get(id), history);
    }
  }

  private void check(long id, WatchCreateRequest request, List<Event> history) {
    List<WatchResponse> own =
        call.responses.stream().filter(each -> each.getWatchId() == id).toList();
    long creations = own.stream().filter(WatchResponse::getCreated).count();
    long ends = own.stream().filter(WatchResponse::getCanceled).count();
    EXACT.require(
        creations == 1 && ends == (cancelled.contains(id) ? 1 : 0),
        "watcher %d is created %d times, and ends %d times",
        id,
        creations,
        ends);
    List<Event> received = own.stream().flatMap(each -> each.getEventsList().stream()).toList();
    List<Event> expected =
        history.stream()
            .filter(
                event -> event.getKv().getModRevision() > own.getFirst().getHeader().getRevision())
            .filter(event -> event.getKv().getKey().startsWith(request.getKey()))
            .map(event -> request.getPrevKv() ? event : event.toBuilder().clearPrevKv().build())
            .limit(ends > 0 ? received.size() : Long.MAX_VALUE)
            .toList();
    EXACT.require(
        received.equals(expected),
        "watcher %d has the revisions %s instead of %s",
        id,
        revisions(received),
        revisions(expected));
  }

  private static List<Long> revisions(List<Event> events) {
    return events.stream().map(event -> event.getKv().getModRevision()).toList();
  }
}
