package io.quorate.simulator.server;

import io.grpc.Metadata;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.Found;
import io.quorate.client.Outcome;
import io.quorate.client.SessionState;
import io.quorate.client.Written;
import io.quorate.simulator.server.KeyspaceHistory.Cell;
import io.quorate.simulator.workload.ReadLevel;
import java.util.Optional;

/// A session whose reads have one consistency level. It sends each request to any server.
final class LevelClient extends JavaClient {
  private static final int KEYS = 3;

  private final LevelHistory history;
  private final ReadLevel level;
  private Optional<SessionState> session = Optional.empty();
  private String keyspace = "";
  private long number;
  private long group;

  LevelClient(ServerWorld world, LevelHistory history, ReadLevel level) {
    super(world, 50);
    this.history = history;
    this.level = level;
  }

  @Override
  public void served(String name, Metadata trailers) {
    group = group(trailers);
  }

  @Override
  void step() {
    if (session.isEmpty()) {
      session = Optional.of(new SessionState());
      keyspace = anyKeyspace();
      number = history.newProcess();
    }
    String key = "level" + random.nextInt(KEYS);
    try (EtcdClient connection = process.client(nodes(), TIMEOUT)) {
      EtcdClient client = connection.inKeyspace(keyspace).inSession(session.get());
      if (random.nextInt(3) == 0) {
        write(client, key);
      } else {
        read(client, key);
      }
    }
  }

  private void read(EtcdClient client, String key) {
    int called = history.called();
    try {
      Found found = client.get(Bytes.utf8(key), io.quorate.client.ReadLevel.valueOf(level.name()));
      world.count("reads, %s: OK".formatted(level.word()));
      history.addRead(number, level, new Cell(group, key), value(found), called);
    } catch (EtcdException e) {
      failed(e.failure());
    }
  }

  private void write(EtcdClient client, String key) {
    int called = history.called();
    String value = world.newValue();
    switch (client.put(Bytes.utf8(key), Bytes.utf8(value))) {
      case Outcome.Done<Written> _ -> history.addWrite(number, new Cell(group, key), value, called);
      case Outcome.Unknown<Written> _ -> history.addUnknownWrite(key, value, called);
      case Outcome.Failed<Written>(var failure) -> failed(failure);
    }
  }

  private void failed(Failure failure) {
    world.count("requests, %s: %s".formatted(level.word(), failure.code()));
    if (failure.code().equals("NOT_FOUND")) {
      session = Optional.empty(); // the keyspace was dropped, and maybe created again
    }
  }
}
