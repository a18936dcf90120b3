package io.quorate.server.service.etcd;

import io.grpc.Status;
import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.Compare.Operand;
import io.quorate.kv.Compare.Relation;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.state.KvStore;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.QueueKeys;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.Repeat;
import io.quorate.server.cluster.FeatureSupport;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LongRead;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.keyspace.watch.WatchDispatcher;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Clients that want the same: a lock, or to be elected. As in etcd, each has the key `NAME/LEASE`,
/// with the lease in hexadecimal digits and, if it is negative, a sign. The one whose key was
/// created first has the lock or leads. The others wait, each for the deletion of the key before
/// its own.
///
/// To find that key, a waiter visits the whole queue. In a long one, it does so on a worker thread:
/// on the node's thread, the waiters of one keyspace would stall all others.
final class LockQueue {
  /// A client in the queue.
  ///
  /// @param created the create revision of its key. With the name it identifies this turn, so it
  ///   serves as a fencing token
  /// @param revision the revision of the answer
  record Place(Bytes name, Bytes key, long created, long lease, long revision) {}

  /// As in etcd, for clients without a lease. Nobody renews it.
  private static final long TTL_WITHOUT_LEASE = 60;

  /// After a failed attempt to leave the queue.
  private static final Backoff LEAVE_BACKOFF = Backoff.constant(Duration.ofSeconds(1));

  /// How long the key of a call stays for the next replica, which writes it when it resumes the
  /// call.
  private static final Duration RESUMPTION_MAX = Duration.ofSeconds(10);

  /// A queue up to this length is searched on the node's thread.
  private static final int SHORT_LENGTH_MAX = 64;

  /// After a search for which the workers had no room.
  private static final Backoff SEARCH_BACKOFF =
      Backoff.exponential(Duration.ofMillis(10), Duration.ofSeconds(1));

  private static final Status EXPIRED = Status.UNKNOWN.withDescription("mutex: session is expired");

  private final Keyspace keyspace;
  private final WatchDispatcher<byte[]> changes;
  private final FeatureSupport leases;
  private final WorkerThreads workers;
  private final Scheduler scheduler;

  LockQueue(
      Keyspace keyspace,
      WatchDispatcher<byte[]> changes,
      FeatureSupport leases,
      WorkerThreads workers,
      Scheduler scheduler) {
    this.keyspace = keyspace;
    this.changes = changes;
    this.leases = leases;
    this.workers = workers;
    this.scheduler = scheduler;
  }

  /// Enters the queue and waits for the first place. A client that is in the queue already keeps
  /// its place, and its key gets the new value.
  ///
  /// If the call ends without the first place, because the client gives up or the server stops, the
  /// client leaves the queue, unless it has called again meanwhile. See [Turn].
  void enter(Bytes name, long lease, Bytes value, OpenCall reply, Consumer<Place> done) {
    if (lease == 0 && reply.attachment().isResumed()) {
      enter(name, reply.attachment().start().lease(), value, reply, done);
      return;
    }
    if (lease == 0) {
      long granted = LeaseService.newId(scheduler);
      LeaseService.grant(
          keyspace,
          leases,
          new Command.GrantLease(granted, TTL_WITHOUT_LEASE),
          reply,
          _ -> enter(name, granted, value, reply, done));
      return;
    }
    QueueKeys keys = QueueKeys.of(name);
    Bytes key = keys.key(lease);
    Command.Txn txn =
        new Command.Txn(
            List.of(isCreated(key, 0)),
            List.of(put(key, value, lease), count(keys.prefix(), keys.end())),
            List.of(withoutValue(key)));
    write(
        txn,
        reply,
        response -> {
          if (response.succeeded()) {
            Place place = new Place(name, key, response.revision(), lease, response.revision());
            boolean isAlone = ((KvResponse.Range) response.responses().get(1)).count() == 1;
            new Turn(place, reply, done).begin(isAlone);
          } else if (reply.attachment().isBroken() || reply.isAbandoned()) {
            reply.drop();
          } else {
            takeOver(name, found(response, 0), value, reply, done);
          }
        });
  }

