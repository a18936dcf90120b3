package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Endpoints with host names, which may be unknown at first and whose addresses may change.
@Isolated // it replaces the resolver of all names
class HostNamesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Bytes KEY = Bytes.utf8("key");
  private static final List<Endpoint> ENDPOINTS =
      List.of(new Endpoint("down", 1), new Endpoint("up", 1));

  private final FakeNames names = new FakeNames();
  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void close() {
    servers.forEach(Server::shutdownNow);
    names.close();
  }

  @Test
  void a_session_is_opened_though_one_host_is_unknown() throws IOException {
    try (var node = new FakeSessionNode(new FakeSessionNode.Cluster())) {
      serve("up", node);
      try (Session session = Session.open(ENDPOINTS, TIMEOUT)) {
        assertThat(session.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      }
    }
  }

  @Test
  void a_transaction_reads_though_one_host_is_unknown() throws IOException {
    try (var node = new FakeNode();
        var transactions = Transactions.of(ENDPOINTS, TIMEOUT)) {
      serve("up", node);
      // The fake node has no transactions, so that the commit fails.
      assertThat(transactions.run(attempt -> attempt.get("default", KEY)))
          .isInstanceOf(Outcome.Failed.class);
      assertThat(node.ranges).hasSize(1);
    }
  }

  @Test
  void a_transaction_refused_by_a_learner_goes_to_another_member() throws IOException {
    try (var learner = new FakeNode();
        var voter = new FakeNode();
        var transactions = Transactions.of(ENDPOINTS, TIMEOUT)) {
      learner.becomeLearner();
      serve("down", learner);
      serve("up", voter);
      assertThat(transactions.run(attempt -> attempt.get("default", KEY)))
          .isInstanceOf(Outcome.Failed.class);
      assertThat(learner.ranges).hasSize(1);
      assertThat(voter.ranges).hasSize(1);
    }
  }

  @Test
  void a_new_connection_uses_the_hosts_current_address() throws Exception {
    try (var node = new FakeNode();
        var client = EtcdClient.of(new Endpoint("up", 1), TIMEOUT)) {
      Server before = serve("up", node);
      assertThat(client.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
      serve("up", node);
      before.shutdownNow().awaitTermination();
      // gRPC resolves the name again in the background, when it has noticed the end.
      long end = System.nanoTime() + TIMEOUT.toNanos();
      Outcome<Written> outcome = client.put(KEY, KEY);
      while (!(outcome instanceof Outcome.Done) && System.nanoTime() - end < 0) {
        outcome = client.put(KEY, KEY);
      }
      assertThat(outcome).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void an_unknown_host_is_treated_as_unreachable() {
    try (var client = EtcdClient.of(new Endpoint("down", 1), TIMEOUT)) {
      assertThat(client.put(KEY, KEY)).isInstanceOf(Outcome.Failed.class);
      assertThatThrownBy(client::status)
          .isInstanceOf(EtcdException.class)
          .hasMessageStartingWith("down:1: UNAVAILABLE");
    }
  }

  /// Serves on a free port of this machine, which the host has from now on.
  private Server serve(String host, BindableService service) throws IOException {
    InetAddress here = InetAddress.getLoopbackAddress();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(here, 0))
            .addService(service)
            .build()
            .start();
    servers.add(server);
    names.put(host, new InetSocketAddress(here, server.getPort()));
    return server;
  }
}
