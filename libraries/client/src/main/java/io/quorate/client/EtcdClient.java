package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import com.google.errorprone.annotations.CheckReturnValue;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.HashKVResponse;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseLeasesRequest;
import io.quorate.api.etcd.LeaseStatus;
import io.quorate.api.etcd.LeaseTimeToLiveRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.replica.DescribeRequest;
import io.quorate.api.replica.DescribeResponse;
import io.quorate.api.replica.ReplicaGrpc;
import io.quorate.bytes.Bytes;
import io.quorate.client.callback.CallerFuture;
import io.quorate.client.connection.Channels;
import io.quorate.client.wire.ProtoBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apiguardian.api.API;

/// A client of an etcd v3 cluster, with a connection to each of the given nodes.
///
/// Requests go to one node until it fails, and then to the next one:
///
/// - A read is asked of the next node if a node fails or is slow; the first answer counts.
/// - A write, or a change of members or keyspaces, goes to the next node only if it has certainly
///   had no effect, as when there is no connection. It is never executed twice. Whether to repeat a
///   write with an unknown outcome is the caller's choice; [Session] repeats writes safely.
/// - After one round without success the request fails.
/// - Watches, leases and waiting for locks continue at the next node.
///
/// The next request after a lost connection connects again.
///
/// If the cluster has users, name one in the endpoints ([Endpoint#withCredentials]). The client
/// logs in with its first request, and again when its token has expired.
///
/// Methods ending in `Async` return at once. What a program attaches to their futures may block and
/// make further requests. The other methods block. All may be called by any thread.
///
/// The timeout covers a request with all its repetitions.
@API(status = STABLE)
public final class EtcdClient implements AutoCloseable {
  private final UnaryCalls calls;

  /// The same as `calls` if the client has no session.
  private final UnaryCalls callsWithoutSession;

  private final LeaseKeeper leases;
  private final ForeignKeyWarnings foreignKeys = new ForeignKeyWarnings();

  EtcdClient(Nodes nodes, Duration timeout) {
    this(new UnaryCalls(nodes, timeout));
  }

  private EtcdClient(UnaryCalls calls) {
    this(calls, calls);
  }

  private EtcdClient(UnaryCalls calls, UnaryCalls callsWithoutSession) {
    this.calls = calls;
    this.callsWithoutSession = callsWithoutSession;
    this.leases = new LeaseKeeper(calls);
  }

  /// A client of one node. Connects with the first request.
  ///
  /// @param timeout how long a request may take, connecting included; more than 0
  /// @throws IllegalArgumentException if the endpoint's host cannot be the name of one
  public static EtcdClient of(Endpoint endpoint, Duration timeout) {
    return of(List.of(endpoint), timeout);
  }

  /// A client of the cluster that has these nodes. Connects with the first request.
  ///
  /// @param timeout how long a request may take, at all nodes together; more than 0
  /// @throws IllegalArgumentException if there is no endpoint, or a host cannot be the name of one
  public static EtcdClient of(List<Endpoint> endpoints, Duration timeout) {
    return Environment.system().client(endpoints, timeout);
  }

  /// A client of another keyspace, over the same connections: closing either closes both. Only
  /// Quorate has keyspaces; etcd ignores the name.
  public EtcdClient inKeyspace(String name) {
    return new EtcdClient(calls.inKeyspace(name));
  }

  /// A client whose reads and writes belong to a session, over the same connections: closing either
  /// closes both. Its reads can use all levels of [ReadLevel], also after the client has turned to
  /// another node. A session is one of the client's keyspace.
  ///
  /// @param state of a new session, or of one that is continued
  public EtcdClient inSession(SessionState state) {
    return new EtcdClient(callsWithoutSession.with(state.interceptor()), callsWithoutSession);
  }

  /// From now on, this client also uses the addresses that the members advertise, if it reaches the
  /// same cluster there. The given nodes come first. To be called once.
  ///
  /// @return this client
  @API(status = API.Status.INTERNAL)
  public EtcdClient followMembers() {
    new MemberDiscovery(callsWithoutSession).ask();
    return this;
  }

