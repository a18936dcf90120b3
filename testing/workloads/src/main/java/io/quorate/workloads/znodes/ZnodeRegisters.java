package io.quorate.workloads.znodes;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.kv.tree.TreeError;
import io.quorate.workloads.Histories;
import io.quorate.workloads.NoAnswerException;
import io.quorate.workloads.Setup;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.NodeSession;
import io.quorate.zookeeper.client.ZooKeeperClient;
import io.quorate.zookeeper.wire.RecordReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Clients use znodes as registers. Each stays with its server, and begins a new session after a
/// failure. They either increment one counter if its version has not changed, or write and read
/// several registers.
final class ZnodeRegisters extends Histories {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final NodeSession NEW_SESSION = NodeSession.ofNew(Duration.ofSeconds(30));
  private static final List<String> REGISTERS = List.of("r0", "r1", "r2");

  private final ZnodePorts ports;
  private final String root;
  private final boolean isCounter;
  private final AtomicInteger lastValue = new AtomicInteger();

  /// @throws NoAnswerException if no server creates the znodes
  ZnodeRegisters(Setup setup, ZnodePorts ports, String root, boolean isCounter) {
    super(
        setup.name(),
        isCounter ? "linearizable:cas-register" : "sequential:kv",
        isCounter ? (Object) 0L : "",
        setup.newHistory());
    this.ports = ports;
    this.root = root;
    this.isCounter = isCounter;
    for (EtcdClient server : setup.connections()) {
      try (ZooKeeperClient session = newSession(server.endpoint())) {
        create(session, root, "0");
        for (String name : REGISTERS) {
          create(session, root + "/" + name, "");
        }
        return;
      } catch (IOException _) {
        // The next server may respond.
      }
    }
    history.close();
    throw new NoAnswerException("cannot create " + root);
  }

  private ZooKeeperClient newSession(Endpoint server) throws IOException {
    return new ZooKeeperClient(server, ports.connect(server, TIMEOUT), NEW_SESSION, 0)
        .awaitSession();
  }

  private static void create(ZooKeeperClient session, String path, String data) throws IOException {
    NodeReply reply = session.call(NodeRequest.create(path, Bytes.utf8(data)));
    if (!reply.is(TreeError.OK) && !reply.is(TreeError.NODE_EXISTS)) {
      throw new IOException("%s cannot be created: error %d".formatted(path, reply.error()));
    }
  }

  /// The data of a znode, followed by its stat.
  private static RecordReader get(ZooKeeperClient session, String path) throws IOException {
    NodeReply reply = session.call(NodeRequest.getData(path));
    if (!reply.is(TreeError.OK)) {
      throw new IOException("%s cannot be read: error %d".formatted(path, reply.error()));
    }
    return reply.record();
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return new Client() {
      private @Nullable ZooKeeperClient session;
      private long process;

      @Override
      public boolean step() {
        try {
          if (session == null) {
            session = newSession(connection.endpoint());
            process = history.newProcess(); // only a session promises an order
          }
          if (isCounter) {
            increment(session, process);
          } else {
            writeOrRead(session, process, random);
          }
          ports.count(name() + ": answers");
          return true;
        } catch (IOException _) {
          close();
          return false;
        }
      }

      @Override
      public void close() {
        if (session != null) {
          session.close();
          session = null;
        }
      }
    };
  }

  private void increment(ZooKeeperClient session, long process) throws IOException {
    RecordReader found = get(session, root);
    int before = Integer.parseInt(found.string());
    Bytes after = Bytes.utf8(String.valueOf(before + 1));
    NodeRequest request = NodeRequest.setData(root, Optional.of(after), found.stat().version());
    write(session, process, "cas", List.of(before, before + 1), request);
  }

  private void writeOrRead(ZooKeeperClient session, long process, RandomGenerator random)
      throws IOException {
    String name = REGISTERS.get(random.nextInt(REGISTERS.size()));
    String path = root + "/" + name;
    if (random.nextInt(3) == 0) {
      String value = "v" + lastValue.incrementAndGet();
      write(
          session,
          process,
          "write",
          List.of(name, value),
          NodeRequest.setData(path, Bytes.utf8(value)));
      return;
    }
    history.call(process, "read", name);
    try {
      history.ok(process, "read", get(session, path).string());
    } catch (IOException e) {
      history.failed(process, "read");
      throw e;
    }
  }

  private void write(
      ZooKeeperClient session, long process, String operation, Object argument, NodeRequest request)
      throws IOException {
    history.call(process, operation, argument);
    try {
      if (session.call(request).is(TreeError.OK)) {
        history.ok(process, operation, isCounter ? argument : null);
      } else {
        history.failed(process, operation);
      }
    } catch (IOException e) {
      history.unknown(process, operation);
      throw e;
    }
  }
}
