package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorate.api.auth.UserAddOptions;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.keyspace.BindUserRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server with `--client-cert-auth` and JSON web tokens. Both users may do everything.
@Timeout(60)
class CredentialsTest {
  private static final byte[] SECRET = "a secret".getBytes(UTF_8);
  private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(bytes("k")).build();

  private static X509Bundle authority;
  private static String address;
  private static EtcdServer server;
  private static ManagedChannel root;
  private static ManagedChannel nameless;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    authority =
        new CertificateBuilder()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    X509Bundle own = issue("CN=server", builder -> builder.addSanIpAddress("127.0.0.1"));
    List<Integer> ports = FreePorts.find(2);
    address = "127.0.0.1:" + ports.getFirst();
    String peers = "http://127.0.0.1:" + ports.getLast();
    List<String> flags =
        List.of(
            "--data-dir=" + folder.resolve("data"),
            "--listen-client-urls=https://" + address,
            "--advertise-client-urls=https://" + address,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--client-cert-auth",
            "--cert-file=" + write(folder, "cert", own.getCertificatePathPEM()),
            "--key-file=" + write(folder, "key", own.getPrivateKeyPEM()),
            "--trusted-ca-file=" + write(folder, "ca", authority.getCertificatePEM()),
            "--bcrypt-cost=4",
            "--auth-token=jwt,sign-method=HS256,priv-key="
                + Files.write(folder.resolve("secret"), SECRET));
    server = start(flags);
    server.ready().join();
    root = channel(issue("CN=root", builder -> builder));
    nameless = channel(issue("O=company", builder -> builder));
    var auth = AuthGrpc.newBlockingStub(root);
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
    for (String name : List.of("root", "ann")) {
      auth.userAdd(
          AuthUserAddRequest.newBuilder()
              .setName(name)
              .setPassword(name.equals("ann") ? "secret" : "")
              .setOptions(UserAddOptions.newBuilder().setNoPassword(name.equals("root")))
              .build());
      auth.userGrantRole(
          AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole("root").build());
    }
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  @AfterAll
  static void stop() {
    root.shutdownNow();
    nameless.shutdownNow();
    server.close();
  }

  private static EtcdServer start(List<String> flags) {
    return EtcdServer.start(ServerOptions.parse(flags));
  }

  private static Path write(Path folder, String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private static X509Bundle issue(String subject, UnaryOperator<CertificateBuilder> special)
      throws Exception {
    return special
        .apply(
            new CertificateBuilder()
                .subject(subject)
                .addExtendedKeyUsageServerAuth()
                .addExtendedKeyUsageClientAuth())
        .buildIssuedBy(authority);
  }

  private static ManagedChannel channel(X509Bundle client) throws Exception {
    return NettyChannelBuilder.forTarget(address)
        .sslContext(
            GrpcSslContexts.forClient()
                .trustManager(authority.getCertificate())
                .keyManager(client.getKeyPair().getPrivate(), client.getCertificatePath())
                .build())
        .build();
  }

  private static Channel withToken(String name, String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        nameless, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// @param claim a claim of which the server knows nothing
  private static String token(String claim) throws Exception {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String content =
        base64.encodeToString("{\"alg\":\"HS256\"}".getBytes(UTF_8))
            + "."
            + base64.encodeToString(
                "{\"username\":\"ann\",\"revision\":1000,\"groups\":\"%s\"}"
                    .formatted(claim)
                    .getBytes(UTF_8));
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(SECRET, "HmacSHA256"));
    return content + "." + base64.encodeToString(mac.doFinal(content.getBytes(UTF_8)));
  }

  private static HttpClient http(X509Bundle client) throws Exception {
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(client.toKeyStore(new char[0]), new char[0]);
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(authority.toKeyStore(new char[0]));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(context).build();
  }

  private static HttpResponse<String> post(X509Bundle client, String token) throws Exception {
    try (HttpClient http = http(client)) {
      return http.send(
          HttpRequest.newBuilder(URI.create("https://" + address + "/v3/kv/range"))
              .header("Authorization", token)
              .POST(BodyPublishers.ofString("{\"key\":\"aw==\"}"))
              .build(),
          BodyHandlers.ofString());
    }
  }

  @Test
  void a_server_whose_key_for_tokens_cannot_be_read_creates_no_data(@TempDir Path folder) {
    Path data = folder.resolve("data");
    assertThatThrownBy(() ->
            start(
                List.of(
                    "--data-dir=" + data, "--auth-token=jwt,sign-method=HS256,priv-key=missing")))
        .hasMessage("cannot use --auth-token: cannot read missing: no such file or directory");
    assertThat(data).doesNotExist();
  }

  @Test
  void the_common_name_of_a_certificate_is_the_name_of_the_user() {
    assertThat(KVGrpc.newBlockingStub(root).range(RANGE).getCount()).isZero();
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(nameless).range(RANGE))
        .hasMessage("INVALID_ARGUMENT: etcdserver: user name is empty");
  }

