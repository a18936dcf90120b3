package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.world.Settings;
import io.quorate.store.StoreOptions;
import java.time.Duration;
import java.util.function.Function;

/// Simulated servers whose keyspaces have state files after a few writes.
final class ServersWithFiles extends SimulatedCluster {
  private static final int VALUES = 150;

  ServersWithFiles(EngineName engine, int members) {
    super(1, members, members, Settings.ORDINARY.withEngine(engine), false);
    found();
  }

  @Override
  StoreOptions files() {
    return SimulatedServer.SMALL_FILES;
  }

  /// Sends requests to the first server.
  <A> A ask(Function<EtcdClient, A> requests) {
    return await(begin(server(1), requests));
  }

  void fill(String keyspace) {
    for (int i = 0; i < VALUES; i++) {
      Bytes key = key(i);
      Bytes value = Bytes.utf8(value(i));
      ask(client -> client.inKeyspace(keyspace).put(key, value).orElseThrow());
    }
    world.advance(Duration.ofSeconds(1));
  }

  /// Damages the value of one key. The server does not notice that before it reads the value.
  void damageValueAt(int machine) {
    var _ = world.machine(machine).disk().damageText(value(0));
  }

  /// Reads the value of [#damageValueAt].
  void readValue(String keyspace) {
    ask(client -> client.inKeyspace(keyspace).get(key(0), ReadLevel.SERIALIZABLE));
  }

  /// Lets a server find the damage, whether or not it can repair it.
  void readValueAt(long server, String keyspace) {
    var _ =
        begin(
            server(server),
            client -> client.inKeyspace(keyspace).get(key(0), ReadLevel.SERIALIZABLE));
    world.advance(Duration.ofSeconds(1));
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key" + number);
  }

  private static String value(int number) {
    return "#%d#%s".formatted(number, "-".repeat(300));
  }
}
