package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.Found;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.StateMachine;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Checks that the servers recover when all faults have ended.
final class RecoveryChecks {
  private static final Rule MEMBERS = new Rule("ServersAreMembers");

  /// Several times the timeout of a session.
  private static final Duration SESSIONS_END = Duration.ofSeconds(15);

  private static final Rule SAME = new Rule("ServersHaveTheSameValues");

  /// A server that has asked the others in vain asks them again after a minute at most.
  private static final Duration REPAIR = Duration.ofMinutes(3);

  private static final long RETRY_MILLIS_MAX = 100;

  private final ServerWorld world;
  private final Duration soon;
  private final Duration transactionsEnd;

  RecoveryChecks(ServerWorld world, Duration soon, Duration transactionsEnd) {
    this.world = world;
    this.soon = soon;
    this.transactionsEnd = transactionsEnd;
  }

  void check() {
    until(
        "NoTransactionIsLeft",
        transactionsEnd,
        Request.allTransactionsEnded(),
        "default",
        ended -> ended);
    catchUp();
    serve();
    catchUp();
    List<Long> members = new ArrayList<>();
    until(
        "AllServersServe",
        soon,
        Request.listMembers(),
        "default",
        answer -> {
          members.clear();
          return members.addAll(answer);
        });
    MEMBERS.require(
        members.equals(world.nodes().stream().map(machine -> machine.id().value()).toList()),
        "the members are %s",
        members);
    world.world().await("ReplicasConverge", soon, this::isEverywhereTheSame);
  }

  void catchUp() {
    world
        .world()
        .await(
            "ReplicasCatchUp",
            soon,
            () -> world.groups().stream().allMatch(ReplicatedGroup::isConverged));
  }

  /// Every server can read all values and the complete history, and all have the same.
  void checkFiles() {
    catchUp();
    Set<Found> keys = new HashSet<>();
    until("ValuesAreReadable", REPAIR, Request.getAll(), "default", found -> added(keys, found));
    Set<List<Long>> hashes = new HashSet<>();
    until("HistoryIsReadable", REPAIR, Request.hash(), "default", hash -> added(hashes, hash));
    SAME.require(keys.size() == 1 && hashes.size() == 1, "hashes %s, keys %s", hashes, keys);
  }

  /// Writes a key through one server.
  void put(String key, String value) {
    List<SimulatedServer> one = List.of(world.running().getFirst());
    until("AllServersServe", soon, one, Request.put(key, value), "default", _ -> true);
  }

  /// All of ZooKeeper's clients get a session, and keep it from then on. All nodes of ended
  /// sessions are gone.
  void checkNodes(List<NodeClient> clients) {
    catchUp();
    awaitQuiet(clients);
    clients.forEach(NodeClient::writeAgain);
    awaitQuiet(clients);
    List<Long> sessions = clients.stream().map(NodeClient::session).toList();
    world.world().advance(SESSIONS_END);
    awaitQuiet(clients);
    NodeClient.HEARD.require(
        clients.stream().map(NodeClient::session).toList().equals(sessions),
        "a session has ended, although its client was heard");
    clients.forEach(NodeClient::lookForAll);
    awaitQuiet(clients);
    world.world().await("ReplicasConverge", soon, this::isEverywhereTheSame);
  }

  private void awaitQuiet(List<NodeClient> clients) {
    world
        .world()
        .await(
            "ClientsAreServed",
            soon.plus(SESSIONS_END),
            () -> clients.stream().allMatch(NodeClient::isQuiet));
  }

  private static <A> boolean added(Set<A> answers, A answer) {
    answers.add(answer);
    return true;
  }

  /// Writes to each keyspace through each server, and creates and drops a keyspace.
  private void serve() {
    List<String> keyspaces = new ArrayList<>();
    until("AllServersServe", soon, Request.listKeyspaces(), "default", keyspaces::addAll);
    for (String keyspace : keyspaces.stream().distinct().toList()) {
      until("AllServersServe", soon, Request.put("served", ""), keyspace, _ -> true);
    }
    SimulatedServer one = world.running().getFirst();
    until(
        "KeyspacesCanBeCreated",
        soon,
        List.of(one),
        Request.createKeyspace("last", Optional.empty()),
        "default",
        _ -> true);
    until(
        "KeyspacesCanBeDropped",
        soon,
        List.of(one),
        Request.dropKeyspace("last"),
        "default",
        _ -> true);
  }

  private <A> void until(
      String rule, Duration atMost, Request<A> request, String keyspace, Predicate<A> condition) {
    until(rule, atMost, world.running(), request, keyspace, condition);
  }

  /// Repeats a request until each of these servers has answered as expected.
  private <A> void until(
      String rule,
      Duration atMost,
      List<SimulatedServer> servers,
      Request<A> request,
      String keyspace,
      Predicate<A> condition) {
    List<SimulatedServer> left = new ArrayList<>(servers);
    List<String> last = new ArrayList<>();
    servers.forEach(
        server -> ask(server, left, last, world.world().time(), request, keyspace, condition));
    Supplier<String> missing =
        () ->
            "%s in %s, servers %s: %s"
                .formatted(
                    request,
                    keyspace,
                    left.stream().map(server -> server.life().id()).toList(),
                    last.isEmpty() ? "no answer" : last.getLast());
    world.world().await(rule, atMost, left::isEmpty, missing);
  }

  private <A> void ask(
      SimulatedServer server,
      List<SimulatedServer> left,
      List<String> last,
      Duration begun,
      Request<A> request,
      String keyspace,
      Predicate<A> condition) {
    world.ask(
        server,
        request,
        keyspace,
        reply -> {
          if (reply.answer().filter(condition).isPresent()) {
            left.remove(server);
          } else {
            last.add(reply.toString());
            // A long wait, as for a repair that never ends, gets ever fewer requests.
            long millisMax =
                Math.max(RETRY_MILLIS_MAX, world.world().time().minus(begun).toMillis() / 10);
            world.after(
                millisMax, () -> ask(server, left, last, begun, request, keyspace, condition));
          }
        });
  }

  // ---- the content of replicas

  /// The last server need not be able to read everything: only those that have left may have intact
  /// copies of its damaged files.
  private boolean isEverywhereTheSame() {
    if (world.running().size() == 1) {
      return true;
    }
    List<List<Optional<Bytes>>> states =
        world.running().stream()
            .map(server ->
                server.core().groups().stream().map(group -> state(server, group)).toList())
            .toList();
    return states.stream().distinct().count() == 1
        && states.getFirst().stream().allMatch(Optional::isPresent);
  }

  private <S extends StateMachine<R>, R> Optional<Bytes> state(
      SimulatedServer server, Group<S, R> group) {
    List<Bytes> found = new ArrayList<>();
    group.query(
        Consistency.SERIALIZABLE,
        StateMachine::view,
        outcome -> {
          if (outcome instanceof Outcome.Done<StateMachine.View>(var view, _)) {
            server.life().runAsReader(() -> found.add(bytes(view)));
          }
        });
    world.world().advance(Duration.ofMillis(1));
    return found.stream().findFirst();
  }

  private static Bytes bytes(StateMachine.View view) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      view.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(out.toByteArray());
  }
}