  @Test
  void a_token_counts_more_than_the_certificate() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), "wrong");
    Channel wrong =
        ClientInterceptors.intercept(root, MetadataUtils.newAttachHeadersInterceptor(headers));
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(wrong).range(RANGE))
        .hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");
  }

  @Test
  void a_token_of_a_login_is_accepted() {
    String token =
        AuthGrpc.newBlockingStub(nameless)
            .authenticate(
                AuthenticateRequest.newBuilder().setName("ann").setPassword("secret").build())
            .getToken();
    assertThat(KVGrpc.newBlockingStub(withToken("token", token)).range(RANGE).getCount()).isZero();
  }

  @Test
  void long_tokens_are_accepted() throws Exception {
    String token = token("g".repeat(60_000));
    assertThat(
            KVGrpc.newBlockingStub(withToken("authorization", "Bearer " + token))
                .range(RANGE)
                .getCount())
        .isZero();
    assertThat(post(issue("O=company", builder -> builder), token).statusCode()).isEqualTo(200);
  }

  @Test
  void certificates_do_not_name_users_in_json() throws Exception {
    HttpResponse<String> response = post(issue("CN=root", builder -> builder), token(""));
    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).startsWith("CommonName of client");
  }

  @Test
  void the_certificate_of_a_bound_user_leads_to_its_keyspace_alone() throws Exception {
    var keyspaces = KeyspacesGrpc.newBlockingStub(root);
    keyspaces.create(CreateKeyspaceRequest.newBuilder().setName("shop").build());
    AuthGrpc.newBlockingStub(root)
        .userAdd(
            AuthUserAddRequest.newBuilder()
                .setName("tea")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());
    keyspaces.bindUser(BindUserRequest.newBuilder().setUser("tea").setKeyspace("shop").build());
    X509Bundle certificate = issue("CN=tea", builder -> builder);
    ManagedChannel tea = channel(certificate);
    try (HttpClient http = http(certificate)) {
      KVGrpc.newBlockingStub(tea).put(PutRequest.newBuilder().setKey(bytes("k")).build());
      assertThat(KVGrpc.newBlockingStub(tea).range(RANGE).getCount()).isOne();
      assertThat(KVGrpc.newBlockingStub(root).range(RANGE).getCount()).isZero();
      for (var page :
          Map.of(
                  "/health",
                  200,
                  "/readyz",
                  200,
                  "/version",
                  200,
                  "/metrics",
                  403,
                  "/debug/vars",
                  403)
              .entrySet()) {
        HttpRequest get =
            HttpRequest.newBuilder(URI.create("https://" + address + page.getKey())).build();
        assertThat(http.send(get, BodyHandlers.ofString()).statusCode())
            .as(page.getKey())
            .isEqualTo(page.getValue());
      }
    } finally {
      tea.shutdownNow();
    }
  }
}