  /// The node that gets the next request first.
  public Endpoint endpoint() {
    return calls.nodes().endpoint(calls.nodes().preferred());
  }

  /// Connects to the [#endpoint]. Otherwise the first request does that, and its timeout includes
  /// it. If the node refuses the connection, the next request tells why.
  ///
  /// @throws EtcdException if there is no connection in time
  public void awaitConnection(Duration atMost) {
    Nodes nodes = calls.nodes();
    try {
      nodes.awaitConnection(nodes.connection(nodes.preferred()), atMost);
    } catch (StatusRuntimeException e) {
      Failure reason = Failure.of(e.getStatus());
      throw calls.failure(reason.code(), reason.message());
    }
  }

  /// Sets a key, without a lease.
  @CheckReturnValue
  public Outcome<Written> put(Bytes key, Bytes value) {
    return calls.await(put(ProtoBytes.put(key, value, 0)));
  }

  /// As [#put]. The future always ends with an outcome.
  @CheckReturnValue
  public CompletableFuture<Outcome<Written>> putAsync(Bytes key, Bytes value) {
    return CallerFuture.of(
        calls.environment().callbackThreads(), put(ProtoBytes.put(key, value, 0)));
  }

  /// Sets a key that exists until the lease ends. If the lease has ended, the put fails with
  /// `NOT_FOUND`.
  @CheckReturnValue
  public Outcome<Written> put(Bytes key, Bytes value, Lease lease) {
    return calls.await(put(ProtoBytes.put(key, value, lease.id())));
  }

  /// As [#put(Bytes, Bytes, Lease)], with the lease of any client.
  @CheckReturnValue
  public Outcome<Written> put(Bytes key, Bytes value, long lease) {
    return calls.await(put(ProtoBytes.put(key, value, lease)));
  }

  /// As [#put]. The future always ends with an outcome.
  @CheckReturnValue
  public CompletableFuture<Outcome<Written>> putAsync(Bytes key, Bytes value, Lease lease) {
    return CallerFuture.of(
        calls.environment().callbackThreads(), put(ProtoBytes.put(key, value, lease.id())));
  }

  private CompletableFuture<Outcome<Written>> put(PutRequest request) {
    return calls.write(
        KVGrpc.getPutMethod(),
        request,
        response -> new Written(response.getHeader().getRevision()));
  }

  /// Sets a key that nobody has changed since it was read. It keeps its lease.
  ///
  /// @param modRevision [KeyValue#modRevision] as it was read; 0 if the key must not exist
  /// @return fails with `ABORTED` if the key has changed
  @CheckReturnValue
  public Outcome<Written> putIfUnchanged(Bytes key, Bytes value, long modRevision) {
    return KeyCondition.outcome(
        txn(new KeyCondition(key, modRevision).put(value)),
        result -> new Written(result.revision()));
  }

  /// Deletes a key that nobody has changed since it was read.
  ///
  /// @param modRevision [KeyValue#modRevision] as it was read
  /// @return fails with `ABORTED` if the key has changed
  @CheckReturnValue
  public Outcome<Deleted> deleteIfUnchanged(Bytes key, long modRevision) {
    return KeyCondition.outcome(
        txn(new KeyCondition(key, modRevision).delete()),
        result -> new Deleted(result.revision(), 1));
  }

  @CheckReturnValue
  public Outcome<Deleted> delete(Bytes key) {
    return delete(KeyRange.key(key));
  }

  /// Deletes all keys that start with this prefix, in one revision.
  @CheckReturnValue
  public Outcome<Deleted> deletePrefix(Bytes prefix) {
    return delete(KeyRange.prefix(prefix));
  }

  /// Deletes a range of keys, in one revision.
  @CheckReturnValue
  public Outcome<Deleted> delete(KeyRange keys) {
    return calls.await(deletion(keys));
  }