  /// Repeats a deletion that fails, for example without a leader. Otherwise all clients behind this
  /// one would wait until its lease ends, and it may renew that for ever.
  ///
  /// @param revision at which the leaving call has written the key
  /// @param then runs after the first attempt
  private void deleteUnlessWritten(Bytes key, long revision, Runnable then) {
    keyspace
        .requests()
        .writeRepeatedly(
            QueueKeys.deletionUnlessWritten(key, revision),
            status -> {
              then.run();
              if (!Errors.isStopped(status)) {
                scheduler.schedule(
                    LEAVE_BACKOFF.pause(scheduler::random),
                    () -> deleteUnlessWritten(key, revision, () -> {}));
              }
            },
            _ -> then.run());
  }

  /// Continues in the place of an earlier call.
  ///
  /// @param own the client's key
  private void takeOver(
      Bytes name, KeyValue own, Bytes value, OpenCall reply, Consumer<Place> done) {
    Command.Txn txn =
        new Command.Txn(
            List.of(isCreated(own.key(), own.createRevision())),
            List.of(put(own.key(), value, own.lease()), firstPlace(name, true)),
            List.of());
    write(
        txn,
        reply,
        response -> {
          if (!response.succeeded()) {
            enter(name, own.lease(), value, reply, done);
            return;
          }
          Place place =
              new Place(name, own.key(), own.createRevision(), own.lease(), response.revision());
          if (found(response, 1).key().equals(own.key())) {
            // The client may know already that it has the first place. So this call never leaves.
            done.accept(place);
          } else {
            new Turn(place, reply, done).begin(false);
          }
        });
  }

  private void write(Command.Txn txn, OpenCall reply, Consumer<KvResponse.Txn> done) {
    keyspace.requests().write(txn, reply, response -> done.accept((KvResponse.Txn) response));
  }

  /// @param index of the operation that reads the key
  private static KeyValue found(KvResponse.Txn response, int index) {
    return ((KvResponse.Range) response.responses().get(index)).kvs().getFirst();
  }

  private static Compare isCreated(Bytes key, long revision) {
    return new Compare(key, Relation.EQUAL, new Operand.CreateRevision(revision));
  }

  private static Command.Put put(Bytes key, Bytes value, long lease) {
    return new Command.Put(key, value, lease, false, false, false);
  }

  private static KvOperation.Range withoutValue(Bytes key) {
    return new KvOperation.Range(
        key, Bytes.EMPTY, 0, 0, SortOrder.NONE, SortTarget.KEY, false, true, false, 0, 0, 0, 0);
  }

  /// Takes logarithmic time.
  private static KvOperation.Range count(Bytes key, Bytes end) {
    return new KvOperation.Range(
        key, end, 0, 0, SortOrder.NONE, SortTarget.KEY, false, false, true, 0, 0, 0, 0);
  }

  /// A call that waits for the first place in the queue.
  ///
  /// A client may repeat a call while an earlier one still waits at another server, and give up
  /// either of them. They share one key, and an abandoned call must not delete it if the other one
  /// acquires the lock. Therefore each call writes the key when it begins, and deletes it only if
  /// nothing has written it since. A call that finds, when its turn has come, that a later one has
  /// written the key, writes it once more before it answers, so that the later one cannot delete it
  /// any more.
  private final class Turn implements OpenCall {
    /// Its revision is the one at which this call has written the key.
    private final Place place;

    private final OpenCall client;
    private final Consumer<Place> done;
    private boolean hasEnded;
    private Runnable cancelSignal = () -> {};

    Turn(Place place, OpenCall client, Consumer<Place> done) {
      this.place = place;
      this.client = client;
      this.done = done;
    }

    void begin(boolean isFirst) {
      client.onAbandon(() -> leave(() -> {}));
      if (isFirst) {
        acquire(place.revision);
      } else {
        client.attachment().establish(keyspace.entry().group(), place.lease, place.revision);
        await();
      }
    }

