package io.quorate.server.start.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.flags.Discovery;
import io.quorate.server.flags.EtcdFlag;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.FlagParser;
import io.quorate.server.flags.Invocation;
import io.quorate.server.flags.ServerFlags;
import io.quorate.server.flags.ServerOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// All hosts are IP addresses or `localhost`, so that no other name server is asked.
class DnsDiscoveryTest {
  private static final String SECURE = "_etcd-server-ssl._tcp.example.com";
  private static final String PLAIN = "_etcd-server._tcp.example.com";

  /// The flags that a server with this address has after asking for the records.
  private static ServerFlags flags(
      Map<String, List<String>> records, String advertised, String... more) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(more));
    arguments.add("--name=me");
    arguments.add("--initial-advertise-peer-urls=" + advertised);
    arguments.add("--discovery-srv=example.com");
    ServerFlags flags = ((Invocation.Serve) FlagParser.parse(arguments, Map.of())).flags();
    try (FakeNameServer server = new FakeNameServer(records)) {
      ServerOptions options = ServerOptions.from(flags);
      return flags
          .with(Map.of(EtcdFlag.DISCOVERY_SRV, ""))
          .with(
              new DnsDiscovery(new SrvRecords(server.url()))
                  .find((Discovery.Dns) options.discovery().orElseThrow(), options));
    }
  }

  @Test
  void each_record_is_a_member_and_this_server_is_recognized_by_its_address() throws IOException {
    Map<String, List<String>> records =
        Map.of(PLAIN, List.of("127.0.0.1:1", "127.0.0.2:1", "127.0.0.3:1"));
    ServerFlags second = flags(records, "http://127.0.0.2:1");
    assertThat(second.text(EtcdFlag.INITIAL_CLUSTER))
        .isEqualTo(
            "127.0.0.1:1=http://127.0.0.1:1,me=http://127.0.0.2:1,127.0.0.3:1=http://127.0.0.3:1");
    ServerOptions.from(second).requireFounder();
    assertThat(ServerOptions.from(second).ids().clusterId())
        .as("all members compute the same ids")
        .isEqualTo(ServerOptions.from(flags(records, "http://127.0.0.3:1")).ids().clusterId());
  }

  @Test
  void the_address_in_the_record_is_advertised_if_it_is_another_name_of_the_same_host()
      throws IOException {
    ServerFlags flags = flags(Map.of(PLAIN, List.of("LocalHost:1")), "http://127.0.0.1:1");
    assertThat(flags.text(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS)).isEqualTo("http://localhost:1");
    ServerOptions.from(flags).requireFounder();
  }

  @Test
  void records_for_peers_with_and_without_tls_are_combined() throws IOException {
    assertThat(
            flags(
                    Map.of(SECURE, List.of("127.0.0.1:1"), PLAIN, List.of("127.0.0.2:1")),
                    "http://127.0.0.2:1")
                .text(EtcdFlag.INITIAL_CLUSTER))
        .isEqualTo("127.0.0.1:1=https://127.0.0.1:1,me=http://127.0.0.2:1");
  }

  @Test
  void the_service_can_have_a_suffix() throws IOException {
    assertThat(
            flags(
                    Map.of("_etcd-server-orders._tcp.example.com", List.of("127.0.0.1:1")),
                    "http://127.0.0.1:1",
                    "--discovery-srv-name=orders")
                .text(EtcdFlag.INITIAL_CLUSTER))
        .isEqualTo("me=http://127.0.0.1:1");
  }

  @Test
  void missing_and_wrong_records_are_named() {
    assertThatThrownBy(() -> flags(Map.of(), "http://127.0.0.1:1"))
        .isInstanceOf(FlagException.class)
        .hasMessage(
            "DNS has no SRV records %s or %s: create one for each first member, such as '%s. SRV 0 0 2380 server1.example.com.'"
                .formatted(SECURE, PLAIN, PLAIN));
    assertThatThrownBy(() -> flags(Map.of(SECURE, List.of("127.0.0.1:1")), "http://127.0.0.1:1"))
        .isInstanceOf(FlagException.class)
        .hasMessage(
            "the SRV records %s and %s contain [https://127.0.0.1:1], but not --initial-advertise-peer-urls, [http://127.0.0.1:1]: correct one of them"
                .formatted(SECURE, PLAIN));
    assertThatThrownBy(
            () -> flags(Map.of(PLAIN, List.of("127.0.0.1:1", "localhost:1")), "http://127.0.0.1:1"))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining("contain this server 2 times")
        .hasMessageContaining("keep one record for each server");
  }

  @Test
  void a_failing_name_server_is_not_mistaken_for_missing_records() {
    assertThatThrownBy(() -> flags(Map.of(SECURE, List.of()), "http://127.0.0.1:1"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("DNS does not answer the query for the SRV records of " + SECURE);
  }
}
