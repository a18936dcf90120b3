package io.quorate.simulator.server;

import io.quorate.simulator.server.KeyspaceHistory.Cell;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.workload.ReadLevel;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A session whose reads have one consistency level. It sends each request to any server, with the
/// token of the last answer.
final class LevelClient extends KeyspaceClient {
  private static final String NEW = "new";
  private static final int KEYS = 3;

  private final LevelHistory history;
  private final ReadLevel level;
  private String keyspace = "";
  private String token = NEW;
  private long process;

  LevelClient(ServerWorld world, LevelHistory history, ReadLevel level) {
    super(world, 50);
    this.history = history;
    this.level = level;
  }

  @Override
  void act() {
    if (token.equals(NEW)) {
      keyspace = anyKeyspace();
      process = history.newProcess();
    }
    String key = "level" + world.random().nextInt(KEYS);
    if (world.random().nextInt(3) == 0) {
      write(key);
    } else {
      read(key);
    }
  }

  private void read(String key) {
    int called = history.called();
    send(
        Request.get(key, level == ReadLevel.SERIALIZABLE),
        reply -> {
          world.count("reads, %s: %s".formatted(level.word(), reply.code()));
          reply
              .answer()
              .ifPresent(found ->
                  history.addRead(
                      process, level, new Cell(reply.group(), key), value(found), called));
        });
  }

  private void write(String key) {
    int called = history.called();
    String value = "value " + called;
    send(
        Request.put(key, value),
        reply -> {
          if (reply.isOk()) {
            history.addWrite(process, new Cell(reply.group(), key), value, called);
          } else {
            history.addUnknownWrite(key, value, called);
          }
        });
  }

  private <A> void send(Request<A> request, Consumer<Reply<A>> end) {
    Map<String, String> headers = new TreeMap<>(Map.of("quorate-session", token));
    level.session().ifPresent(session -> headers.put("quorate-consistency", session.word()));
    ask(
        request,
        keyspace,
        headers,
        reply -> {
          token = reply.session().orElse(token);
          end.accept(reply);
          if (reply.code().equals("NOT_FOUND")) {
            token = NEW; // the keyspace was dropped, and maybe created again
          }
          scheduleNext();
        });
  }
}
