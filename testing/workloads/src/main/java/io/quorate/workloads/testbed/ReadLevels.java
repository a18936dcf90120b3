package io.quorate.workloads.testbed;

import io.grpc.Metadata;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.SessionState;
import io.quorate.client.Written;
import io.quorate.workloads.HistoryWriter;
import io.quorate.workloads.Setup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Sessions read at each consistency level, and send each request to any server. The reads of a
/// level must satisfy its model, together with the writes of all sessions.
///
/// Histories name a key by its group, since a keyspace may be dropped and created again.
final class ReadLevels extends TestbedWorkload {
  private static final int KEYS = 3;

  private record Level(ReadLevel level, String rule, String model, HistoryWriter history) {}

  private final List<Level> levels = new ArrayList<>();

  /// The calls of writes with an unknown outcome, by their values. Only a read tells whether such a
  /// write was executed, and in which group.
  private final Map<String, List<HistoryWriter.DeferredCall>> unknownWrites = new LinkedHashMap<>();

  private final Map<String, String> keysByReadValue = new HashMap<>();
  private long lastProcess;

  ReadLevels(Setup setup, Testbed testbed) {
    super(setup, testbed, "each read level satisfies its model", 50);
    add(ReadLevel.LINEARIZABLE, "LinearizableReads", "linearizable");
    add(ReadLevel.SEQUENTIAL, "SequentialReads", "sequential");
    add(
        ReadLevel.CAUSAL,
        "CausalReads",
        "read-your-writes+monotonic-reads+monotonic-writes+writes-follow-reads");
    add(ReadLevel.MONOTONIC_READS, "MonotonicReads", "monotonic-reads");
    add(ReadLevel.READ_YOUR_WRITES, "ReadYourWrites", "read-your-writes");
    add(ReadLevel.SERIALIZABLE, "SerializableReads", "monotonic-writes");
  }

  private void add(ReadLevel readLevel, String rule, String model) {
    HistoryWriter history = new HistoryWriter(Optional.empty(), setup.clock());
    Level level = new Level(readLevel, rule, model + ":kv", history);
    levels.add(level);
    addClients(2, () -> new LevelSession(level)::step);
  }

  /// An unknown write may follow later requests of its session, so it gets a process of its own.
  @Override
  void checkAtEnd() {
    unknownWrites.forEach((value, calls) -> {
      String key = keysByReadValue.get(value);
      if (key != null) {
        recordWrite(calls, ++lastProcess, key, value);
      }
    });
    levels.forEach(level -> requireModel(level.rule, level.history, level.model));
  }

  private static void recordWrite(
      List<HistoryWriter.DeferredCall> calls, long process, String key, String value) {
    calls.forEach(call -> call.ok(process, "write", List.of(key, value), null));
  }

  private final class LevelSession implements Wiretap {
    private final Level level;
    private final String word;
    private SessionState state = new SessionState();
    private String keyspace = anyKeyspace();
    private long process = ++lastProcess;
    private long servingGroup;

    LevelSession(Level level) {
      this.level = level;
      this.word = level.level.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public void served(String name, Metadata trailers) {
      servingGroup = Wiretap.group(trailers);
    }

    void step() {
      String key = "level" + random.nextInt(KEYS);
      try (EtcdClient connection = testbed.tapped(this).client(shuffledNodes(), TIMEOUT)) {
        EtcdClient client = connection.inKeyspace(keyspace).inSession(state);
        if (oneIn(3)) {
          write(client, key);
        } else {
          read(client, key);
        }
      } catch (EtcdException e) {
        testbed.count("requests, %s: %s".formatted(word, e.failure().code()));
        if (e.failure().code().equals("NOT_FOUND")) { // the keyspace was dropped
          state = new SessionState();
          keyspace = anyKeyspace();
          process = ++lastProcess;
        }
      }
    }

    private void read(EtcdClient client, String key) {
      HistoryWriter.DeferredCall call = level.history.deferCall();
      Optional<String> value = value(client.get(Bytes.utf8(key), level.level));
      countAnswer("reads, %s: OK".formatted(word));
      call.ok(process, "read", inGroup(key), value.orElse(null));
      value.ifPresent(found -> keysByReadValue.put(found, inGroup(key)));
    }

    private void write(EtcdClient client, String key) {
      var calls = levels.stream().map(each -> each.history.deferCall()).toList();
      String value = newValue();
      Outcome<Written> outcome = client.put(Bytes.utf8(key), Bytes.utf8(value));
      if (outcome instanceof Outcome.Unknown) {
        unknownWrites.put(value, calls);
      } else {
        outcome.orElseThrow();
        recordWrite(calls, process, inGroup(key), value);
      }
    }

    private String inGroup(String key) {
      return servingGroup + "/" + key;
    }
  }
}