  /// As [#delete(Bytes)]. The future always ends with an outcome.
  @CheckReturnValue
  public CompletableFuture<Outcome<Deleted>> deleteAsync(Bytes key) {
    return deleteAsync(KeyRange.key(key));
  }

  /// As [#delete(KeyRange)]. The future always ends with an outcome.
  @CheckReturnValue
  public CompletableFuture<Outcome<Deleted>> deleteAsync(KeyRange keys) {
    return CallerFuture.of(calls.environment().callbackThreads(), deletion(keys));
  }

  private CompletableFuture<Outcome<Deleted>> deletion(KeyRange keys) {
    return calls.write(
        KVGrpc.getDeleteRangeMethod(),
        Op.deletion(keys),
        response -> new Deleted(response.getHeader().getRevision(), response.getDeleted()));
  }

  /// Discards the history before a revision. If it is compacted already or does not exist yet, the
  /// compaction fails with `OUT_OF_RANGE`.
  @CheckReturnValue
  public Outcome<Compacted> compact(long revision) {
    return compact(revision, false);
  }

  /// As [#compact], but returns only when the memory of the history is free.
  @CheckReturnValue
  public Outcome<Compacted> compactPhysically(long revision) {
    return compact(revision, true);
  }

  private Outcome<Compacted> compact(long revision, boolean physical) {
    return calls.await(
        calls.write(
            KVGrpc.getCompactMethod(),
            CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build(),
            response -> new Compacted(response.getHeader().getRevision(), revision)));
  }

  /// Executes a transaction of this keyspace. It is done also if its conditions do not hold; see
  /// [TxnResult#succeeded].
  @CheckReturnValue
  public Outcome<TxnResult> txn(Txn txn) {
    return calls.await(execute(txn));
  }

  /// As [#txn(Txn)]. The future always ends with an outcome.
  @CheckReturnValue
  public CompletableFuture<Outcome<TxnResult>> txnAsync(Txn txn) {
    return CallerFuture.of(calls.environment().callbackThreads(), execute(txn));
  }

  /// As [#txnAsync(Txn)]. What is attached to the future runs in this executor. With
  /// `Runnable::run` that saves a change of threads, but then it must not block: it runs on an
  /// event loop.
  @CheckReturnValue
  public CompletableFuture<Outcome<TxnResult>> txnAsync(Txn txn, Executor callbacks) {
    return execute(txn).whenCompleteAsync((outcome, failure) -> {}, callbacks);
  }

  private CompletableFuture<Outcome<TxnResult>> execute(Txn txn) {
    return calls.write(KVGrpc.getTxnMethod(), txn.request(), TxnResult::of);
  }

  /// Executes an etcd txn that is a message of etcd's API, for what [Txn] lacks.
  @CheckReturnValue
  public Outcome<TxnResponse> txn(TxnRequest request) {
    return calls.await(calls.write(KVGrpc.getTxnMethod(), request, Function.identity()));
  }

