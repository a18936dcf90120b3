package io.quorate.archivelibraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.quorate.archive.store.Locations;
import io.quorate.archive.store.StoreFullException;
import io.quorate.archive.store.StoreRefusedException;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.Pem;
import io.quorate.net.tls.SelfSigned;
import io.quorate.net.tls.SignatureKeys;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Credentials, regions and TLS. One local server plays the store, STS and the agent of a pod.
@SlowTest
@Isolated("the SDK reads system properties")
class S3AccessTest {
  private static final InetSocketAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 0);

  private record Answer(int status, String body) {}

  @TempDir private Path folder;
  private final Properties before = (Properties) System.getProperties().clone();
  private final List<HttpServer> servers = new ArrayList<>();
  private final Map<String, String> variables =
      new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "key\n", "AWS_SECRET_ACCESS_KEY", "secret"));
  private URI endpoint;
  private volatile Answer ofStore = new Answer(200, "<ListBucketResult/>");
  private volatile Answer ofRole = new Answer(500, "");
  private volatile String authorization = "";

  @BeforeEach
  void start() throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.maxAttempts", "1");
    System.setProperty("aws.configFile", folder.resolve("config").toString());
    System.setProperty("aws.sharedCredentialsFile", folder.resolve("credentials").toString());
    serve(HttpServer.create(LOOPBACK, 0), "http");
  }

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
    System.setProperties(before);
  }

  private void serve(HttpServer server, String scheme) {
    server.createContext("/", exchange -> send(exchange, ofRole));
    server.createContext(
        "/bucket",
        exchange -> {
          authorization = exchange.getRequestHeaders().getFirst("Authorization");
          exchange.getResponseHeaders().set("x-amz-bucket-region", "eu-north-1");
          send(exchange, ofStore);
        });
    server.start();
    servers.add(server);
    endpoint = URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
    System.setProperty("aws.endpointUrlSts", endpoint.toString());
  }

  private static void send(HttpExchange exchange, Answer answer) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(answer.status, 0);
      exchange.getResponseBody().write(answer.body.getBytes(UTF_8));
    }
  }

  /// Returns the file of the certificate.
  private Path serveTls(String host) throws Exception {
    KeyPairFiles files = SelfSigned.in(folder.resolve(host), List.of(host), 1);
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        "own",
        SignatureKeys.privateKey(Files.readAllBytes(files.key()), "EC"),
        new char[0],
        Pem.certificates(Files.readAllBytes(files.certificate())).toArray(Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(LOOPBACK, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    serve(server, "https");
    return files.certificate();
  }

  private S3Store open(String bucket) throws IOException {
    return S3Store.open(bucket, "", Optional.of(endpoint), new AwsSettings(variables));
  }

  /// Returns the signature, which names the key and the region.
  private String request() throws IOException {
    try (S3Store store = open("bucket")) {
      store.list("a", 5);
    }
    return authorization;
  }

  private void assertRefused(String... words) {
    assertThatThrownBy(this::request)
        .isInstanceOf(StoreRefusedException.class)
        .hasMessageContainingAll(words);
  }

  private void assertTemporary(String words) {
    assertThatThrownBy(this::request)
        .isExactlyInstanceOf(IOException.class)
        .hasMessageContaining(words);
  }

  private void configure(String text) throws IOException {
    Files.writeString(folder.resolve("config"), text);
  }

  private static String error(String code) {
    return "<Error><Code>%s</Code><Message>no</Message></Error>".formatted(code);
  }

  @Test
  void the_region_comes_from_the_variables_and_then_from_the_profile() throws IOException {
    variables.put("AWS_REGION", "");
    assertThat(request()).contains("Credential=key/", "/us-east-1/");
    configure("[default]\r\nregion = third\r\n");
    assertThat(request()).contains("/third/");
    variables.put("AWS_DEFAULT_REGION", "second");
    assertThat(request()).contains("/second/");
    variables.put("AWS_REGION", "first");
    assertThat(request()).contains("/first/");
  }

  @ParameterizedTest
  @CsvSource({
    "301, PermanentRedirect, set AWS_REGION=eu-north-1",
    "400, AuthorizationHeaderMalformed, set AWS_REGION=eu-north-1",
    "403, AccessDenied, credentials are from AWS_ACCESS_KEY_ID",
    "403, InvalidObjectState, cold storage class"
  })
  void a_refusal_comes_with_advice(int status, String code, String advice) {
    ofStore = new Answer(status, error(code));
    assertRefused(code, advice);
  }

  @ParameterizedTest
  @CsvSource({
    "507, XMinioStorageFull",
    "507, Other",
    "400, XMinioAdminBucketQuotaExceeded",
    "403, QuotaExceeded"
  })
  void a_full_store_is_no_refusal(int status, String code) {
    ofStore = new Answer(status, error(code));
    assertThatThrownBy(this::request)
        .isInstanceOf(StoreFullException.class)
        .hasMessageContaining("the store is full");
  }

  @Test
  void unusable_kinds_of_buckets_are_named() {
    assertThatThrownBy(() -> open("fast--usw2-az1--x-s3")).hasMessageContaining("directory bucket");
    assertThatThrownBy(() -> Locations.normalize("s3://arn:aws:s3:us-west-2:1:accesspoint/a"))
        .hasMessageContaining("alias");
  }

  @Test
  void a_private_ca_comes_from_the_variable_and_then_from_the_profile() throws Exception {
    serveTls("127.0.0.1");
    assertRefused("no trusted authority", "AWS_CA_BUNDLE");
    variables.put("HOME", folder.toString());
    configure("[default]\nca_bundle = ~/127.0.0.1/cert.pem\n");
    assertThat(request()).isNotEmpty();
    variables.put("AWS_CA_BUNDLE", folder.resolve("absent").toString());
    assertRefused("absent: no such file");
    variables.put("AWS_CA_BUNDLE", folder.resolve("config").toString());
    assertRefused("config holds no certificate");
  }

  @Test
  void a_bundle_may_be_replaced_and_may_come_from_windows() throws Exception {
    Path bundle = serveTls("other.invalid");
    variables.put("AWS_CA_BUNDLE", bundle.toString());
    assertRefused("certificate is not accepted", "127.0.0.1");
    Path own = serveTls("127.0.0.1");
    try (S3Store store = open("bucket")) {
      assertThatThrownBy(() -> store.list("a", 1))
          .isInstanceOf(StoreRefusedException.class)
          .hasMessageContaining("AWS_CA_BUNDLE");
      String both =
          "\uFEFF%s\n# The new one\n%s\n"
              .formatted(Files.readString(bundle), Files.readString(own));
      Files.writeString(bundle, both.replace("\n", " \r\n"));
      assertThat(store.list("a", 1)).isEmpty();
    }
  }

  @Test
  void incomplete_credentials_are_named() throws IOException {
    variables.remove("AWS_SECRET_ACCESS_KEY");
    assertRefused("AWS_SECRET_ACCESS_KEY is not");
    variables.clear();
    assertRefused("no credentials were found");
    variables.put("AWS_PROFILE", "prod");
    assertRefused("prod, which does not exist");
    configure("[profile prod\n");
    assertRefused("cannot read the profiles", "line 1");
    configure("[profile prod]\nsso_session = a\n");
    assertRefused("export-credentials");
    configure("[profile prod]\naws_access_key_id = stored\n");
    assertRefused("profile prod", "aws_secret_access_key");
    configure("[profile prod]\naws_access_key_id = stored\naws_secret_access_key = s\n");
    assertThat(request()).contains("Credential=stored/");
  }

  @Test
  void a_web_identity_uses_the_private_ca_and_no_other_source_hides_its_failure() throws Exception {
    configure("[default]\naws_access_key_id = stored\naws_secret_access_key = s\n");
    variables.clear();
    variables.put("AWS_CA_BUNDLE", serveTls("127.0.0.1").toString());
    variables.put("AWS_WEB_IDENTITY_TOKEN_FILE", folder.resolve("token").toString());
    assertRefused("AWS_ROLE_ARN is not");
    variables.put("AWS_ROLE_ARN", "arn:role");
    assertRefused("token: no such file");
    Files.writeString(folder.resolve("token"), "token");
    assertTemporary("status 500");
    ofRole =
        new Answer(400, "<ErrorResponse>" + error("InvalidIdentityToken") + "</ErrorResponse>");
    assertRefused("arn:role", "InvalidIdentityToken");
    ofRole =
        new Answer(
            200,
            """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>assumed</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
            <SessionToken>t</SessionToken><Expiration>2200-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """);
    assertThat(request()).contains("Credential=assumed/");
  }

  @Test
  void the_agent_of_a_pod_gives_credentials_or_a_reason() throws IOException {
    variables.clear();
    System.setProperty("aws.containerCredentialsFullUri", endpoint + "/role");
    assertTemporary("status 500");
    ofRole = new Answer(403, "{\"message\": \"no association\"}");
    assertRefused("role of the pod", "no association");
    ofRole =
        new Answer(
            200,
            """
            {"AccessKeyId": "pod", "SecretAccessKey": "s", "Token": "t", "Expiration": "2200-01-01T00:00:00Z"}
            """);
    assertThat(request()).contains("Credential=pod/");
  }
}
