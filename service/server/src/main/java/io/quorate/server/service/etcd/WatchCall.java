package io.quorate.server.service.etcd;

import io.grpc.Status;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchCreateRequest.FilterType;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KvError;
import io.quorate.kv.watch.WatchOutput;
import io.quorate.kv.watch.WatchRequest;
import io.quorate.kv.watch.WatchStream;
import io.quorate.kv.watch.Watchers;
import io.quorate.server.base.metrics.CallCounts;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.base.rpc.DeferredRequests;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.RequestMapper;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.CallHead;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.watch.WatchDispatcher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call of etcd's `Watch` method: a client with any number of watchers.
///
/// Everything except the methods of [Requests] runs in the keyspace's [WatchDispatcher].
final class WatchCall implements Requests<io.quorate.api.etcd.WatchRequest>, WatchOutput<byte[]> {
  /// The id in answers that concern no watcher, or all of them.
  static final long NO_WATCHER = -1;

  private static final long NOT_COMPACTED = -1;
  private static final long NO_REVISION = -1;

  /// Messages up to this length are sent whether or not there is much memory.
  private static final int SMALL_BYTES = 4 << 10;

  private static final String NO_MEMORY =
      "quorate: this member has no memory for the changes at present; try again";

  private static final String TOO_MANY =
      "quorate: this member has no memory for more watchers; cancel some, or raise its QUORATE_MEMORY";

  /// The memory of a watcher besides its keys.
  private static final int WATCHER_BYTES = 450;

  private static final Bytes FIRST_KEY = Bytes.wrap(new byte[] {0});

  private final Keyspace keyspace;
  private final WatchDispatcher<byte[]> dispatcher;
  private final Answers<WatchMessage> client;
  private final int fragmentBytesMax;
  private final long knownHistory;
  private final WatchCounts counts;
  final CallHead origin;

  /// The memory that is counted for each watcher.
  private final Map<Long, Integer> held = new HashMap<>();

  private @Nullable WatchStream<byte[]> stream;
  private boolean closed;
  private long nextId;

  /// A request that came while the client had only a part of a revision. It is executed after the
  /// last part.
  private @Nullable Runnable deferred;

  /// The messages that the present run of the dispatcher has not sent yet.
  private List<WatchMessage> batch = new ArrayList<>();

  private int batchEvents;
  private boolean batchHasProgress;

  /// A response that has only the header of this revision, encoded.
  private byte[] header = {};

  private long headerRevision = NO_REVISION;

  /// Whether the next events had to wait for memory.
  private boolean hasWaited;

  /// The watchers whose client accepts divided revisions.
  private final Set<Long> fragmented = new HashSet<>();

  /// The events that the client has received in fragments from the previous replica.
  private long eventsToSkip;

  /// Resumes the other watchers when the client has the last of these fragments.
  private @Nullable Consumer<Watchers<byte[]>> afterFragments;

  /// Whether some watchers of the previous replica are still missing here.
  private boolean isResuming;

  private long reportedPosition;

  /// The watcher that is being added, unless its client knows it.
  private @Nullable WatchRequest creating;

  /// @param fragmentBytesMax the size from which on messages are divided, if the client accepts it
  /// @param knownHistory of the changes that the client has received, or 0
  WatchCall(
      Keyspace keyspace,
      WatchDispatcher<byte[]> dispatcher,
      Answers<WatchMessage> client,
      int fragmentBytesMax,
      long knownHistory,
      WatchCounts counts,
      CallHead origin) {
    this.origin = origin;
    this.counts = counts;
    this.keyspace = keyspace;
    this.dispatcher = dispatcher;
    this.client = client;
    this.fragmentBytesMax = fragmentBytesMax;
    this.knownHistory = knownHistory;
  }

  // ---- watchers of the previous replica

