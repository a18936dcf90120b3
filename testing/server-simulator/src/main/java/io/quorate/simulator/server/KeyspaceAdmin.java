package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.server.inprocess.Request;
import java.util.List;
import java.util.Optional;

/// Creates and drops a keyspace repeatedly, always with the same name.
final class KeyspaceAdmin extends KeyspaceClient {
  private static final List<Optional<EngineName>> ENGINES =
      List.of(Optional.empty(), Optional.of(EngineName.RAFT), Optional.of(EngineName.MULTI_PAXOS));

  KeyspaceAdmin(ServerWorld world) {
    super(world, 800);
  }

  @Override
  void act() {
    if (random.nextInt(5) < 3) {
      send("creations", Request.createKeyspace(CHANGING, anyEngine()));
    } else {
      send("drops", Request.dropKeyspace(CHANGING));
    }
  }

  private Optional<EngineName> anyEngine() {
    return ENGINES.get(random.nextInt(ENGINES.size()));
  }

  private <A> void send(String what, Request<A> request) {
    ask(
        request,
        "default",
        reply -> {
          world.count(what + ": " + reply.code());
          scheduleNext();
        });
  }
}
