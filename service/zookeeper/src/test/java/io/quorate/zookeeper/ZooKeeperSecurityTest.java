package io.quorate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorate.server.TestServer;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What ZooKeeper's own client can prove about itself.
@Timeout(60)
@ResourceLock("JAAS")
class ZooKeeperSecurityTest {
  private static final String PASSWORD = "password";
  private static final byte[] DATA = "data".getBytes(UTF_8);

  @TempDir private static Path folder;

  private static X509Bundle authority;
  private static TestServer server;
  private static int port;
  private static int tlsPort;

  private final List<ZooKeeper> clients = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    authority =
        new CertificateBuilder()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    X509Bundle own = issue("CN=server");
    List<Integer> ports = FreePorts.find(2);
    port = ports.getFirst();
    tlsPort = ports.getLast();
    server =
        TestServer.alone(
            folder.resolve("data"),
            TestServer.TIGHT,
            "--zookeeper-listen=127.0.0.1:" + port,
            "--zookeeper-tls-listen=127.0.0.1:" + tlsPort,
            "--zookeeper-super-digest="
                + DigestAuthenticationProvider.generateDigest("super:secret"),
            "--zookeeper-x509-superuser=CN=admin",
            "--zookeeper-sasl-users-file=" + write("users", "ann:secret\n"),
            "--cert-file=" + write("cert", own.getCertificatePathPEM()),
            "--key-file=" + write("key", own.getPrivateKeyPEM()),
            "--trusted-ca-file=" + write("ca", authority.getCertificatePEM()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void closeClients() throws InterruptedException {
    for (ZooKeeper client : clients) {
      client.close();
    }
  }

  private static Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private static X509Bundle issue(String subject) throws Exception {
    return new CertificateBuilder()
        .subject(subject)
        .addSanIpAddress("127.0.0.1")
        .addSanDnsName("localhost")
        .addExtendedKeyUsageServerAuth()
        .addExtendedKeyUsageClientAuth()
        .buildIssuedBy(authority);
  }

  private ZooKeeper connect(int to, ZKClientConfig config) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client =
        new ZooKeeper(
            "127.0.0.1:" + to,
            10_000,
            event -> {
              if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
              }
            },
            config);
    clients.add(client);
    assertThat(connected.await(30, TimeUnit.SECONDS)).isTrue();
    return client;
  }

  private ZooKeeper connect() throws Exception {
    return connect(port, new ZKClientConfig());
  }