  /// Returns the receiver of the requests. A resumed call first waits until this replica has all
  /// that the previous one had, so that its client never sees a revision fall.
  Requests<io.quorate.api.etcd.WatchRequest> begin() {
    if (!client.attachment().isResumed()) {
      return this;
    }
    DeferredRequests<io.quorate.api.etcd.WatchRequest> requests =
        new DeferredRequests<>() {
          @Override
          public void ready() {
            WatchCall.this.ready();
          }

          @Override
          public void cancel() {
            WatchCall.this.cancel();
          }

          @Override
          public void fail(Status status) {
            WatchCall.this.fail(status);
          }
        };
    keyspace
        .requests()
        .now(
            _ -> dispatcher.submit(watchers -> resume(watchers, () -> requests.passTo(this))),
            this::fail);
    return requests;
  }

  /// Nothing may come between two fragments, so their watcher continues alone at first.
  private void resume(Watchers<byte[]> watchers, Runnable then) {
    ResumedWatchers resumed = ResumedWatchers.decode(client.attachment().takePosition());
    List<ResumedWatchers.Entry> all = resumed.watchers();
    nextId = resumed.nextId();
    eventsToSkip = resumed.receivedEvents();
    isResuming = true;
    int divided = eventsToSkip > 0 ? 1 : 0;
    Consumer<Watchers<byte[]>> resumeOthers =
        later -> {
          restore(all.subList(divided, all.size()), later);
          isResuming = false;
          then.run();
        };
    if (divided == 0) {
      resumeOthers.accept(watchers);
    } else {
      afterFragments = resumeOthers;
      restore(all.subList(0, divided), watchers);
    }
  }

  private void restore(List<ResumedWatchers.Entry> entries, Watchers<byte[]> watchers) {
    if (!tryServe(watchers)) {
      return;
    }
    for (ResumedWatchers.Entry each : entries) {
      if (!tryHold(each.request())) {
        ended(TOO_MANY);
        close(watchers);
        return;
      }
      add(each.id(), each.request(), watchers);
    }
  }

  // ---- requests of the client

  @Override
  public void request(io.quorate.api.etcd.WatchRequest request, Runnable next) {
    long first = request.getCreateRequest().getStartRevision();
    boolean isOfHistory = knownHistory != 0 && first > 0;
    boolean isWithin = keyspace.entry().isDefault() || first <= keyspace.changes().revision() + 1;
    if (isWithin && !isOfHistory) {
      execute(request, NOT_COMPACTED, next);
      return;
    }
    keyspace
        .requests()
        .now(
            present -> {
              boolean continues =
                  isOfHistory
                      ? present.history() == knownHistory
                      : isWithin || first <= present.revision() + 1;
              execute(request, continues ? NOT_COMPACTED : present.revision(), next);
            },
            this::fail);
  }

  /// @param compacted ends a new watcher as if the changes before this revision were compacted. The
  ///   keyspace has another history than the client knows, or has not reached the revision from
  ///   which the client wants to continue. So the client knows an earlier keyspace with the same
  ///   name, or one that has lost changes since, and has to read the keys again
  private void execute(io.quorate.api.etcd.WatchRequest request, long compacted, Runnable next) {
    dispatcher.submit(watchers -> {
      if (closed) {
        return;
      }
      if (mustWait(request, watchers)) {
        deferred = () -> execute(request, compacted, next);
      } else {
        execute(request, compacted, watchers);
        next.run();
      }
    });
  }

  private boolean mustWait(io.quorate.api.etcd.WatchRequest request, Watchers<byte[]> watchers) {
    return stream != null
        && watchers.isDivided(stream)
        && !(request.hasCancelRequest()
            && watchers.isDivided(stream, request.getCancelRequest().getWatchId()));
  }

