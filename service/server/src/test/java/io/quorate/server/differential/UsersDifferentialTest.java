package io.quorate.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorate.api.auth.Permission;
import io.quorate.api.etcd.AuthDisableRequest;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleDeleteRequest;
import io.quorate.api.etcd.AuthRoleGetRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthRoleListRequest;
import io.quorate.api.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserChangePasswordRequest;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.etcd.AuthUserGetRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthUserListRequest;
import io.quorate.api.etcd.AuthUserRevokeRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same requests of several users to etcd and to Quorate. All answers and errors must be
/// equal. What etcd 3.6 has changed since 3.4 is not compared.
@SystemTest
class UsersDifferentialTest {
  /// Means that the request has no token.
  private static final String NOBODY = "";

  private static final List<String> USERS = List.of(NOBODY, "ann", "bob", "root");

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  @TempDir private Path etcdFolder;
  @TempDir private Path quorateFolder;

  private ServerUnderTest etcd;
  private ServerUnderTest quorate;

  /// By user.
  private final Map<String, Tokens> tokens = new LinkedHashMap<>();

  private record Tokens(String etcd, String quorate) {}

  @BeforeAll
  static void requireEtcd() {
    ServerUnderTest.requireEtcd();
  }

  @BeforeEach
  void start() throws IOException {
    etcd = ServerUnderTest.etcd(etcdFolder, "--bcrypt-cost=4");
    quorate = ServerUnderTest.quorate(quorateFolder, "--bcrypt-cost=4");
    RangeRequest anything = RangeRequest.newBuilder().setKey(text("a")).build();
    etcd.awaitReady(KVGrpc.getRangeMethod(), anything);
    quorate.awaitReady(KVGrpc.getRangeMethod(), anything);
  }

