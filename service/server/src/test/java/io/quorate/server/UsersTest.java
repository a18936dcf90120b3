package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.auth.Permission;
import io.quorate.api.auth.UserAddOptions;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.api.etcd.AuthDisableRequest;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleGetRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthStatusRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.api.etcd.LeaseLeasesRequest;
import io.quorate.api.etcd.LeaseTimeToLiveRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.observation.ObservationsGrpc;
import io.quorate.api.observation.WatchObservationsRequest;
import io.quorate.api.observation.WatchObservationsResponse;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.SessionGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.Seen;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Reach;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server that requires users. Ann may read and write all keys that begin with `a`, in the
/// default keyspace only.
@Timeout(60)
class UsersTest {
  private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
  private static final String NAMELESS = "INVALID_ARGUMENT: etcdserver: user name is empty";

  private static TestServer server;
  private static Channel root;
  private static Channel ann;

  @BeforeAll
  static void start(@TempDir Path folder) {
    server = TestServer.alone(folder, ServerLimits.ofProcess(), "--bcrypt-cost=4");
    var auth = AuthGrpc.newBlockingStub(server.channel());
    for (String name : List.of("root", "ann")) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    auth.roleGrantPermission(
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName("ann")
            .setPerm(
                Permission.newBuilder()
                    .setPermType(Permission.Type.READWRITE)
                    .setKey(bytes("a"))
                    .setRangeEnd(bytes("b")))
            .build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    root = as("root", "default");
    ann = as("ann", "default");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String token(String user) {
    return AuthGrpc.newBlockingStub(server.channel())
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(user).build())
        .getToken();
  }

  private static Channel as(String user, String keyspace) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token(user));
    headers.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    return ClientInterceptors.intercept(
        server.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static void assertRefused(String error, ThrowingCallable... calls) {
    for (ThrowingCallable call : calls) {
      assertThatThrownBy(call).hasMessage(error);
    }
  }

  private static PutRequest put(String key, long lease) {
    return PutRequest.newBuilder().setKey(bytes(key)).setLease(lease).build();
  }

  private static RangeRequest range(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key)).build();
  }

  /// Sends an empty request. Returns the error, or an empty text. Some requests would wait for
  /// ever, since they want the same lock.
  @SuppressWarnings("unchecked") // the prototype determines the message type
  private static <Q, A> String call(Channel channel, MethodDescriptor<Q, A> method) {
    Q request = ((PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype();
    try {
      ClientCalls.blockingUnaryCall(
          channel, method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS), request);
      return "";
    } catch (StatusRuntimeException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static List<MethodDescriptor<?, ?>> unaryMethods() {
    List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    for (ApiMethod<?, ?> method : server.server().api().methods()) {
      if (method.descriptor().getType() == MethodType.UNARY
          && method.reach() != Reach.EVERYBODY
          && !method.descriptor().equals(AuthGrpc.getAuthStatusMethod())
          && !method.descriptor().equals(AuthGrpc.getAuthDisableMethod())) {
        methods.add(method.descriptor());
      }
    }
    assertThat(methods).hasSizeGreaterThan(50);
    return methods;
  }

  @Test
  void each_method_needs_a_user_and_root_may_call_it() {
    for (MethodDescriptor<?, ?> method : unaryMethods()) {
      assertThat(call(server.channel(), method)).as(method.getFullMethodName()).isEqualTo(NAMELESS);
      assertThat(call(root, method)).as(method.getFullMethodName()).isNotEqualTo(DENIED);
    }
  }

  @Test
  void keys_need_a_permission() {
    var kv = KVGrpc.newBlockingStub(ann);
    kv.put(put("a1", 0));
    assertThat(kv.range(range("a1")).getCount()).isOne();
    assertRefused(DENIED, () -> kv.put(put("b", 0)), () -> kv.range(range("b")));
  }

  @Test
  void a_permission_belongs_to_a_keyspace() {
    KeyspacesGrpc.newBlockingStub(root)
        .create(CreateKeyspaceRequest.newBuilder().setName("orders").build());
    var orders = KVGrpc.newBlockingStub(as("ann", "orders"));
    assertRefused(DENIED, () -> orders.range(range("a")));
    AuthGrpc.newBlockingStub(as("root", "orders"))
        .roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("ann")
                .setPerm(
                    Permission.newBuilder().setPermType(Permission.Type.READ).setKey(bytes("o")))
                .build());
    assertThat(orders.range(range("o")).getCount()).isZero();
    assertRefused(DENIED, () -> KVGrpc.newBlockingStub(ann).range(range("o")));
    AuthRoleGetRequest question = AuthRoleGetRequest.newBuilder().setRole("ann").build();
    assertThat(AuthGrpc.newBlockingStub(as("ann", "orders")).roleGet(question).getPermList())
        .extracting(Permission::getKey)
        .containsExactly(bytes("o"));
    assertThat(AuthGrpc.newBlockingStub(ann).roleGet(question).getPermList())
        .extracting(Permission::getKey)
        .containsExactly(bytes("a"));
  }

  @Test
  void a_lease_needs_permissions_for_its_keys() throws InterruptedException {
    var leases = LeaseGrpc.newBlockingStub(ann);
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(100).build()).getID();
    LeaseTimeToLiveRequest question =
        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    KVGrpc.newBlockingStub(ann).put(put("a2", lease));
    assertThat(leases.leaseTimeToLive(question).getKeysList()).containsExactly(bytes("a2"));
    assertThat(renewal(lease)).isEqualTo("100");
    KVGrpc.newBlockingStub(root).put(put("b", lease));
    assertRefused(
        DENIED,
        () -> leases.leaseTimeToLive(question),
        () -> leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()),
        () -> KVGrpc.newBlockingStub(ann).put(put("a3", lease)));
    assertThat(renewal(lease)).isEqualTo("0");
    assertThat(leases.leaseTimeToLive(question.toBuilder().setKeys(false).build()).getGrantedTTL())
        .isEqualTo(100);
  }

  /// Returns the time to live, or the error.
  private static String renewal(long lease) throws InterruptedException {
    Answers<LeaseKeepAliveResponse> answers = new Answers<>();
    var requests = LeaseGrpc.newStub(ann).leaseKeepAlive(answers);
    requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    requests.onCompleted();
    Object answer = answers.next();
    return answer instanceof LeaseKeepAliveResponse renewed
        ? Long.toString(renewed.getTTL())
        : answer.toString();
  }

  private static final class Answers<A> implements StreamObserver<A> {
    private final BlockingQueue<Object> all = new LinkedBlockingQueue<>();

    /// An answer, or the text of the error.
    Object next() throws InterruptedException {
      return Objects.requireNonNull(all.poll(20, TimeUnit.SECONDS));
    }

    @Override
    public void onNext(A answer) {
      all.add(answer);
    }

    @Override
    public void onError(Throwable cause) {
      all.add(cause.getMessage());
    }

    @Override
    public void onCompleted() {}
  }

  @Test
  void a_refused_watcher_does_not_end_the_others() throws InterruptedException {
    Answers<WatchResponse> answers = new Answers<>();
    var requests = WatchGrpc.newStub(ann).watch(answers);
    requests.onNext(watch("b"));
    WatchResponse refused = (WatchResponse) answers.next();
    assertThat(refused.getCreated() && refused.getCanceled()).isTrue();
    assertThat(refused.getWatchId()).isEqualTo(-1);
    assertThat(refused.getCancelReason())
        .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
    requests.onNext(watch("a-watched"));
    assertThat(((WatchResponse) answers.next()).getCanceled()).isFalse();
    KVGrpc.newBlockingStub(ann).put(put("a-watched", 0));
    assertThat(((WatchResponse) answers.next()).getEventsCount()).isOne();
    requests.onCompleted();
  }

  private static WatchRequest watch(String key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
        .build();
  }

  @Test
  void locks_and_elections_need_permissions_for_their_keys() throws InterruptedException {
    var locks = LockGrpc.newBlockingStub(ann);
    ByteString key = locks.lock(LockRequest.newBuilder().setName(bytes("a-lock")).build()).getKey();
    assertThat(key.toStringUtf8()).startsWith("a-lock/");
    assertRefused(
        DENIED, () -> locks.lock(LockRequest.newBuilder().setName(bytes("lock")).build()));
    Answers<LeaderResponse> answers = new Answers<>();
    ElectionGrpc.newStub(ann)
        .observe(LeaderRequest.newBuilder().setName(bytes("b")).build(), answers);
    assertThat(answers.next()).isEqualTo(DENIED);
  }

  @Test
  void sessions_and_transactions_need_permissions_for_their_keys() {
    var sessions = SessionGrpc.newBlockingStub(ann);
    long session = sessions.open(OpenRequest.getDefaultInstance()).getSession();
    ExecuteRequest.Builder execute =
        ExecuteRequest.newBuilder().setSession(session).setNumber(1).setLowest(1);
    assertRefused(
        DENIED,
        () ->
            sessions.execute(
                execute.setCommand(RequestOp.newBuilder().setRequestPut(put("b", 0))).build()));
    sessions.execute(
        execute.setCommand(RequestOp.newBuilder().setRequestPut(put("a4", 0))).build());
    var transactions = TransactionsGrpc.newBlockingStub(ann);
    Part.Builder part = Part.newBuilder().setKeyspace("default");
    transactions.commit(
        CommitRequest.newBuilder()
            .addParts(part.addWrites(RequestOp.newBuilder().setRequestPut(put("a5", 0))))
            .build());
    assertRefused(
        DENIED,
        () ->
            transactions.commit(
                CommitRequest.newBuilder()
                    .addParts(part.addSeen(Seen.newBuilder().setKey(bytes("b"))))
                    .build()));
  }

  /// Ids are indexes of the log. If others could use them, they would get the answers to Ann's
  /// writes.
  @Test
  void a_session_belongs_to_its_user() {
    SessionGrpc.SessionBlockingStub sessions = SessionGrpc.newBlockingStub(ann);
    long session = sessions.open(OpenRequest.getDefaultInstance()).getSession();
    assertThat(session >= 0 && session < 10_000).as("an index of the log").isFalse();
    ExecuteRequest execute =
        ExecuteRequest.newBuilder()
            .setSession(session)
            .setNumber(1)
            .setLowest(1)
            .setCommand(RequestOp.newBuilder().setRequestPut(put("a6", 0)))
            .build();
    assertThat(sessions.execute(execute)).isEqualTo(sessions.execute(execute));
    assertRefused(
        "NOT_FOUND: quorate: the session has ended",
        () -> SessionGrpc.newBlockingStub(root).execute(execute));
  }

  @Test
  void only_root_sees_the_events_of_the_node() throws InterruptedException {
    Answers<WatchObservationsResponse> answers = new Answers<>();
    ObservationsGrpc.newStub(ann).watch(WatchObservationsRequest.getDefaultInstance(), answers);
    assertThat(answers.next()).isEqualTo(DENIED);
    assertThat(
            ObservationsGrpc.newBlockingStub(root)
                .watch(WatchObservationsRequest.getDefaultInstance())
                .hasNext())
        .isTrue();
  }

  @Test
  void an_invalid_token_is_reported_as_such() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), "wrong");
    Channel wrong =
        ClientInterceptors.intercept(
            server.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    assertRefused(
        "UNAUTHENTICATED: etcdserver: invalid auth token",
        () -> KVGrpc.newBlockingStub(wrong).range(range("a")),
        () -> MaintenanceGrpc.newBlockingStub(wrong).status(StatusRequest.getDefaultInstance()));
  }

  @Test
  void permissions_and_names_are_checked() {
    var auth = AuthGrpc.newBlockingStub(root);
    AuthRoleGrantPermissionRequest.Builder grant =
        AuthRoleGrantPermissionRequest.newBuilder().setName("ann");
    assertRefused(
        "INVALID_ARGUMENT: etcdserver: permission not given",
        () -> auth.roleGrantPermission(grant.build()));
    assertRefused(
        "INVALID_ARGUMENT: etcdserver: invalid auth management",
        () -> auth.roleGrantPermission(grant.setPerm(Permission.getDefaultInstance()).build()),
        () ->
            auth.roleGrantPermission(
                grant
                    .setPerm(Permission.newBuilder().setKey(bytes("b")).setRangeEnd(bytes("a")))
                    .build()));
    AuthUserAddRequest.Builder user =
        AuthUserAddRequest.newBuilder()
            .setName("n".repeat(1001))
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true));
    assertRefused(
        "INVALID_ARGUMENT: quorate: a name of a user or role has at most 1000 characters",
        () -> auth.userAdd(user.build()));
  }

  /// The hash of `secret`, as `etcdutl` or a program that copies users knows it.
  @Test
  void a_user_can_be_added_with_the_hash_of_a_password() {
    String hash = "$2a$04$abcdefghijklmnopqrstuuL/1D3pK4pmKd9dLmHbU1BBZ5eCVTZfa";
    var auth = AuthGrpc.newBlockingStub(root);
    AuthUserAddRequest.Builder user =
        AuthUserAddRequest.newBuilder()
            .setName("copied")
            .setHashedPassword(Base64.getEncoder().encodeToString(hash.getBytes(US_ASCII)));
    auth.userAdd(user.build());
    assertRefused(
        "INVALID_ARGUMENT: quorate: hashedPassword is not a hash of bcrypt in base64",
        () -> auth.userAdd(user.setName("other").setHashedPassword("abc").build()));
  }

  @Test
  void anybody_may_ask_whether_a_login_is_needed() {
    var auth = AuthGrpc.newBlockingStub(server.channel());
    assertThat(auth.authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled()).isTrue();
  }

  @Test
  void a_cluster_without_users_answers_like_etcd(@TempDir Path folder) {
    try (TestServer other = TestServer.alone(folder, TestServer.TIGHT)) {
      var auth = AuthGrpc.newBlockingStub(other.channel());
      assertThat(auth.authStatus(AuthStatusRequest.getDefaultInstance()).getAuthRevision()).isOne();
      // Clients of etcd recognize this error by its code and text, and continue without a token.
      assertRefused(
          "FAILED_PRECONDITION: etcdserver: authentication is not enabled",
          () ->
              auth.authenticate(
                  AuthenticateRequest.newBuilder().setName("ann").setPassword("x").build()));
      assertRefused(
          "FAILED_PRECONDITION: etcdserver: root user does not exist",
          () -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
      auth.authDisable(AuthDisableRequest.getDefaultInstance());
    }
  }
}
