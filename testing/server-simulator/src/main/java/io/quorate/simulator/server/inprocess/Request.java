package io.quorate.simulator.server.inprocess;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrantResponse;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.Member;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.Engine;
import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.ListKeyspacesRequest;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.SessionGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.client.Found;
import io.quorate.protocol.EngineName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A request with one answer. Keys and values are texts.
///
/// @param <A> the type of the answer
public final class Request<A> {
  /// A request of the API, and how its response is read.
  record Message<Q, R, A>(MethodDescriptor<Q, R> method, Q request, Function<R, A> result) {}

  /// A session whose numbered commands are executed at most once.
  ///
  /// @param group the group of its keyspace
  public record Session(long id, long group) {}

  /// A key and its new value.
  public record Write(String key, String value) {}

  private final Message<?, ?, A> message;

  private Request(Message<?, ?, A> message) {
    this.message = message;
  }

  /// A request in the types of the API.
  public static <Q, R> Request<R> of(MethodDescriptor<Q, R> method, Q request) {
    return of(method, request, response -> response);
  }

  private static <Q, R, A> Request<A> of(
      MethodDescriptor<Q, R> method, Q request, Function<R, A> result) {
    return new Request<>(new Message<>(method, request, result));
  }

  Message<?, ?, A> message() {
    return message;
  }

  @Override
  public String toString() {
    return message.method.getFullMethodName();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  // ---- keys

  public static Request<Found> get(String key) {
    return get(key, false);
  }

  /// @param serializable whether the server answers from its own state
  public static Request<Found> get(String key, boolean serializable) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(bytes(key)).setSerializable(serializable).build();
    return of(KVGrpc.getRangeMethod(), request, Found::of);
  }

  /// Reads all keys of the server's own state.
  public static Request<Found> getAll() {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    RangeRequest request =
        RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setSerializable(true).build();
    return of(KVGrpc.getRangeMethod(), request, Found::of);
  }

  /// Returns the hash of all versions up to the present revision, and that revision.
  public static Request<List<Long>> hash() {
    return of(
        MaintenanceGrpc.getHashKVMethod(),
        HashKVRequest.getDefaultInstance(),
        response -> List.of((long) response.getHash(), response.getHashRevision()));
  }

  /// Returns the new revision.
  public static Request<Long> put(String key, String value) {
    return put(key, value, 0);
  }

  /// @param lease 0 for none
  public static Request<Long> put(String key, String value, long lease) {
    PutRequest request = putRequest(key, value).setLease(lease).build();
    return of(KVGrpc.getPutMethod(), request, response -> response.getHeader().getRevision());
  }

  /// As [#put(String, String)], but the response has the former value, which the server may have to
  /// read from a file.
  public static Request<Long> replace(String key, String value) {
    PutRequest request = putRequest(key, value).setPrevKv(true).build();
    return of(KVGrpc.getPutMethod(), request, response -> response.getHeader().getRevision());
  }

  private static PutRequest.Builder putRequest(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  private static RequestOp operation(Write write) {
    return RequestOp.newBuilder().setRequestPut(putRequest(write.key, write.value)).build();
  }

  /// Returns the time to live that the server has chosen.
  public static Request<Duration> grantLease(long id, Duration atLeast) {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setID(id).setTTL(atLeast.toSeconds()).build();
    Function<LeaseGrantResponse, Duration> result =
        response -> Duration.ofSeconds(response.getTTL());
    return of(LeaseGrpc.getLeaseGrantMethod(), request, result);
  }

  public static Request<Boolean> revokeLease(long id) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
    return of(LeaseGrpc.getLeaseRevokeMethod(), request, _ -> true);
  }

  // ---- locks

  /// Waits for a lock and returns the client's key in its queue.
  public static Request<String> lock(String name, long lease) {
    LockRequest request = LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
    return of(LockGrpc.getLockMethod(), request, response -> response.getKey().toStringUtf8());
  }

