package com.example.counters;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CountersTest {
  @TempDir private Path directory;

  @Test
  void counters_survive_a_restart() throws IOException {
    LiveNode.Settings settings = LiveNode.Settings.of(directory, 1, "127.0.0.1:" + freePort());
    try (LiveNode node = LiveNode.found(settings)) {
      Group<Counters, Long> counters = node.host(1, new Counters());
      node.start();
      assertEquals(1, counters.submit(Bytes.utf8("visits")).join().orElseThrow());
      assertEquals(2, counters.submit(Bytes.utf8("visits")).join().orElseThrow());
    }
    try (LiveNode node = LiveNode.reopen(settings)) {
      Group<Counters, Long> counters = node.host(1, new Counters());
      node.start();
      var visits = counters.query(Consistency.LINEARIZABLE, state -> state.count("visits"));
      assertEquals(2, visits.join().orElseThrow());
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }
}
