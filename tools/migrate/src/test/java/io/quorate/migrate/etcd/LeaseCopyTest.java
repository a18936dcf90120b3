package io.quorate.migrate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SlowTest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@SlowTest
class LeaseCopyTest implements MigrationListener {
  @Test
  void a_lease_that_the_target_had_before_lives_on_while_the_source_is_silent() throws Exception {
    try (QuorateServer target = QuorateServer.start();
        ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        EtcdClient source =
            EtcdClient.of(
                new Endpoint("127.0.0.1", silent.getLocalPort()), Duration.ofSeconds(15));
        LeaseCopy leases =
            new LeaseCopy(
                new Cluster("source", source, this),
                new Cluster("target", target.client(), this))) {
      var _ =
          target
              .client()
              .call(
                  LeaseGrpc.getLeaseGrantMethod(),
                  LeaseGrantRequest.newBuilder().setID(7).setTTL(5).build());
      leases.start();
      Thread.sleep(Duration.ofSeconds(6));
      assertThat(target.client().leases()).containsExactly(7L);
    }
  }

  @Override
  public void progress(MigrationProgress progress) {}

  @Override
  public void note(String message) {}
}
