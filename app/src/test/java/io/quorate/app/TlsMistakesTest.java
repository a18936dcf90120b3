package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.SelfSigned;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Commands with wrong options at a server that demands a client certificate.
class TlsMistakesTest {
  private static final int PORT = LocalCluster.freePorts(1).getFirst();

  @TempDir private static Path folder;
  private static EtcdServer server;

  @BeforeAll
  static void start() throws IOException {
    KeyPairFiles own = SelfSigned.in(folder.resolve("own"), List.of("127.0.0.1"), 1);
    SelfSigned.in(folder.resolve("other"), List.of("127.0.0.1"), 1);
    server =
        LoneServer.start(
            folder.resolve("data"),
            PORT,
            "--listen-client-urls=https://127.0.0.1:" + PORT,
            "--advertise-client-urls=https://127.0.0.1:" + PORT,
            "--cert-file=" + own.certificate(),
            "--key-file=" + own.key(),
            "--trusted-ca-file=" + own.certificate(),
            "--client-cert-auth");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "get a --cacert DIR/own/cert.pem, --cert and --key",
    "put a b --cacert DIR/own/cert.pem, --cert and --key",
    "status --cacert DIR/own/cert.pem, --cert and --key",
    "endpoint health --cacert DIR/own/cert.pem, --cert and --key",
    "get a --cacert DIR/own/cert.pem --cert DIR/other/cert.pem --key DIR/other/key.pem, --cert and --key",
    "get a, --cacert",
    "get a --cacert DIR/other/cert.pem, --cacert",
    "get a --cert DIR/own/cert.pem --key DIR/other/key.pem, the key of another certificate"
  })
  void the_error_says_what_helps(String command, String advice) {
    CommandRun run =
        CommandRun.of(
            command.replace("DIR", folder.toString()) + " --endpoints https://127.0.0.1:" + PORT);

    assertThat(run.code()).isNotZero();
    assertThat(run.out() + run.err())
        .contains(advice)
        .doesNotContain("io.netty", "OPENSSL", "Pipeline");
  }
}