  /// As in etcd, the other watchers of the call stay. If the rights could not be checked, the call
  /// ends, so that the client tries another member.
  @Override
  public void refuse(io.quorate.api.etcd.WatchRequest request, Status reason, Runnable next) {
    if (reason.getCode() == Status.Code.UNAVAILABLE || !request.hasCreateRequest()) {
      fail(reason);
      return;
    }
    dispatcher.submit(watchers -> {
      if (closed) {
        return;
      }
      if (mustWait(request, watchers)) {
        deferred = () -> refuse(request, reason, next);
      } else {
        client.attachment().establish(keyspace.entry().group());
        refuse(watchers, textInGo(reason));
        next.run();
      }
    });
  }

  /// The text of the error in a client of etcd. Clients compare it.
  private static String textInGo(Status error) {
    return "rpc error: code = %s desc = %s"
        .formatted(CallCounts.goName(error.getCode()), error.getDescription());
  }

  @Override
  public void ready() {
    dispatcher.submit(watchers -> {
      if (!closed && stream != null) {
        watchers.resume(stream);
      }
    });
  }

  /// As in etcd, the watchers stay. Clients of the JSON gateway always end their requests.
  @Override
  public void end() {}

  @Override
  public void cancel() {
    dispatcher.submit(this::close);
  }

  @Override
  public void fail(Status status) {
    dispatcher.submit(watchers -> {
      if (!closed) {
        if (stream != null) {
          watchers.reportPosition(stream);
        }
        sendBatch();
        close(watchers);
        client.fail(status);
      }
    });
  }

  private void close(Watchers<byte[]> watchers) {
    markClosed();
    if (stream != null) {
      watchers.close(stream);
    }
  }

  /// The end of the call releases the memory.
  private void markClosed() {
    if (!closed && stream != null) {
      counts.streams.decrement();
      counts.watchers.add(-held.size());
      held.values().forEach(bytes -> keyspace.watcherShare().add(-bytes));
      held.clear();
    }
    closed = true;
  }

  private void forget(long id) {
    fragmented.remove(id);
    Integer bytes = held.remove(id);
    if (bytes != null) {
      var _ = client.hold(-bytes, false);
      keyspace.watcherShare().add(-bytes);
      counts.watchers.decrement();
    }
  }