  /// The key's value, if it has one.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public Found get(Bytes key, ReadLevel level) {
    return get(KeyRange.key(key), ReadOptions.DEFAULT.withLevel(level));
  }

  /// As [#get]; the future fails with an [EtcdException].
  public CompletableFuture<Found> getAsync(Bytes key, ReadLevel level) {
    return CallerFuture.of(
        calls.environment().callbackThreads(),
        range(KeyRange.key(key), ReadOptions.DEFAULT.withLevel(level)));
  }

  /// All keys that start with this prefix; no bytes are a prefix of every key.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public Found getPrefix(Bytes prefix, ReadLevel level) {
    return get(KeyRange.prefix(prefix), ReadOptions.DEFAULT.withLevel(level));
  }

  /// Reads a range of keys.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public Found get(KeyRange keys, ReadOptions options) {
    return calls.await(range(keys, options));
  }

  private CompletableFuture<Found> range(KeyRange keys, ReadOptions options) {
    Metadata headers = headers(options);
    var request =
        RangeRequest.newBuilder()
            .setKey(ProtoBytes.of(keys.first()))
            .setRangeEnd(ProtoBytes.of(keys.end()))
            .setSerializable(options.level() == ReadLevel.SERIALIZABLE)
            .setRevision(options.revision())
            .setLimit(options.limit())
            .setKeysOnly(options.content() == ReadOptions.Content.KEYS)
            .setCountOnly(options.content() == ReadOptions.Content.COUNT)
            .build();
    return callsWith(headers).read(KVGrpc.getRangeMethod(), request, Found::of);
  }

  private Metadata headers(ReadOptions options) {
    if (options.level().isOfSession() && calls == callsWithoutSession) {
      throw new IllegalArgumentException(
          "%s needs a session; see EtcdClient.inSession".formatted(options.level()));
    }
    return ReadHeaders.of(options);
  }

  private UnaryCalls callsWith(Metadata headers) {
    return headers.keys().isEmpty()
        ? calls
        : calls.with(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Watches the changes of a range of keys from now on. Returns when a node has accepted the
  /// watch, so it contains all writes that begin afterwards.
  ///
  /// @throws EtcdException if no node accepts it in time
  public Watch watch(KeyRange keys) {
    return watch(keys, WatchOptions.DEFAULT);
  }

  /// Watches the changes of a range of keys.
  ///
  /// @throws EtcdException if no node accepts the watch in time
  public Watch watch(KeyRange keys, WatchOptions options) {
    return calls.await(Watch.start(calls, keys, options));
  }

  /// As [#watch]; the future fails with an [EtcdException]. If the program cancels or completes it,
  /// the watch ends.
  public CompletableFuture<Watch> watchAsync(KeyRange keys, WatchOptions options) {
    return CallerFuture.of(
        calls.environment().callbackThreads(), Watch.start(calls, keys, options), Watch::close);
  }

  /// Creates a lease, which the client renews until it is closed.
  ///
  /// @param ttl how long it lasts without a renewal, in whole seconds; the server may grant more.
  ///   After a crash of this process, the keys of the lease exist for that time
  /// @throws EtcdException if no node answers, or with an error
  /// @throws IllegalArgumentException if the time is not positive
  public Lease lease(Duration ttl) {
    return calls.await(leases.grant(ttl));
  }

  /// As [#lease]; the future fails with an [EtcdException]. If the program cancels or completes it,
  /// the lease is revoked.
  public CompletableFuture<Lease> leaseAsync(Duration ttl) {
    return CallerFuture.of(
        calls.environment().callbackThreads(),
        leases.grant(ttl),
        lease -> {
          var unused = lease.closeAsync();
        });
  }

  /// The ids of all leases of the keyspace.
  ///
  /// @throws EtcdException if no node answers, or with an error
  public List<Long> leases() {
    return calls.await(
        calls.read(
            LeaseGrpc.getLeaseLeasesMethod(),
            LeaseLeasesRequest.getDefaultInstance(),
            response -> response.getLeasesList().stream().map(LeaseStatus::getID).toList()));
  }

  /// A lease of any client, with its keys.
  ///
  /// @throws EtcdException if no node answers, or with an error
  public LeaseDescription describeLease(long id) {
    return calls.await(
        calls.read(
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(),
            LeaseDescription::of));
  }

  /// Waits for a lock. `etcdctl lock` and etcd's other clients respect it.
  ///
  /// @param name the same for all who exclude each other. Keep other keys and locks out of `name/`
  /// @param ttl how long the lock stays held after a crash of this process, in whole seconds; the
  ///   server may grant more
  /// @throws EtcdException if the lock cannot be acquired, such as because no node could be reached
  ///   for this time
  /// @throws InterruptedException when the client does not wait for the lock any more. The cluster
  ///   has confirmed that, unless no node has answered within the client's timeout
  public Lock lock(Bytes name, Duration ttl) throws InterruptedException {
    return lockQueue(name, ttl).await();
  }

  /// As [#lock], but gives up if others still hold the lock after some time.
  ///
  /// @param wait how long to wait for others. A free lock is acquired even with zero; a cluster
  ///   that does not answer has the time that [#lock] gives it
  /// @return empty if the client has given up, and has left the queue
  public Optional<Lock> tryLock(Bytes name, Duration ttl, Duration wait)
      throws InterruptedException {
    return lockQueue(name, ttl).await(wait);
  }

  /// As [#lock]; the future fails with an [EtcdException]. To give up, cancel or complete it, for
  /// example with `orTimeout`.
  public CompletableFuture<Lock> lockAsync(Bytes name, Duration ttl) {
    return lockQueue(name, ttl).future();
  }

  /// The lock of [#lock] as a reentrant lock of Java. This does not acquire it.
  ///
  /// @throws IllegalArgumentException if the time is not positive
  public FencedLock javaLock(String name, Duration ttl) {
    LeaseKeeper.requirePositive(ttl);
    return new FencedLock(calls.environment(), name, () -> lockQueue(Bytes.utf8(name), ttl));
  }

  private LockQueue.Attempt<Lock> lockQueue(Bytes name, Duration ttl) {
    return LockQueue.acquire(calls, foreignKeys, leases.grant(ttl), name, Bytes.EMPTY, Lock::new);
  }

  /// Waits until this client is the leader in an election. `etcdctl elect` and etcd's other clients
  /// take part in the same ones.
  ///
  /// @param value what others see with [#leader]
  /// @param ttl as for [#lock]
  /// @throws EtcdException as [#lock]
  /// @throws InterruptedException as [#lock]
  public Leadership campaign(Bytes election, Bytes value, Duration ttl)
      throws InterruptedException {
    return electionQueue(election, value, ttl).await();
  }

  /// As [#campaign]; the future is like that of [#lockAsync].
  public CompletableFuture<Leadership> campaignAsync(Bytes election, Bytes value, Duration ttl) {
    return electionQueue(election, value, ttl).future();
  }

  /// Takes part in the election of [#campaign] until the latch is closed. Returns at once, also if
  /// no node can be reached. Close the latch before the client.
  ///
  /// @throws IllegalArgumentException if the time is not positive
  public LeaderLatch leaderLatch(
      String name, Bytes value, Duration ttl, LeaderLatch.Listener listener) {
    return LeaderLatch.start(
        calls.nodes(), name, () -> electionQueue(Bytes.utf8(name), value, ttl), listener);
  }

  private LockQueue.Attempt<Leadership> electionQueue(Bytes election, Bytes value, Duration ttl) {
    return LockQueue.acquire(
        calls, foreignKeys, leases.grant(ttl), election, value, Leadership::new);
  }

  /// The leader in an election: its key, the value that it has proclaimed, and as `createRevision`
  /// its fencing token.
  ///
  /// @throws EtcdException if no node answers, or with an error
  public Optional<KeyValue> leader(Bytes election) {
    return calls.await(new QueueKeys(election).holder(calls));
  }

  /// Watches who leads an election.
  ///
  /// @throws EtcdException if no node accepts the watch in time
  public LeaderWatch watchLeader(Bytes election) {
    return calls.await(LeaderWatch.start(calls, election));
  }

  /// The status of the node that answers; it does not ask its peers.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public NodeStatus status() {
    return calls.await(
        calls.read(
            MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), NodeStatus::of));
  }

  /// Identifies the data of the keyspace. The number is another one after the cluster was restored
  /// from a backup or has lost its data, and after the keyspace was dropped and created again.
  ///
  /// @return 0 if the server does not tell: it is etcd, or a member is of an earlier release
  /// @throws EtcdException if no node answers, or one with an error
  public long history() {
    return history(Bytes.wrap(new byte[1]));
  }

  /// As [#history()], for a user who may read only some keys.
  ///
  /// @param key any key that the user may read; it need not exist
  public long history(Bytes key) {
    AtomicReference<Metadata> trailers = new AtomicReference<>(new Metadata());
    UnaryCalls asking =
        calls
            .with(Channels.askForHistory())
            .with(MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
    RangeRequest nothing =
        RangeRequest.newBuilder().setKey(ProtoBytes.of(key)).setCountOnly(true).build();
    return calls.await(
        asking.read(
            KVGrpc.getRangeMethod(), nothing, found -> Channels.keyspaceHistory(trailers.get())));
  }

  /// The status of the node's replica of the keyspace, and of all groups that it hosts. The node
  /// does not ask its peers, unless it does not know the keyspace. Only Quorate answers this.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public ReplicaDescription describe() {
    return describe(ReplicaDescription::of);
  }

  /// How far the node is with the daily check of the keyspace's files. Only Quorate answers this.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public FileCheckProgress fileCheck() {
    return describe(FileCheckProgress::of);
  }

  /// The cluster version and the releases of the members. Only Quorate answers this.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  @API(status = API.Status.INTERNAL)
  public ClusterVersions versions() {
    return describe(ClusterVersions::of);
  }

  /// The accounts of the member's memory; empty if it runs 0.4 or an earlier release.
  @API(status = API.Status.INTERNAL)
  public List<MemoryAccount> memory() {
    return describe(MemoryAccount::of);
  }

  private <T> T describe(Function<DescribeResponse, T> part) {
    return calls.await(
        calls.read(ReplicaGrpc.getDescribeMethod(), DescribeRequest.getDefaultInstance(), part));
  }

  /// Streams the node's events: first those that it has kept, then new ones. Ends when the future
  /// is cancelled, or fails with an [EtcdException]. Only Quorate has events.
  ///
  /// @param listener gets one event after the other. It may block; a slow one misses events
  public CompletableFuture<Void> watchEvents(EventListener listener) {
    return EventStream.start(calls, listener);
  }

  /// @deprecated use [#watchEvents]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public CompletableFuture<Void> observe(EventListener listener) {
    return watchEvents(listener);
  }

  /// The members as this node knows them.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public List<ClusterMember> members() {
    return calls.await(
        calls.read(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.getDefaultInstance(),
            response -> response.getMembersList().stream().map(ClusterMember::of).toList()));
  }

  /// Adds a server to the cluster, to be started afterwards. It gets its vote when it has the log.
  ///
  /// @return the new member, which has no name yet
  /// @throws EtcdException if the node does not answer, or with an error
  public ClusterMember addMember(List<String> peerUrls) {
    return add(peerUrls, false);
  }

  /// As [#addMember], but the member gets no vote until it is promoted.
  ///
  /// @return the new member, which has no name yet
  /// @throws EtcdException if the node does not answer, or with an error
  public ClusterMember addLearner(List<String> peerUrls) {
    return add(peerUrls, true);
  }

  private ClusterMember add(List<String> peerUrls, boolean learner) {
    return calls.await(
        calls.change(
            ClusterGrpc.getMemberAddMethod(),
            MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(learner).build(),
            response -> ClusterMember.of(response.getMember())));
  }

  /// Removes a member for good. Its server stops when it learns of that.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public void removeMember(long id) {
    var unused =
        calls.await(
            calls.change(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build(),
                Function.identity()));
  }

  /// A hash of all keys as they were at a revision, by this node's replica alone.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public int hash(long revision) {
    return calls.await(
        calls.read(
            MaintenanceGrpc.getHashKVMethod(),
            HashKVRequest.newBuilder().setRevision(revision).build(),
            HashKVResponse::getHash));
  }

  /// Sends any request of etcd's API that has one response, such as those about users. It is never
  /// executed twice.
  ///
  /// @throws EtcdException if the request has failed, or it is unknown whether it was executed
  public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return calls.await(calls.change(method, request, Function.identity()));
  }

  /// As [#call], for a request that only reads. It is repeated at the next node if one does not
  /// answer.
  ///
  /// @param level if it is serializable, the request must say so, too
  public <Q, R> R read(MethodDescriptor<Q, R> method, Q request, ReadLevel level) {
    Metadata headers = headers(ReadOptions.DEFAULT.withLevel(level));
    return calls.await(callsWith(headers).read(method, request, Function.identity()));
  }

  /// As [#call], and tells whether a request that has failed may have been executed.
  public <Q, R> Outcome<R> write(MethodDescriptor<Q, R> method, Q request) {
    return calls.await(calls.write(method, request, Function.<R>identity()));
  }

  /// As [#call]; the future fails with an [EtcdException].
  public <Q, R> CompletableFuture<R> callAsync(MethodDescriptor<Q, R> method, Q request) {
    return CallerFuture.of(
        calls.environment().callbackThreads(), calls.change(method, request, Function.identity()));
  }

  /// Sends a read whose responses report progress, and returns the last one. The timeout applies to
  /// each response. An interrupt, or an exception of `progress`, cancels the read.
  ///
  /// @param progress gets each response on the calling thread
  /// @throws EtcdException if no node answers, or with an error
  @API(status = API.Status.INTERNAL)
  public <Q, R> R readWithProgress(MethodDescriptor<Q, R> method, Q request, Consumer<R> progress) {
    return ProgressRead.run(calls, method, request, () -> {}, progress);
  }

  /// Sends a read with several responses, and returns all of one node. The timeout applies to each.
  ///
  /// @throws EtcdException if no node answers, or with an error
  @API(status = API.Status.INTERNAL)
  public <Q, R> List<R> readAll(MethodDescriptor<Q, R> method, Q request) {
    List<R> responses = new ArrayList<>();
    ProgressRead.run(calls, method, request, responses::clear, responses::add);
    return responses;
  }

  /// Writes a backup of all keyspaces, in which no transaction is half applied. Otherwise as
  /// [#backup], but every keyspace must have a leader. Only Quorate has this.
  public void backupCluster(OutputStream out) throws IOException {
    inKeyspace("*").backup(out);
  }

  /// Writes a backup in etcd's format: all keys of this client's keyspace, the leases and the
  /// users. The node may need a while before it sends the first bytes, so there is no timeout. A
  /// node without a leader may be behind, so it is used only if no other one sends a backup.
  ///
  /// @throws EtcdException if no node answers, or with an error
  /// @throws IOException if the backup cannot be written
  public void backup(OutputStream out) throws IOException {
    BackupDownload.run(calls, out);
  }

  // ---- keyspaces, which only Quorate has

  /// Creates a keyspace with the default settings.
  ///
  /// @throws EtcdException as [#createKeyspace(String, KeyspaceSettings)]
  public Keyspace createKeyspace(String name) {
    return createKeyspace(name, KeyspaceSettings.DEFAULT);
  }

  /// Creates a keyspace. It can be used through this node when this returns.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public Keyspace createKeyspace(String name, KeyspaceSettings settings) {
    return calls.await(
        calls.change(
            KeyspacesGrpc.getCreateMethod(),
            settings.request(name),
            response -> Keyspace.of(response.getKeyspace())));
  }

  /// All keyspaces, by name; the default one comes first.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public List<Keyspace> keyspaces() {
    return keyspaceAdmin().list().stream().map(KeyspaceDetails::keyspace).toList();
  }

  /// The calls for the limits and replicas of keyspaces.
  public KeyspaceAdmin keyspaceAdmin() {
    return new KeyspaceAdmin(calls);
  }

  /// Drops a keyspace and all of its keys.
  ///
  /// @throws EtcdException if the node does not answer, or with an error
  public void dropKeyspace(String name) {
    var unused =
        calls.await(
            calls.change(
                KeyspacesGrpc.getDropMethod(),
                DropKeyspaceRequest.newBuilder().setName(name).build(),
                Function.identity()));
  }

  /// Cancels all requests and watches. Writes that have no answer yet end with [Outcome.Unknown].
  /// Leases are not renewed any more; close them before to end them at once.
  @Override
  public void close() {
    calls.nodes().close();
  }
}
