package io.quorate.simulator.server;

import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.server.inprocess.Request.Session;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Sends requests while everything is slow and nothing fails. Each succeeds in the time that
/// follows from the [Delays].
final class TimedClient extends KeyspaceClient {
  private static final Rule IN_TIME = new Rule("RequestsEndInTime");
  private static final String KEYSPACE = "default";
  private static final Duration LEASE = Duration.ofMinutes(1);

  /// A transaction consists of so many commands: for the keys, the decision, and the keys again.
  private static final int TRANSACTION_COMMANDS = 3;

  private final Delays delays;
  private final int others;
  private Optional<Session> session = Optional.empty();
  private long number;

  /// @param others how many other clients there are
  TimedClient(ServerWorld world, Delays delays, int others) {
    super(world, 150);
    this.delays = delays;
    this.others = others;
  }

  @Override
  void act() {
    String key = anyKey();
    String value = world.newValue();
    if (session.isEmpty()) {
      send(Request.openSession(), 1, reply -> session = reply.answer());
      return;
    }
    Request.Write write = new Request.Write(key, value);
    switch (random.nextInt(6)) {
      case 0 -> send(Request.get(key), 0);
      case 1 -> send(Request.put(key, value), 1);
      case 2 -> send(Request.replace(key, value), 1);
      case 3 -> send(Request.grantLease(1 + random.nextLong(Long.MAX_VALUE - 1), LEASE), 1);
      case 4 -> send(Request.execute(session.get(), ++number, write), 1);
      default -> send(Request.commit(KEYSPACE, write), TRANSACTION_COMMANDS);
    }
  }

  private <A> void send(Request<A> request, int commands) {
    send(request, commands, _ -> {});
  }

  private <A> void send(Request<A> request, int commands, Consumer<Reply<A>> then) {
    SimulatedServer server = world.anyServer().orElseThrow();
    Duration begun = world.world().time();
    List<Optional<Long>> terms = terms();
    Duration most = delays.ofRequest(server.life().id(), commands, others);
    world.ask(
        server,
        request,
        KEYSPACE,
        reply -> {
          Duration took = world.world().time().minus(begun);
          boolean isStable = terms.equals(terms());
          IN_TIME.require(
              !isStable || (reply.isOk() && took.compareTo(most) <= 0),
              "%s at node %s takes %s instead of at most %s, and ends with %s (%s)",
              request,
              server.life().id(),
              took,
              most,
              reply,
              delays);
          world.count(isStable ? "requests in time" : "requests while a leader changes");
          then.accept(reply);
          scheduleNext();
        });
  }

  /// Of the leaders of all groups.
  private List<Optional<Long>> terms() {
    return world.groups().stream().map(ReplicatedGroup::term).toList();
  }
}
