package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands use the same keyspace at an address as etcdctl does.
class KeyspaceAddressCommandsTest {
  @TempDir private Path folder;

  @Test
  void without_the_option_the_address_selects_the_keyspace() throws Exception {
    List<Integer> ports = LocalCluster.freePorts(2);
    String orders = "127.0.0.1:" + ports.getLast();
    try (EtcdServer _ =
            LoneServer.start(
                folder.resolve("data"),
                ports.getFirst(),
                "--listen-keyspace-urls=orders=http://" + orders);
        CommandShell shell = new CommandShell(folder, "127.0.0.1:" + ports.getFirst())) {
      String output =
          shell.run(
              """
              quorate keyspace create orders >/dev/null
              quorate put k started --endpoints %s >/dev/null
              quorate get k --keyspace orders
              """
                  .formatted(orders));
      assertThat(output).contains("started").doesNotContain("FAILED");
    }
  }
}
