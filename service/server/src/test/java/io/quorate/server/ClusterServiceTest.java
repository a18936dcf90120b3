package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.MemberAddRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the addresses of new members. All servers store them permanently and connect to them.
class ClusterServiceTest {
  private static final String INVALID =
      "INVALID_ARGUMENT: etcdserver: given member URLs are invalid";

  @TempDir private Path folder;

  private TestServer server;

  @BeforeEach
  void start() {
    server = TestServer.alone(folder, TestServer.TIGHT);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private List<String> addressesOf(List<String> addresses) {
    return ClusterGrpc.newBlockingStub(server.channel())
        .memberAdd(
            MemberAddRequest.newBuilder().addAllPeerURLs(addresses).setIsLearner(true).build())
        .getMember()
        .getPeerURLsList();
  }

  private void assertRefused(List<String> addresses, String reason) {
    assertThat(catchThrowable(() -> addressesOf(addresses))).hasMessage(reason);
  }

  private static List<String> addresses(int count) {
    return IntStream.range(0, count).mapToObj(i -> "http://127.0.0.1:" + (10 + i)).toList();
  }

  @Test
  void the_number_of_addresses_is_limited() {
    assertRefused(
        addresses(17), "INVALID_ARGUMENT: quorate: a member has at most 16 peer addresses");
    assertThat(addressesOf(addresses(16))).hasSize(16);
  }

  @Test
  void addresses_must_be_reachable() {
    assertRefused(List.of("http://127.0.0.1:0"), INVALID);
    assertRefused(List.of("http://:2380"), INVALID);
    assertRefused(List.of("http://[a%b]:2380"), INVALID);
    assertRefused(List.of("http://%s:2380".formatted("a".repeat(254))), INVALID);
    String longest = "http://%s:2380".formatted("a".repeat(253));
    assertThat(addressesOf(List.of(longest, "http://a:1"))).containsExactly("http://a:1", longest);
  }
}
