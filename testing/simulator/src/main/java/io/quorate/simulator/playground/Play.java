package io.quorate.simulator.playground;

import io.quorate.bytes.Bytes;
import io.quorate.checker.History;
import io.quorate.checker.Nil;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.session.Dependencies;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.playground.Frame.Result;
import io.quorate.simulator.workload.ReadLevel;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import io.quorate.store.KvGroup;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// One simulated cluster of three servers, on which moves are made one after the other. All reads
/// have one level, and all keys are 0 at first.
final class Play implements AutoCloseable {
  private static final long SEED = 1;
  private static final Settings SETTINGS =
      Settings.ORDINARY.withTimes(new Settings.Times(300, 100, 1000, 10_000));

  /// Long enough for a follower that can hear the leader to catch up.
  private static final Duration SETTLING = Duration.ofMillis(400);

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final World world = new World(SEED, 3, SETTINGS, false, List.of());
  private final ReadLevel level;
  private final List<String> keys;

  /// The leader is the first.
  private final List<Machine> servers;

  private final History.Builder history = new History.Builder();
  private final Map<String, Dependencies> sessions = new HashMap<>();

  /// The clients' numbers in the history. A client keeps its number when it loses its session, so
  /// the checker judges what the person sees.
  private final Map<String, Long> processes = new HashMap<>();

  private long lastProcess;

  Play(ReadLevel level, List<String> keys) {
    this.level = level;
    this.keys = keys;
    world.start();
    world.await("a leader", PATIENCE, () -> world.leader().isPresent());
    Machine leader = world.leader().orElseThrow();
    servers =
        world.machines().stream()
            .sorted(Comparator.comparing(each -> !each.equals(leader)))
            .toList();
    keys.forEach(key -> await(group(1).submit(put(key, 0))));
    world.advance(SETTLING);
  }

  Frame make(Move move) {
    return switch (move) {
      case Move.Cut _ -> {
        // No time passes, so server 3 still believes in its leader at the next move.
        linksOfLastServer().forEach(world.network()::cut);
        yield frame(Result.DONE, OptionalLong.empty());
      }
      case Move.Heal _ -> {
        linksOfLastServer().forEach(world.network()::restore);
        world.await("all servers to catch up", PATIENCE, world::isConverged);
        world.advance(SETTLING);
        yield frame(Result.DONE, OptionalLong.empty());
      }
      case Move.Forget(var client) -> {
        sessions.remove(client);
        yield frame(Result.DONE, OptionalLong.empty());
      }
      case Move.Write write -> {
        Result result = write(write);
        world.advance(SETTLING);
        yield frame(result, OptionalLong.empty());
      }
      case Move.Read read -> {
        OptionalLong value = read(read);
        yield frame(value.isPresent() ? Result.DONE : Result.REFUSED, value);
      }
    };
  }

  private Result write(Move.Write write) {
    long process = process(write.client());
    Command.Put put = put(write.key(), write.value());
    history.call(process, "put", List.of(write.key(), write.value()));
    return switch (await(group(write.server()).submit(put))) {
      case Outcome.Done<KvResult>(var answer, _) -> {
        history.ok(process, "put", Nil.NIL);
        sessions.put(write.client(), session(write.client()).after(put, (KvResponse) answer));
        yield Result.DONE;
      }
      case Outcome.Refused<KvResult> _ -> {
        history.failed(process, "put");
        yield Result.REFUSED;
      }
      case Outcome.Unknown<KvResult> _ -> {
        history.unknown(process, "put");
        processes.remove(write.client()); // a process ends with an unknown outcome
        yield Result.UNKNOWN;
      }
    };
  }

  private OptionalLong read(Move.Read read) {
    long process = process(read.client());
    KvOperation.Range range = new KvOperation.Range(Bytes.utf8(read.key()));
    Dependencies session = session(read.client());
    long needed = level.session().map(rule -> rule.revision(session, range)).orElse(0L);
    CompletableFuture<Outcome<KvResponse.Range>> reply = new CompletableFuture<>();
    history.call(process, "get", read.key());
    group(read.server())
        .queryWhen(
            level == ReadLevel.LINEARIZABLE ? Consistency.LINEARIZABLE : Consistency.SERIALIZABLE,
            store -> store.revision() >= needed,
            (store, _) -> (KvResponse.Range) store.range(range),
            reply::complete);
    if (!(await(reply) instanceof Outcome.Done<KvResponse.Range>(var answer, _))) {
      history.failed(process, "get");
      return OptionalLong.empty();
    }
    long value = value(answer);
    history.ok(process, "get", value == 0 ? Nil.NIL : value); // the models start with nil
    sessions.put(read.client(), session.after(range, answer));
    return OptionalLong.of(value);
  }

  private Frame frame(Result result, OptionalLong value) {
    History seen = history.build();
    return new Frame(
        result,
        value,
        List.of(state(1), state(2), state(3)),
        Stream.of(ReadLevel.values()).filter(each -> each.isViolatedBy(seen)).toList());
  }

  private Map<String, Long> state(int server) {
    KvStore store = group(server).replica().store();
    Map<String, Long> state = new LinkedHashMap<>();
    for (String key : keys) {
      state.put(key, value((KvResponse.Range) store.range(new KvOperation.Range(Bytes.utf8(key)))));
    }
    return state;
  }

  private List<Link> linksOfLastServer() {
    NodeId last = servers.getLast().id();
    return servers.subList(0, 2).stream()
        .flatMap(other -> Stream.of(new Link(last, other.id()), new Link(other.id(), last)))
        .toList();
  }

  private <T> T await(CompletableFuture<T> reply) {
    world.await("an answer", PATIENCE, reply::isDone);
    return reply.join();
  }

  private KvGroup group(int server) {
    return servers.get(server - 1).node().orElseThrow().group();
  }

  private Dependencies session(String client) {
    return sessions.getOrDefault(client, Dependencies.NONE);
  }

  private long process(String client) {
    return processes.computeIfAbsent(client, _ -> ++lastProcess);
  }

  private static Command.Put put(String key, long value) {
    return new Command.Put(Bytes.utf8(key), Bytes.utf8(Long.toString(value)));
  }

  private static long value(KvResponse.Range answer) {
    return Long.parseLong(answer.kvs().getFirst().value().toUtf8());
  }

  @Override
  public void close() {
    world.discard();
  }
}