    /// Waits until all keys are deleted that were created before the client's own.
    private void await() {
      QueueKeys keys = QueueKeys.of(place.name);
      KvOperation.Range before =
          new KvOperation.Range(
              keys.prefix(),
              keys.end(),
              1,
              0,
              SortOrder.DESCEND,
              SortTarget.CREATE,
              false,
              true,
              false,
              0,
              0,
              0,
              place.created - 1);
      read(
          before,
          this,
          found -> {
            if (found.kvs().isEmpty()) {
              claim();
            } else {
              await(found.kvs().getFirst().key(), found.revision() + 1);
            }
          });
    }

    private void await(Bytes deleted, long from) {
      Runnable cancel =
          ChangeSignal.await(
              changes,
              ChangeSignal.deletionOf(deleted, from),
              this::await,
              reason -> fail(Status.UNAVAILABLE.withDescription(reason)));
      synchronized (this) {
        cancelSignal = cancel;
        if (!hasEnded) {
          return;
        }
      }
      cancel.run();
    }

    /// The client has the first place if its key still exists.
    private void claim() {
      read(
          withoutValue(place.key),
          this,
          found -> {
            Optional<KeyValue> own =
                found.kvs().stream().filter(kv -> kv.createRevision() == place.created).findFirst();
            if (own.isEmpty()) {
              fail(EXPIRED);
            } else if (own.get().modRevision() == place.revision) {
              acquire(found.revision());
            } else {
              writeAgain();
            }
          });
    }

    /// If the client gives up now, it may have the lock until its lease ends, as if it had given up
    /// just after the answer. The key cannot be deleted, because the other call may have been
    /// answered already.
    private void writeAgain() {
      Command.Put same = new Command.Put(place.key, Bytes.EMPTY, place.lease, false, true, false);
      keyspace
          .requests()
          .writeRepeatedly(
              new Command.Txn(
                  List.of(isCreated(place.key, place.created)), List.of(same), List.of()),
              this,
              response -> {
                if (((KvResponse.Txn) response).succeeded()) {
                  acquire(response.revision());
                } else {
                  fail(EXPIRED);
                }
              });
    }

    private void acquire(long revision) {
      if (finish()) {
        done.accept(new Place(place.name, place.key, place.created, place.lease, revision));
      }
    }

    /// @return false if the call has ended before
    private synchronized boolean finish() {
      boolean isFirstEnd = !hasEnded;
      hasEnded = true;
      return isFirstEnd;
    }

    /// Deletes the key unless another call has written it, and then runs the action. The deletion
    /// may be executed twice without harm. It comes later if another replica is likely to resume
    /// the call.
    private void leave(Runnable then) {
      if (!finish()) {
        return;
      }
      synchronized (this) {
        cancelSignal.run();
      }
      if (client.attachment().continuesElsewhere()) {
        client
            .attachment()
            .onGiveUp(() -> deleteUnlessWritten(place.key, place.revision, () -> {}));
        then.run();
        try {
          scheduler.schedule(RESUMPTION_MAX, client.attachment()::giveUp);
        } catch (RejectedExecutionException _) {
          // This server has stopped. The next replica keeps the key, or it ends with its lease.
        }
      } else {
        deleteUnlessWritten(place.key, place.revision, then);
      }
    }

    /// The client gets the error when it has left the queue. A server that stops waits for that.
    ///
    /// An error never says that nothing was executed, although its own request was refused: this
    /// call has written the key, which may stay in the queue.
    @Override
    public void fail(Status status) {
      client.attachment().noteFailure(status);
      leave(() -> client.fail(status.withCause(null)));
    }

    @Override
    public void abort(Status status) {
      client.abort(status);
    }

    @Override
    public Object client() {
      return client.client();
    }

    @Override
    public void drop() {
      client.drop();
    }

    @Override
    public boolean isAbandoned() {
      return client.isAbandoned();
    }
  }

  private void read(KvOperation.Range request, OpenCall reply, Consumer<KvResponse.Range> done) {
    new Search(request, reply, done, SEARCH_BACKOFF).begin();
  }