  /// Logs in as ann. The configuration of Java's logins is global, so each password has a section.
  private ZooKeeper connectWithSasl(String password) throws Exception {
    Configuration.setConfiguration(
        new Configuration() {
          @Override
          public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String section) {
            return section.startsWith("password ")
                ? new AppConfigurationEntry[] {
                  new AppConfigurationEntry(
                      DigestLoginModule.class.getName(),
                      LoginModuleControlFlag.REQUIRED,
                      Map.of("username", "ann", "password", section.substring(9)))
                }
                : null;
          }
        });
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "password " + password);
    config.setProperty("zookeeper.fips-mode", "false"); // forbids MD5
    return connect(port, config);
  }

  private ZooKeeper connectWithTls(String subject) throws Exception {
    return connectWithTls(subject, tlsPort);
  }

  private ZooKeeper connectWithTls(String subject, int to) throws Exception {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty("zookeeper.client.secure", "true");
    config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
    config.setProperty("zookeeper.ssl.keyStore.location", store(issue(subject), "own"));
    config.setProperty("zookeeper.ssl.keyStore.password", PASSWORD);
    config.setProperty("zookeeper.ssl.trustStore.location", store(authority, "trusted"));
    config.setProperty("zookeeper.ssl.trustStore.password", PASSWORD);
    return connect(to, config);
  }

  private static String store(X509Bundle bundle, String name) throws Exception {
    Path file = Files.createTempFile(folder, name, ".p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      bundle.toKeyStore(PASSWORD.toCharArray()).store(out, PASSWORD.toCharArray());
    }
    return file.toString();
  }

  @Test
  void the_subject_of_a_certificate_is_an_identity() throws Exception {
    ZooKeeper ann = connectWithTls("CN=ann,O=company");
    ZooKeeper bob = connectWithTls("CN=bob,O=company");
    ann.create("/ann", DATA, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    assertThat(ann.getACL("/ann", null))
        .containsExactly(new ACL(Perms.ALL, new Id("x509", "CN=ann,O=company")));
    assertThat(ann.getData("/ann", false, null)).isEqualTo(DATA);
    assertThatThrownBy(() -> bob.getData("/ann", false, null)).isInstanceOf(NoAuthException.class);
  }

  @Test
  void the_name_of_a_login_with_sasl_is_an_identity() throws Exception {
    ZooKeeper ann = connectWithSasl("secret");
    ann.create("/sasl", DATA, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    assertThat(ann.getACL("/sasl", null))
        .containsExactly(new ACL(Perms.ALL, new Id("sasl", "ann")));
    ZooKeeper nobody = connect();
    assertThatThrownBy(() -> nobody.getData("/sasl", false, null))
        .isInstanceOf(NoAuthException.class);
    ZooKeeper wrong = connectWithSasl("wrong");
    assertThatThrownBy(() -> wrong.getData("/sasl", false, null))
        .isInstanceOf(KeeperException.class);
  }

  @Test
  void the_super_user_may_do_everything() throws Exception {
    ZooKeeper owner = connect();
    ZooKeeper other = connect();
    owner.addAuthInfo("digest", "ann:secret".getBytes(UTF_8));
    owner.create("/private", DATA, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    other.addAuthInfo("digest", "super:wrong".getBytes(UTF_8));
    assertThatThrownBy(() -> other.getData("/private", false, null))
        .isInstanceOf(NoAuthException.class);
    other.addAuthInfo("digest", "super:secret".getBytes(UTF_8));
    assertThat(other.getData("/private", false, null)).isEqualTo(DATA);
    other.setACL("/private", Ids.OPEN_ACL_UNSAFE, -1);
    other.delete("/private", -1);
  }

  @Test
  void a_connection_cannot_collect_identities_without_a_limit() throws Exception {
    ZooKeeper client = connect();
    for (int i = 0; i < 1000; i++) {
      client.addAuthInfo("digest", ("user" + i + ":secret").getBytes(UTF_8));
    }
    assertThatThrownBy(() -> client.exists("/", false))
        .isInstanceOf(KeeperException.AuthFailedException.class);
  }

  @Test
  void a_certificate_can_name_a_superuser() throws Exception {
    connectWithTls("CN=owner")
        .create("/of-owner", DATA, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);

    assertThat(connectWithTls("CN=admin").getData("/of-owner", false, null)).isEqualTo(DATA);
  }

  @ParameterizedTest
  @CsvSource({"JKS, need, false", "PKCS12, want, true", "PEM, need, false"})
  void the_tls_port_uses_the_key_stores_of_zoo_cfg(
      String type, String clientAuth, boolean admitsAnonymous) throws Exception {
    int secure = FreePorts.find(1).getFirst();
    String config =
        """
        secureClientPort=%d
        secureClientPortAddress=127.0.0.1
        ssl.clientAuth=%s
        ssl.keyStore.location=%s
        ssl.keyStore.password=password
        ssl.trustStore.location=%s
        ssl.trustStore.password=password
        """
            .formatted(
                secure, clientAuth, storeAs(type, issue("CN=server")), storeAs(type, authority));
    try (TestServer _ =
        TestServer.alone(
            folder.resolve(type),
            TestServer.TIGHT,
            "--zookeeper-config=" + write(type + ".cfg", config))) {
      ZooKeeper ann = connectWithTls("CN=ann", secure);
      assertThat(ann.whoAmI()).contains(new ClientInfo("x509", "CN=ann"));
      ann.close();
      assertThat(answersWithoutCertificate(secure)).isEqualTo(admitsAnonymous);
    }
  }

  private static Path storeAs(String type, X509Bundle bundle) throws Exception {
    Path file = Files.createTempFile(folder, "store", "");
    if (type.equals("PEM")) {
      return Files.writeString(file, bundle.getPrivateKeyPEM() + bundle.getCertificatePathPEM());
    }
    try (OutputStream out = Files.newOutputStream(file)) {
      bundle.toKeyStore(type, PASSWORD.toCharArray()).store(out, PASSWORD.toCharArray());
    }
    return file;
  }

  private static boolean answersWithoutCertificate(int secure) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, authority.toTrustManagerFactory().getTrustManagers(), null);
    try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", secure)) {
      socket.getOutputStream().write("srvr".getBytes(UTF_8));
      return socket.getInputStream().read() >= 0;
    } catch (IOException _) {
      return false;
    }
  }
}
