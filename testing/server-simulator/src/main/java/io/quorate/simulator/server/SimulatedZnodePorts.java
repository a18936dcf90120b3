package io.quorate.simulator.server;

import io.quorate.client.Endpoint;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.fault.NetworkFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.world.Rule;
import io.quorate.workloads.znodes.ZnodePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.stream.IntStream;

/// The ports of simulated servers for ZooKeeper's clients.
record SimulatedZnodePorts(ServerWorld world) implements ZnodePorts {
  private static final int DELAY_MICROS_MAX = 150_000;

  @Override
  public Socket connect(Endpoint server, Duration timeout) throws IOException {
    return new SimulatedSocket(
        world, world.server(new NodeId(server.port())).orElseThrow(ConnectException::new), timeout);
  }

  @Override
  public void slowDown(Endpoint server) {
    int micros = world.random().nextInt(DELAY_MICROS_MAX);
    IntStream.rangeClosed(1, world.world().machines().size())
        .filter(peer -> peer != server.port())
        .mapToObj(peer -> new NetworkFault.SlowLink(server.port(), peer, micros))
        .forEach(fault -> new ScheduledFault(0, micros, fault).schedule(world.world()));
  }

  @Override
  public boolean isRecovering() {
    return world.world().isHealed();
  }

  @Override
  public boolean hasDiskBeenFull() {
    return world.hasDiskBeenFull();
  }

  @Override
  public void count(String outcome) {
    world.count(outcome);
  }

  /// Ends the run with its next event, whatever the client's thread catches.
  @Override
  public void reportViolation(String rule, String explanation) {
    world
        .world()
        .after(
            0,
            () -> {
              throw new Rule(rule).broken(explanation);
            });
  }
}
