package io.quorate.simulator.server;

import io.quorate.client.Found;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Rule;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A client that performs one action after another.
abstract class KeyspaceClient {
  static final Rule ANSWERS_MATCH_REQUESTS = new Rule("AnswersMatchRequests");

  /// The keyspace that is created and dropped repeatedly.
  static final String CHANGING = "a";

  private static final List<String> NAMES = List.of("default", CHANGING);

  private static final int KEYS = 2;

  final ServerWorld world;
  private final long pauseMillisMax;
  private boolean waiting;
  private boolean stopped;

  KeyspaceClient(ServerWorld world, long pauseMillisMax) {
    this.world = world;
    this.pauseMillisMax = pauseMillisMax;
  }

  /// Schedules the next action.
  final void scheduleNext() {
    waiting = false;
    world.after(
        pauseMillisMax,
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
    ask(request, keyspace, Map.of(), reply);
  }

  /// As [#ask(Request, String, Consumer)], with metadata of the call.
  final <A> void ask(
      Request<A> request, String keyspace, Map<String, String> headers, Consumer<Reply<A>> reply) {
    if (!world.ask(request, keyspace, headers, reply)) {
      scheduleNext();
    }
  }

  /// Starts no further actions.
  final void stop() {
    stopped = true;
  }

  final boolean isStopped() {
    return stopped;
  }

  final boolean waiting() {
    return waiting;
  }

  final String anyKeyspace() {
    return NAMES.get(world.random().nextInt(NAMES.size()));
  }

  /// The value of the only key that was read; empty if there is none.
  static String value(Found found) {
    return found.first().map(keyValue -> keyValue.value().toUtf8()).orElse("");
  }

  final String anyKey() {
    return "k" + world.random().nextInt(KEYS);
  }
}
