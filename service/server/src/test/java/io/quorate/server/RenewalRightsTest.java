package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.auth.Permission;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.api.etcd.PutRequest;
import io.quorate.server.base.process.ServerLimits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A client keeps its leases, and so its locks, although its token expires and users change. Tokens
/// are JSON web tokens, which are old after each change of the users.
@Timeout(60)
class RenewalRightsTest {
  private static final String SECRET = "0123456789abcdef0123456789abcdef";

  private static TestServer server;

  /// A client that has renewed a lease before users were enabled.
  private static Renewals early;

  private static long earlyLease;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    Path secret = Files.writeString(folder.resolve("secret"), SECRET);
    server =
        TestServer.alone(
            folder.resolve("data"),
            ServerLimits.ofProcess(),
            "--bcrypt-cost=4",
            "--auth-token=jwt,sign-method=HS256,ttl=5m,priv-key=" + secret);
    earlyLease = lease(server.channel(), "a/early");
    early = new Renewals(server.channel());
    assertThat(early.renew(earlyLease)).isEqualTo("100");
    var auth = AuthGrpc.newBlockingStub(server.channel());
    for (String name : new String[] {"root", "ann"}) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    grant(server.channel(), "a/");
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void grant(Channel channel, String prefix) {
    AuthGrpc.newBlockingStub(channel)
        .roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("ann")
                .setPerm(
                    Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(bytes(prefix))
                        .setRangeEnd(bytes(prefix + "~")))
                .build());
  }

  /// Uses a token that expires in so many seconds.
  private static Channel as(String user, int seconds) throws GeneralSecurityException {
    String content =
        base64("{\"alg\":\"HS256\",\"typ\":\"JWT\"}".getBytes(UTF_8))
            + "."
            + base64(
                "{\"exp\":%d,\"revision\":%d,\"username\":\"%s\"}"
                    .formatted(Instant.now().getEpochSecond() + seconds, 1_000_000, user)
                    .getBytes(UTF_8));
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
    return withToken(content + "." + base64(mac.doFinal(content.getBytes(UTF_8))));
  }

  private static Channel withToken(String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        server.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /// Attaches a key to a new lease.
  private static long lease(Channel channel, String key) {
    long lease =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(100).build())
            .getID();
    var _ =
        KVGrpc.newBlockingStub(channel)
            .put(PutRequest.newBuilder().setKey(bytes(key)).setLease(lease).build());
    return lease;
  }

  private static final class Renewals implements StreamObserver<LeaseKeepAliveResponse> {
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final StreamObserver<LeaseKeepAliveRequest> requests;

    Renewals(Channel channel) {
      this.requests = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
    }

    /// Returns the time to live, or the error.
    String renew(long lease) throws InterruptedException {
      requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      return Objects.requireNonNull(answers.poll(20, TimeUnit.SECONDS));
    }

    @Override
    public void onNext(LeaseKeepAliveResponse answer) {
      answers.add(Long.toString(answer.getTTL()));
    }

    @Override
    public void onError(Throwable cause) {
      answers.add(String.valueOf(cause.getMessage()));
    }

    @Override
    public void onCompleted() {}
  }

  @Test
  void a_client_from_before_the_users_keeps_its_lease() throws Exception {
    assertThat(early.renew(earlyLease)).isEqualTo("100");
    assertThat(new Renewals(server.channel()).renew(earlyLease))
        .isEqualTo("INVALID_ARGUMENT: etcdserver: user name is empty");
  }

  @Test
  void an_expired_token_renews_but_does_not_write() throws Exception {
    long lease = lease(as("ann", 60), "a/1");
    Channel expired = as("ann", -60);
    assertThat(new Renewals(expired).renew(lease)).isEqualTo("100");
    assertThat(new Renewals(as("bob", -60)).renew(lease)).isEqualTo("0");
  }

  /// The other leases of the same client are renewed as before.
  @Test
  void a_lost_right_ends_the_renewals_of_one_lease() throws Exception {
    Channel root = as("root", 60);
    grant(root, "b/");
    Channel ann =
        withToken(
            AuthGrpc.newBlockingStub(server.channel())
                .authenticate(
                    AuthenticateRequest.newBuilder().setName("ann").setPassword("ann").build())
                .getToken());
    long lease = lease(ann, "b/1");
    long other = lease(ann, "a/2");
    Renewals renewals = new Renewals(ann);
    assertThat(renewals.renew(lease)).isEqualTo("100");
    var auth = AuthGrpc.newBlockingStub(root);
    auth.userAdd(AuthUserAddRequest.newBuilder().setName("new").setPassword("new").build());
    assertThat(renewals.renew(lease)).isEqualTo("100");
    auth.roleRevokePermission(
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole("ann")
            .setKey(bytes("b/"))
            .setRangeEnd(bytes("b/~"))
            .build());
    assertThat(renewals.renew(lease)).isEqualTo("0");
    assertThat(renewals.renew(other)).isEqualTo("100");
  }
}
