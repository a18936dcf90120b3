package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.workloads.testbed.Testbed;
import io.quorate.workloads.testbed.Wiretap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The facts and faults of a [ServerWorld] that its workloads need.
final class SimulatedTestbed implements Testbed {
  /// About the time of a commit without faults.
  private static final int COMMIT_MILLIS = 2;

  /// A prepared transaction stays in doubt for longer.
  private static final int IN_DOUBT_MILLIS = 500;

  /// In most runs, a snapshot is due after a write of this value.
  private static final Bytes FILLER = Bytes.utf8("-".repeat(3000));

  /// Several times as long as a snapshot takes.
  private static final int SNAPSHOT_MILLIS = 300;

  private final ServerWorld world;
  private final Delays delays;
  private final List<Consumer<Map<String, String>>> generationListeners = new ArrayList<>();
  private int generation;

  SimulatedTestbed(ServerWorld world, Delays delays) {
    this.world = world;
    this.delays = delays;
  }

  /// Another cluster has taken the place of the present one, with these keys and values.
  void beginGeneration(Map<String, String> values) {
    generation++;
    generationListeners.forEach(listener -> listener.accept(values));
  }

  @Override
  public Environment tapped(Wiretap wiretap) {
    return world.clientProcess().via(ClientRoute.FAULTY.withWiretap(wiretap));
  }

  /// If no server runs, the client's calls are refused.
  @Override
  public EtcdClient directClient() {
    NodeId server = world.anyServer().map(each -> each.life().id()).orElseGet(() -> new NodeId(1));
    return world.client(ClientRoute.DIRECT, server);
  }

  @Override
  public long firstRevision() {
    return world.world().age().revision();
  }

  @Override
  public int generation() {
    return generation;
  }

  @Override
  public void onNewGeneration(Consumer<Map<String, String>> listener) {
    generationListeners.add(listener);
  }

  @Override
  public Map<Long, Optional<Long>> termsByGroup() {
    return world.groups().stream()
        .collect(Collectors.toMap(ReplicatedGroup::number, ReplicatedGroup::term));
  }

  @Override
  public Duration time() {
    return world.world().time();
  }

  @Override
  public Duration latencyMax(Endpoint server, int commands, int otherClients) {
    return delays.ofRequest(new NodeId(server.port()), commands, otherClients);
  }

  /// Crashes every second coordinator, and then a server with the locks in its snapshot.
  @Override
  public void commitBegins(Endpoint coordinator) {
    if (world.random().nextBoolean()) {
      NodeId id = new NodeId(coordinator.port());
      world.after(COMMIT_MILLIS, () -> world.server(id).ifPresent(world::crash));
      world.after(IN_DOUBT_MILLIS, () -> world.anyServer().ifPresent(this::crashAfterSnapshot));
    }
  }

  private void crashAfterSnapshot(SimulatedServer server) {
    if (!haveFaultsEnded()) {
      var _ =
          world
              .begin(server, client -> client.put(Bytes.utf8("filler"), FILLER))
              .thenRun(() -> world.after(SNAPSHOT_MILLIS, () -> world.crash(server)));
    }
  }

  @Override
  public boolean haveFaultsEnded() {
    return world.world().isHealed();
  }

  @Override
  public void count(String outcome) {
    world.count(outcome);
  }

  @Override
  public void require(String rule, boolean holds, String format, Object... values) {
    new Rule(rule).require(holds, format, values);
  }
}