  /// One attempt to read a range of the queue. If the workers have no room for it, another one
  /// follows, so that a burst of reads costs no client its place.
  private final class Search implements OpenCall {
    private final KvOperation.Range request;
    private final OpenCall client;
    private final Consumer<KvResponse.Range> done;
    private final Backoff backoff;
    private final LongRead read;

    Search(
        KvOperation.Range request,
        OpenCall client,
        Consumer<KvResponse.Range> done,
        Backoff backoff) {
      this.request = request;
      this.client = client;
      this.done = done;
      this.backoff = backoff;
      this.read = keyspace.views().newRead(client::isAbandoned);
    }

    void begin() {
      keyspace
          .requests()
          .read(
              ReadOptions.NONE,
              request,
              false,
              this::answerAtOnce,
              read.endingWith(client),
              found ->
                  found.ifPresentOrElse(
                      done, () -> workers.read(request, read::view, this, this::answerFromView)));
    }

    /// Without an answer, the search holds a view of the store.
    private Optional<KvResponse.Range> answerAtOnce(KvStore store) {
      long length =
          ((KvResponse.Range) store.range(count(request.key(), request.rangeEnd()))).count();
      if (length <= SHORT_LENGTH_MAX
          && store.range(request) instanceof KvResponse.Range found
          && found.isInMemory()) {
        return Optional.of(found);
      }
      read.begin(store);
      return Optional.empty();
    }

    private void answerFromView() {
      KvResponse.Range found = ((KvResponse.Range) read.view().range(request)).inMemory();
      read.end();
      done.accept(found);
    }

    @Override
    public void abort(Status status) {
      client.abort(status);
    }

    @Override
    public void fail(Status status) {
      read.end();
      if (Errors.isLackOfRoom(status)) {
        scheduler.schedule(
            backoff.pause(scheduler::random),
            new Search(request, client, done, backoff.doubled())::begin);
      } else {
        client.fail(status);
      }
    }

    @Override
    public Object client() {
      return client.client();
    }

    @Override
    public void drop() {
      read.end();
      client.drop();
    }

    @Override
    public boolean isAbandoned() {
      return client.isAbandoned();
    }
  }

  /// Reads the client with the first place.
  void first(Bytes name, OpenCall reply, Consumer<Found> done) {
    read(
        firstPlace(name, false),
        reply,
        found -> done.accept(new Found(found.revision(), found.kvs().stream().findFirst())));
  }

  private static KvOperation.Range firstPlace(Bytes name, boolean keysOnly) {
    QueueKeys keys = QueueKeys.of(name);
    return new KvOperation.Range(
        keys.prefix(),
        keys.end(),
        1,
        0,
        SortOrder.ASCEND,
        SortTarget.CREATE,
        false,
        keysOnly,
        false,
        0,
        0,
        0,
        0);
  }

  /// @param revision of the state that was read
  record Found(long revision, Optional<KeyValue> key) {}

  /// Changes the value of a client's key. Passes an empty result if the client has lost its place.
  void update(Place place, Bytes value, OpenCall reply, Consumer<Optional<Long>> done) {
    change(isCreated(place.key, place.created), put(place.key, value, place.lease), reply, done);
  }

  /// Deletes the client's key, if it still has this place.
  void leave(Place place, OpenCall reply, Consumer<Optional<Long>> done) {
    change(isCreated(place.key, place.created), new Command.DeleteRange(place.key), reply, done);
  }

  private void change(
      Compare condition, KvOperation operation, OpenCall reply, Consumer<Optional<Long>> done) {
    write(
        new Command.Txn(List.of(condition), List.of(operation), List.of()),
        reply,
        response ->
            done.accept(
                response.succeeded() ? Optional.of(response.revision()) : Optional.empty()));
  }

  /// A call with its own lease keeps its place in the queue if it is repeated.
  static Repeat repeat(long lease) {
    return lease == 0 ? Repeat.NEVER : Repeat.ALWAYS;
  }
}