  private void execute(
      io.quorate.api.etcd.WatchRequest request, long compacted, Watchers<byte[]> watchers) {
    if (!tryServe(watchers)) {
      return;
    }
    WatchStream<byte[]> known = open(watchers);
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest(), compacted, watchers, known);
      case CANCEL_REQUEST -> watchers.cancel(known, request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> watchers.requestProgress(known);
      case REQUESTUNION_NOT_SET -> {}
    }
  }

  /// The revision of a deleted replica means nothing. Its dispatcher ends the open streams.
  private boolean tryServe(Watchers<byte[]> watchers) {
    if (closed) {
      return false;
    }
    var _ = open(watchers);
    client.attachment().establish(keyspace.entry().group());
    return !dispatcher.isEnded();
  }

  private WatchStream<byte[]> open(Watchers<byte[]> watchers) {
    if (stream == null) {
      counts.streams.increment();
      stream = watchers.open(this);
    }
    return stream;
  }

  static WatchRequest watcherOf(WatchCreateRequest request) {
    return new WatchRequest(
        request.getKey().isEmpty() ? FIRST_KEY : RequestMapper.bytes(request.getKey()),
        RequestMapper.bytes(request.getRangeEnd()),
        request.getStartRevision(),
        request.getPrevKv(),
        !request.getFiltersList().contains(FilterType.NOPUT),
        !request.getFiltersList().contains(FilterType.NODELETE),
        request.getProgressNotify(),
        request.getFragment());
  }

  /// A new watcher shares its keys with the stream's position.
  private int bytesOf(WatchRequest request) {
    int positionBytes = isResuming ? WatchPosition.bytesOf(request) : WatchPosition.ENTRY_BYTES;
    boolean hasPositionHere = client.attachment().origin() == Attachment.Origin.THIS_MEMBER;
    return WATCHER_BYTES
        + request.key().length()
        + request.rangeEnd().length()
        + (hasPositionHere ? positionBytes : 0);
  }

  private boolean tryHold(WatchRequest request) {
    int bytes = bytesOf(request);
    boolean isHeld =
        !keyspace.watcherShare().refuses(bytes)
            && client.hold(bytes, keyspace.watcherShare().covers(bytes));
    counts.refused.add(isHeld ? 0 : 1);
    return isHeld;
  }

  private void add(long id, WatchRequest request, Watchers<byte[]> watchers) {
    int bytes = bytesOf(request);
    held.put(id, bytes);
    keyspace.watcherShare().add(bytes);
    counts.watchers.increment();
    if (request.parts()) {
      fragmented.add(id);
    }
    reportedPosition = 0;
    creating = isResuming ? null : request;
    watchers.create(open(watchers), id, request);
    creating = null;
  }

  private void create(
      WatchCreateRequest request,
      long compacted,
      Watchers<byte[]> watchers,
      WatchStream<byte[]> known) {
    WatchRequest wanted = watcherOf(request);
    Bytes key = wanted.key();
    Bytes end = wanted.rangeEnd();
    long id = request.getWatchId();
    if (request.getStartRevision() < 0) {
      refuse(watchers, "etcdserver: mvcc: required revision has been compacted");
    } else if (!end.isEmpty() && !end.equals(FIRST_KEY) && key.compareTo(end) >= 0) {
      refuse(watchers, "mvcc: watcher range is empty");
    } else if (id != 0 && watchers.has(known, id)) {
      refuse(watchers, "mvcc: duplicate watch ID provided on the WatchStream");
    } else if (!tryHold(wanted)) {
      refuse(watchers, TOO_MANY);
    } else {
      if (id == 0) {
        while (watchers.has(known, nextId)) {
          nextId++;
        }
        id = nextId++;
      }
      if (compacted != NOT_COMPACTED) {
        sendMark(WatchMessage.STALE_MARK, 0);
      }
      add(id, wanted, watchers);
      if (compacted != NOT_COMPACTED) {
        watchers.endCompacted(known, id, compacted);
      }
    }
  }

  private void refuse(Watchers<?> watchers, String reason) {
    send(
        response(NO_WATCHER, watchers.revision())
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason));
  }

  // ---- answers

  private WatchResponse.Builder response(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(keyspace.header(revision)).setWatchId(id);
  }

  private void send(WatchResponse.Builder response) {
    send(WatchMessage.of(response.build()));
  }

  private void send(WatchMessage message) {
    if (closed) {
      return;
    }
    if (batch.isEmpty()) {
      dispatcher.pendingMessages().addBatch(this::sendBatch);
    }
    batch.add(message);
    batchEvents += message.events().size();
    dispatcher.pendingMessages().addMessage(message.length());
  }

  private void sendBatch() {
    List<WatchMessage> messages = batch;
    batch = new ArrayList<>();
    headerRevision = NO_REVISION; // the term may change
    if (!closed && !messages.isEmpty()) {
      long begunAt = System.nanoTime();
      client.sendAll(messages);
      counts.sent(System.nanoTime() - begunAt, batchEvents, batchHasProgress);
    }
    batchEvents = 0;
    batchHasProgress = false;
  }

  /// The watchers of a call share the encoded header.
  private WatchMessage message(long id, long revision, List<byte[]> events, boolean isFragment) {
    if (revision != headerRevision) {
      header =
          WatchResponse.newBuilder().setHeader(keyspace.header(revision)).build().toByteArray();
      headerRevision = revision;
    }
    return WatchMessage.ofEvents(
        EventMessage.head(header, id, isFragment), events, id, revision, isFragment);
  }

  /// Without memory, it waits once until the other clients have received what they were sent. If
  /// there is still none, clients that do not read have it, and are disconnected for the next
  /// message.
  @Override
  public boolean isReady(long bytes) {
    if (!client.isReady()) {
      return false;
    }
    if (bytes <= SMALL_BYTES || hasWaited || client.hasRoomFor(bytes)) {
      return true;
    }
    hasWaited = true;
    ready();
    return false;
  }

  @Override
  public void created(long id, long revision) {
    WatchRequest watcher = creating;
    if (watcher != null) {
      send(WatchMessage.of(response(id, revision).setCreated(true).build()).withWatcher(watcher));
    }
  }

  @Override
  public void part(long id, long revision, List<byte[]> events) {
    List<byte[]> missing = withoutReceived(events);
    if (!missing.isEmpty()) {
      send(id, revision, missing, true);
    }
  }

  @Override
  public void events(long id, long revision, List<byte[]> events) {
    List<byte[]> missing = withoutReceived(events);
    if (eventsToSkip == 0) {
      send(id, revision, missing, false);
      executeDeferred();
    }
  }

  private List<byte[]> withoutReceived(List<byte[]> events) {
    int skipped = (int) Math.min(eventsToSkip, events.size());
    eventsToSkip -= skipped;
    return skipped == 0 ? events : events.subList(skipped, events.size());
  }

  private void executeDeferred() {
    if (afterFragments != null) {
      eventsToSkip = 0;
      dispatcher.submit(afterFragments);
      afterFragments = null;
    }
    Runnable request = deferred;
    deferred = null;
    if (request != null) {
      request.run();
    }
  }

  private void send(long id, long revision, List<byte[]> events, boolean isPart) {
    hasWaited = false;
    WatchMessage whole = message(id, revision, events, isPart);
    if (whole.length() > SMALL_BYTES && client.isMemoryExceeded()) {
      ended(NO_MEMORY); // nothing may follow the missing events
      return;
    }
    counts.events.add(events.size());
    if (whole.length() <= fragmentBytesMax || !fragmented.contains(id)) {
      send(whole);
      return;
    }
    List<byte[]> part = new ArrayList<>();
    int length = 0;
    for (byte[] event : events) {
      if (!part.isEmpty() && length + event.length > fragmentBytesMax) {
        send(message(id, revision, part, true));
        part = new ArrayList<>();
        length = 0;
      }
      part.add(event);
      length += event.length;
    }
    send(message(id, revision, part, isPart));
  }

  /// As in etcd, the header has no revision.
  @Override
  public void compacted(long id, long compactRevision) {
    forget(id);
    send(response(id, 0).setCanceled(true).setCompactRevision(compactRevision));
    executeDeferred();
  }

  @Override
  public void tooLarge(long id, long revision) {
    forget(id);
    send(
        response(id, revision)
            .setCanceled(true)
            .setCancelReason(
                "quorate: the changes of revision %d are too large for one message; accept fragments"
                    .formatted(revision)));
  }

  @Override
  public void lost(long id) {
    forget(id);
    send(
        response(id, 0)
            .setCanceled(true)
            .setCancelReason(String.valueOf(Errors.of(KvError.VALUE_LOST).getDescription())));
    executeDeferred();
  }

  @Override
  public void cancelled(long id, long revision) {
    forget(id);
    send(response(id, revision).setCanceled(true)); // as in etcd, without a reason
  }

  @Override
  public void progress(long id, long revision) {
    batchHasProgress = true;
    send(response(id, revision));
  }

  @Override
  public void progress(long revision) {
    progress(NO_WATCHER, revision);
  }

  @Override
  public void position(long revision) {
    if (!isResuming && !held.isEmpty() && revision > reportedPosition) {
      reportedPosition = revision;
      sendMark(WatchMessage.POSITION_MARK, revision);
    }
  }

  private void sendMark(long mark, long revision) {
    if (client.attachment().isLasting()) {
      send(response(NO_WATCHER, revision).setCompactRevision(mark));
    }
  }

  @Override
  public void ended(String reason) {
    if (!closed) {
      sendBatch();
      markClosed();
      client.fail(Status.UNAVAILABLE.withDescription(reason));
    }
  }
}
