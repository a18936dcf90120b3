package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DefaultRouteTest {
  private static final String COLUMNS =
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT";

  @Test
  void the_default_route_with_the_lowest_metric_counts() {
    String routes =
        """
        eth0\t0000FEA9\t00000000\t0001\t0\t0\t1\t0000FFFF\t0\t0\t0
        wlan0\t00000000\t0101A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0
        eth1\t00000000\t010011AC\t0003\t0\t0\t100\t00000000\t0\t0\t0
        """;
    assertThat(DefaultRoute.networkInterface((COLUMNS + "\n" + routes).lines().toList()))
        .contains("eth1");
  }

  @Test
  void a_machine_without_a_network_has_none() {
    assertThat(DefaultRoute.networkInterface(COLUMNS.lines().toList())).isEmpty();
  }
}