  @AfterEach
  void stop() {
    etcd.close();
    quorate.close();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private <Q extends Message, A> void compare(
      String user, MethodDescriptor<Q, A> method, Q question) {
    Answer expected;
    Answer actual;
    if (user.isEmpty()) {
      expected = etcd.answer(method, question);
      actual = quorate.answer(method, question);
    } else {
      Tokens known = Objects.requireNonNull(tokens.get(user));
      expected = etcd.answer(method, question, known.etcd);
      actual = quorate.answer(method, question, known.quorate);
    }
    assertThat(actual)
        .as("answer to %s of '%s':%n%s", method.getBareMethodName(), user, question)
        .isEqualTo(expected);
  }

  private void login(String user) {
    tokens.put(user, new Tokens(etcd.login(user, user), quorate.login(user, user)));
  }

  private void addUser(String name) {
    compare(
        NOBODY,
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
  }

  private void grantRole(String user, String role) {
    compare(
        NOBODY,
        AuthGrpc.getUserGrantRoleMethod(),
        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }

  private void addRole(String name) {
    compare(
        NOBODY, AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(name).build());
  }

  private void grant(String role, Permission.Type type, String key, ByteString end) {
    compare(
        NOBODY,
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(role)
            .setPerm(Permission.newBuilder().setPermType(type).setKey(text(key)).setRangeEnd(end))
            .build());
  }

  private void enable() {
    compare(NOBODY, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
  }

  /// Ann may read from a to c, write from b to d, and do both with x and all keys from y on. Bob
  /// has a role without permissions.
  private void createUsers() {
    enable();
    addUser("root");
    enable();
    addRole("root");
    grantRole("root", "root");
    for (String name : List.of("ann", "bob")) {
      addUser(name);
      addUser(name);
    }
    addRole("r");
    addRole("r");
    addRole("empty");
    grantRole("ann", "r");
    grantRole("ann", "r");
    grantRole("bob", "empty");
    grantRole("bob", "missing");
    grantRole("missing", "r");
    grant("r", Permission.Type.READ, "a", text("b"));
    grant("r", Permission.Type.READ, "b", text("c"));
    grant("r", Permission.Type.WRITE, "b", text("d"));
    grant("r", Permission.Type.READWRITE, "x", ByteString.EMPTY);
    grant("r", Permission.Type.READWRITE, "y", ZERO);
    grant("missing", Permission.Type.READ, "a", text("b"));
    enable();
    USERS.stream().filter(user -> !user.isEmpty()).forEach(this::login);
  }

  @Test
  void requests_for_keys_have_equal_answers() {
    createUsers();
    List<TxnRequest> txns = new ArrayList<>();
    for (String user : USERS) {
      for (String key : List.of("a", "aa", "b", "c", "d", "x", "xx", "y", "z")) {
        for (boolean withPrevious : new boolean[] {false, true}) {
          PutRequest put =
              PutRequest.newBuilder().setKey(text(key)).setPrevKv(withPrevious).build();
          compare(user, KVGrpc.getPutMethod(), put);
          txns.add(txn(RequestOp.newBuilder().setRequestPut(put.toBuilder().clearPrevKv())));
        }
        for (ByteString end :
            List.of(ByteString.EMPTY, text("b"), text("c"), text("cc"), text("e"), ZERO)) {
          if (isReversed(text(key), end)) {
            continue; // etcd's answer depends on the order in which permissions were granted
          }
          RangeRequest range = RangeRequest.newBuilder().setKey(text(key)).setRangeEnd(end).build();
          compare(user, KVGrpc.getRangeMethod(), range);
          txns.add(txn(RequestOp.newBuilder().setRequestRange(range)));
          DeleteRangeRequest delete =
              DeleteRangeRequest.newBuilder()
                  .setKey(text(key))
                  .setRangeEnd(end)
                  .setPrevKv(end.isEmpty())
                  .build();
          compare(user, KVGrpc.getDeleteRangeMethod(), delete);
          txns.add(txn(RequestOp.newBuilder().setRequestDeleteRange(delete)));
        }
        txns.add(
            TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(text(key))).build());
      }
    }
    for (String user : USERS) {
      txns.stream().distinct().forEach(txn -> compare(user, KVGrpc.getTxnMethod(), txn));
    }
  }

  private static boolean isReversed(ByteString key, ByteString end) {
    return !end.isEmpty()
        && !end.equals(ZERO)
        && ByteString.unsignedLexicographicalComparator().compare(key, end) > 0;
  }

  /// Only the branch that does not run needs the permission.
  private static TxnRequest txn(RequestOp.Builder operation) {
    return TxnRequest.newBuilder().addFailure(operation).build();
  }

  @Test
  void requests_for_leases_have_equal_answers() {
    createUsers();
    int lease = 100;
    for (String user : List.of("ann", "bob", "root")) {
      for (String key : List.of("a", "b", "x")) {
        lease++;
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(100).build();
        compare(user, LeaseGrpc.getLeaseGrantMethod(), grant);
        compare("root", LeaseGrpc.getLeaseGrantMethod(), grant);
        compare("root", KVGrpc.getPutMethod(), leased(key, lease));
        compare(user, KVGrpc.getPutMethod(), leased("y", lease));
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        compare(user, LeaseGrpc.getLeaseRevokeMethod(), revoke);
        compare("root", LeaseGrpc.getLeaseRevokeMethod(), revoke);
      }
    }
  }

  private static PutRequest leased(String key, long lease) {
    return PutRequest.newBuilder().setKey(text(key)).setLease(lease).build();
  }

  @Test
  void requests_for_users_and_roles_have_equal_answers() {
    createUsers();
    for (String user : USERS) {
      compare(user, AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
      compare(user, AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
      for (String name : List.of("root", "ann", "bob", "missing")) {
        compare(
            user,
            AuthGrpc.getUserGetMethod(),
            AuthUserGetRequest.newBuilder().setName(name).build());
      }
      for (String role : List.of("r", "empty", "missing")) {
        compare(
            user,
            AuthGrpc.getRoleGetMethod(),
            AuthRoleGetRequest.newBuilder().setRole(role).build());
      }
    }
    for (String user : USERS) {
      for (String name : List.of("", "root", "new", "new", "missing")) {
        compare(
            user,
            AuthGrpc.getUserAddMethod(),
            AuthUserAddRequest.newBuilder().setName(name).setPassword("p").build());
        compare(
            user,
            AuthGrpc.getRoleAddMethod(),
            AuthRoleAddRequest.newBuilder().setName(name).build());
        compare(
            user,
            AuthGrpc.getUserRevokeRoleMethod(),
            AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole("root").build());
        compare(
            user,
            AuthGrpc.getUserDeleteMethod(),
            AuthUserDeleteRequest.newBuilder().setName(name).build());
        compare(
            user,
            AuthGrpc.getRoleDeleteMethod(),
            AuthRoleDeleteRequest.newBuilder().setRole(name).build());
        compare(
            user,
            AuthGrpc.getUserChangePasswordMethod(),
            AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword("root").build());
      }
      compare(
          user,
          AuthGrpc.getRoleGrantPermissionMethod(),
          AuthRoleGrantPermissionRequest.newBuilder().setName("r").build());
      compare(
          user,
          AuthGrpc.getRoleRevokePermissionMethod(),
          AuthRoleRevokePermissionRequest.newBuilder().setRole("r").setKey(text("x")).build());
      if (user.equals("root")) {
        login("root");
      }
    }
    compare(
        "root", AuthGrpc.getRoleGetMethod(), AuthRoleGetRequest.newBuilder().setRole("r").build());
  }

  @Test
  void logins_have_equal_answers() {
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder().setName("ann").setPassword("ann").build();
    compare(NOBODY, AuthGrpc.getAuthenticateMethod(), login);
    createUsers();
    compare(NOBODY, AuthGrpc.getAuthenticateMethod(), login.toBuilder().setPassword("bob").build());
    compare(NOBODY, AuthGrpc.getAuthenticateMethod(), login.toBuilder().setName("missing").build());
    Tokens old = Objects.requireNonNull(tokens.get("ann"));
    compare(
        "root",
        AuthGrpc.getUserChangePasswordMethod(),
        AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("new").build());
    RangeRequest range = RangeRequest.newBuilder().setKey(text("a")).build();
    compare("ann", KVGrpc.getRangeMethod(), range);
    tokens.put("ann", new Tokens(etcd.login("ann", "new"), quorate.login("ann", "new")));
    compare("ann", KVGrpc.getRangeMethod(), range);
    compare("ann", AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    compare("root", AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    compare(NOBODY, KVGrpc.getRangeMethod(), range);
    tokens.put("ann", old);
    enable();
    compare("ann", KVGrpc.getRangeMethod(), range);
  }
}
