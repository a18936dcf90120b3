package io.quorate.simulator.server;

import io.quorate.client.Found;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Rule;
import java.util.Set;

/// Writes and reads values while files are damaged. No value is lost.
///
/// Sometimes it reads the complete history of a server, which is how damage in old values is found
/// while faults still occur.
final class FileClient extends KeyspaceClient {
  private static final Rule NOT_LOST = new Rule("ValuesAreNotLost");
  private static final String KEYSPACE = "default";

  /// Few enough that a file has several versions of the same key.
  private static final int KEYS = 15;

  /// One of this number of requests reads a whole history.
  private static final int HISTORIES = 10;

  /// A server may be unable to answer for some time.
  private static final Set<String> TEMPORARY =
      Set.of("UNAVAILABLE", "CANCELLED", "RESOURCE_EXHAUSTED", "UNKNOWN");

  private final DamagedValues values;

  FileClient(ServerWorld world, DamagedValues values) {
    super(world, 40);
    this.values = values;
  }

  @Override
  void act() {
    String key = "key" + random.nextInt(KEYS);
    if (random.nextInt(HISTORIES) == 0) {
      ask(Request.hash(), KEYSPACE, reply -> ended("histories", reply));
    } else if (random.nextInt(3) > 0) {
      ask(Request.put(key, values.next()), KEYSPACE, reply -> ended("puts", reply));
    } else {
      ask(Request.get(key, true), KEYSPACE, this::found);
    }
  }

  private void found(Reply<Found> reply) {
    reply
        .answer()
        .map(KeyspaceClient::value)
        .ifPresent(value ->
            NOT_LOST.require(
                value.isEmpty() || DamagedValues.isValue(value), "a key has the value %s", value));
    ended("reads", reply);
  }

  private void ended(String what, Reply<?> reply) {
    world.count("%s: %s".formatted(what, reply.code()));
    NOT_LOST.require(
        reply.isOk() || TEMPORARY.contains(reply.code()), "%s end with %s", what, reply);
    scheduleNext();
  }
}