  /// Waits until the client is elected, and returns its key, as [#lock] does.
  public static Request<String> campaign(String election, long lease, String value) {
    CampaignRequest request =
        CampaignRequest.newBuilder()
            .setName(bytes(election))
            .setLease(lease)
            .setValue(bytes(value))
            .build();
    return of(
        ElectionGrpc.getCampaignMethod(),
        request,
        response -> response.getLeader().getKey().toStringUtf8());
  }

  /// @param key as [#lock] returns it
  public static Request<Boolean> unlock(String key) {
    UnlockRequest request = UnlockRequest.newBuilder().setKey(bytes(key)).build();
    return of(LockGrpc.getUnlockMethod(), request, _ -> true);
  }

  // ---- sessions and transactions

  public static Request<Session> openSession() {
    return of(
        SessionGrpc.getOpenMethod(),
        OpenRequest.getDefaultInstance(),
        response -> new Session(response.getSession(), response.getGroup()));
  }

  /// Writes a key in a session, as the command with this number. Returns nothing of interest.
  public static Request<Boolean> execute(Session session, long number, Write write) {
    ExecuteRequest request =
        ExecuteRequest.newBuilder()
            .setSession(session.id)
            .setGroup(session.group)
            .setNumber(number)
            .setLowest(number)
            .setCommand(operation(write))
            .build();
    return of(SessionGrpc.getExecuteMethod(), request, _ -> true);
  }

  /// Commits a transaction that only writes a key.
  public static Request<Boolean> commit(String keyspace, Write write) {
    CommitRequest request =
        CommitRequest.newBuilder()
            .addParts(Part.newBuilder().setKeyspace(keyspace).addWrites(operation(write)))
            .build();
    return of(TransactionsGrpc.getCommitMethod(), request, _ -> true);
  }

  /// Returns whether all transactions have ended, and all keyspaces could say so.
  public static Request<Boolean> allTransactionsEnded() {
    return of(
        TransactionsGrpc.getListMethod(),
        ListRequest.getDefaultInstance(),
        response -> response.getTransactionsCount() == 0 && response.getSilentCount() == 0);
  }

  // ---- keyspaces and members

  /// Returns the number of the new group.
  ///
  /// @param engine empty for the server's default
  public static Request<Long> createKeyspace(String name, Optional<EngineName> engine) {
    CreateKeyspaceRequest request =
        CreateKeyspaceRequest.newBuilder()
            .setName(name)
            .setEngine(
                engine
                    .map(each -> each == EngineName.RAFT ? Engine.RAFT : Engine.MULTI_PAXOS)
                    .orElse(Engine.UNSPECIFIED))
            .build();
    return of(
        KeyspacesGrpc.getCreateMethod(), request, response -> response.getKeyspace().getGroup());
  }

  public static Request<Boolean> dropKeyspace(String name) {
    return of(
        KeyspacesGrpc.getDropMethod(),
        DropKeyspaceRequest.newBuilder().setName(name).build(),
        _ -> true);
  }

  /// Returns the names of all keyspaces.
  public static Request<List<String>> listKeyspaces() {
    return of(
        KeyspacesGrpc.getListMethod(),
        ListKeyspacesRequest.getDefaultInstance(),
        response -> response.getKeyspacesList().stream().map(KeyspaceInfo::getName).toList());
  }

  public static Request<Boolean> addMember(String peerUrl) {
    MemberAddRequest request = MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build();
    return of(ClusterGrpc.getMemberAddMethod(), request, _ -> true);
  }

  public static Request<Boolean> removeMember(long id) {
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
    return of(ClusterGrpc.getMemberRemoveMethod(), request, _ -> true);
  }

  /// Returns the ids of all members.
  public static Request<List<Long>> listMembers() {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return of(
        ClusterGrpc.getMemberListMethod(),
        request,
        response -> response.getMembersList().stream().map(Member::getID).toList());
  }
}
