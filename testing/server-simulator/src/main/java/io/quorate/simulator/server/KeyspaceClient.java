package io.quorate.simulator.server;

import io.quorate.client.Found;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Rule;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A client that performs one action after another.
abstract class KeyspaceClient {
  static final Rule ANSWERS_MATCH_REQUESTS = new Rule("AnswersMatchRequests");

  /// The keyspace that is created and dropped repeatedly.
  static final String CHANGING = "a";

  private static final List<String> NAMES = List.of("default", CHANGING);

  private static final int KEYS = 2;

  final ServerWorld world;
  final RandomGenerator random;
  private final long pauseMillisMax;
  private boolean waiting;
  private boolean stopped;

  KeyspaceClient(ServerWorld world, long pauseMillisMax) {
    this.world = world;
    this.random = world.world().newRandom(getClass().getSimpleName());
    this.pauseMillisMax = pauseMillisMax;
  }

  /// Schedules the next action.
  final void scheduleNext() {
    waiting = false;
    world
        .world()
        .after(
            random.nextLong(1, pauseMillisMax * 1_000_000),
            () -> {
              if (!stopped) {
                waiting = true;
                act();
              }
            });
  }

  /// Performs an action and calls [#scheduleNext] at its end.
  abstract void act();

  /// Asks any server. If none is running, the client continues with its next action.
  final <A> void ask(Request<A> request, String keyspace, Consumer<Reply<A>> reply) {
    if (!world.ask(request, keyspace, reply)) {
      scheduleNext();
    }
  }

  /// Starts no further actions.
  void stop() {
    stopped = true;
  }

  final boolean isStopped() {
    return stopped;
  }

  boolean waiting() {
    return waiting;
  }

  final String anyKeyspace() {
    return NAMES.get(random.nextInt(NAMES.size()));
  }

  /// The value of the only key that was read; empty if there is none.
  static String value(Found found) {
    return found.first().map(keyValue -> keyValue.value().toUtf8()).orElse("");
  }

  final String anyKey() {
    return "k" + random.nextInt(KEYS);
  }
}
