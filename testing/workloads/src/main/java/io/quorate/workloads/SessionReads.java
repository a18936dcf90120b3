package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.checker.Nil;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.SessionState;
import io.quorate.client.Written;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// Sessions that read and write a few keys, each request at another node. Their reads see at least
/// what the level promises.
final class SessionReads extends Histories {
  private static final int KEYS = 3;

  private final String prefix;
  private final ReadLevel level;
  private final List<EtcdClient> connections;
  private final AtomicInteger values = new AtomicInteger();

  SessionReads(Setup setup, String model, ReadLevel level) {
    super(setup.name(), model, Nil.NIL, setup.newHistory());
    this.prefix = setup.prefix();
    this.level = level;
    this.connections = setup.connections();
  }

  @Override
  public Client client(EtcdClient ignored, RandomGenerator random) {
    return new Client() {
      private long process = history.newProcess();
      private SessionState session = new SessionState();

      @Override
      public boolean step() {
        String name = "r" + random.nextInt(KEYS);
        Bytes key = Bytes.utf8(prefix + name);
        EtcdClient node = connections.get(random.nextInt(connections.size())).inSession(session);
        return random.nextInt(3) == 0 ? write(node, name, key) : read(node, name, key);
      }

      private boolean read(EtcdClient node, String name, Bytes key) {
        return history.read(
            process,
            name,
            () ->
                node.get(key, level).first().map(KeyValue::value).map(Bytes::toUtf8).orElse(null));
      }

      private boolean write(EtcdClient node, String name, Bytes key) {
        String value = "v" + values.incrementAndGet();
        history.call(process, "write", List.of(name, value));
        Outcome<Written> outcome = node.put(key, Bytes.utf8(value));
        long next = history.ended(process, "write", outcome, null);
        if (next != process) {
          process = next;
          session = new SessionState();
        }
        return outcome instanceof Outcome.Done<Written>;
      }
    };
  }
}
