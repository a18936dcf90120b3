package io.quorate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.TestServer;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Random requests to this server and to a real ZooKeeper, by ZooKeeper's own client, have the same
/// results, errors and events. Only times, zxids and the ids of sessions differ.
@SystemTest
class ZooKeeperDifferentialTest {
  private static final int STEPS = 1000;
  private static final int TIMEOUT_MILLIS = 20_000;

  private static TestServer ours;
  private static RealZooKeeper theirs;
  private static int port;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException, InterruptedException {
    port = FreePorts.find(1).getFirst();
    ours =
        TestServer.alone(
            folder.resolve("ours"), TestServer.TIGHT, "--zookeeper-listen=127.0.0.1:" + port);
    theirs = new RealZooKeeper(folder.resolve("theirs"));
  }

  @AfterAll
  static void stop() {
    theirs.close();
    ours.close();
  }

  /// A client with all events that it has received.
  private static final class Client implements Watcher, AutoCloseable {
    final ZooKeeper zooKeeper;
    final Queue<String> events = new ConcurrentLinkedQueue<>();

    Client(int port, String transport) throws IOException {
      ZKClientConfig config = new ZKClientConfig();
      config.setProperty(
          ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET,
          "org.apache.zookeeper.ClientCnxnSocket" + transport);
      this.zooKeeper = new ZooKeeper("127.0.0.1:" + port, TIMEOUT_MILLIS, this, config);
    }

    @Override
    public void process(WatchedEvent event) {
      if (event.getType() != Event.EventType.None) {
        events.add(event.getType() + " " + event.getPath());
      }
    }

    @Override
    public void close() {
      try {
        zooKeeper.close();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private interface Request {
    Object run(ZooKeeper client) throws KeeperException, InterruptedException;
  }

  private static String result(Request request, ZooKeeper client) throws InterruptedException {
    try {
      return text(request.run(client));
    } catch (KeeperException e) {
      String parts =
          e.getResults() == null
              ? ""
              : e.getResults().stream()
                  .map(each -> "" + ((OpResult.ErrorResult) each).getErr())
                  .collect(Collectors.joining(" "));
      return e.code() + parts;
    } catch (IllegalArgumentException e) {
      return "refused by the client";
    }
  }

  private static String text(Object result) {
    return switch (result) {
      case null -> "null";
      case byte[] bytes -> HexFormat.of().formatHex(bytes);
      case Stat stat -> text(stat);
      case OpResult.CreateResult created ->
          created.getPath() + (created.getStat() == null ? "" : text(created.getStat()));
      case OpResult.SetDataResult changed -> text(changed.getStat());
      case OpResult other -> other.getClass().getSimpleName();
      case Collection<?> all ->
          all.stream().map(ZooKeeperDifferentialTest::text).collect(Collectors.joining(", "));
      default -> result.toString();
    };
  }

  /// Times and zxids differ, but not whether they are equal.
  private static String text(Stat stat) {
    return " v%d c%d a%d %s %d bytes %d children, %s %s %s"
        .formatted(
            stat.getVersion(),
            stat.getCversion(),
            stat.getAversion(),
            stat.getEphemeralOwner() != 0,
            stat.getDataLength(),
            stat.getNumChildren(),
            stat.getCzxid() == stat.getMzxid(),
            stat.getCzxid() == stat.getPzxid(),
            Long.signum(stat.getMzxid() - stat.getPzxid()));
  }

  // ---- random requests

  private static final List<String> NAMES = List.of("a", "b", "a-1", "a.1", "");
  private static final List<ACL> READ_ONLY = List.of(new ACL(1, new Id("world", "anyone")));
  private static final List<List<ACL>> ACLS =
      List.of(
          ZooDefs.Ids.OPEN_ACL_UNSAFE,
          ZooDefs.Ids.OPEN_ACL_UNSAFE,
          ZooDefs.Ids.OPEN_ACL_UNSAFE,
          ZooDefs.Ids.CREATOR_ALL_ACL,
          READ_ONLY,
          List.of(new ACL(31, new Id("ip", "127.0.0.0/8"))),
          List.of(new ACL(31, new Id("nothing", "x"))),
          List.of());

  private static final List<Watcher.WatcherType> WATCHES = List.of(Watcher.WatcherType.values());
  private static final long TTL = 1_000_000;

  private static <T> T any(List<T> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }

  private static String path(String root, Random random) {
    StringBuilder path = new StringBuilder(root);
    for (int depth = random.nextInt(3); depth > 0; depth--) {
      path.append('/').append(any(NAMES.subList(0, 4), random));
    }
    return path.toString();
  }

  private static int version(Random random) {
    return random.nextInt(4) == 0 ? random.nextInt(3) : -1;
  }

  private static Op op(String root, Random random) {
    String path = path(root, random);
    byte[] data = new byte[random.nextInt(3)];
    return switch (random.nextInt(4)) {
      case 0 -> Op.create(path, data, any(ACLS.subList(0, 4), random), mode(random));
      case 1 -> Op.delete(path, version(random));
      case 2 -> Op.setData(path, data, version(random));
      default -> Op.check(path, version(random));
    };
  }

  private static CreateMode mode(Random random) {
    return any(
        List.of(
            CreateMode.PERSISTENT,
            CreateMode.PERSISTENT,
            CreateMode.EPHEMERAL,
            CreateMode.PERSISTENT_SEQUENTIAL,
            CreateMode.EPHEMERAL_SEQUENTIAL),
        random);
  }

  private static Request request(String root, Random random) {
    String path = path(root, random);
    byte[] data = random.nextInt(5) == 0 ? null : "x".repeat(random.nextInt(9)).getBytes(UTF_8);
    boolean watches = random.nextInt(3) == 0;
    int version = version(random);
    List<ACL> acl = new ArrayList<>(any(ACLS, random)); // the client looks for null in it
    CreateMode mode = mode(random);
    return switch (random.nextInt(24)) {
      case 0, 1, 2, 3 -> client -> client.create(path, data, acl, mode);
      case 4 ->
          client -> {
            Stat stat = new Stat();
            return client.create(path, data, acl, mode, stat) + text(stat);
          };
      case 5, 6 ->
          client -> {
            client.delete(path, version);
            return "deleted";
          };
      case 7, 8 -> client -> client.setData(path, data, version);
      case 9 -> client -> client.exists(path, watches);
      case 10 ->
          client -> {
            Stat stat = new Stat();
            return text(client.getData(path, watches, stat)) + text(stat);
          };
      case 11 ->
          client -> {
            Stat stat = new Stat();
            return text(new TreeSet<>(client.getChildren(path, watches, stat))) + text(stat);
          };
      case 12 -> client -> client.setACL(path, acl, version);
      case 13 ->
          client -> {
            Stat stat = new Stat();
            return text(client.getACL(path, stat)) + text(stat);
          };
      case 14 -> client -> client.getAllChildrenNumber(path);
      case 15 -> client -> new TreeSet<>(client.getEphemerals(path));
      case 16 ->
          client -> {
            client.removeAllWatches(path, any(WATCHES, new Random(version)), false);
            return "removed";
          };
      case 17 -> client -> client.multi(List.of(Op.getData(path), Op.getChildren(root)));
      case 18 ->
          client -> client.create(path, data, acl, CreateMode.PERSISTENT_WITH_TTL, null, TTL);
      case 19 ->
          client -> {
            client.addWatch(path, any(List.of(AddWatchMode.values()), new Random(version)));
            return "watched";
          };
      case 20 -> client -> text(client.whoAmI());
      case 21 -> quota(root + "/" + any(NAMES.subList(0, 4), random), random);
      case 22 ->
          client -> {
            byte[] usage = client.getData(Quotas.statPath(path), false, null);
            return new StatsTrack(usage).toString();
          };
      default -> {
        List<Op> ops = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
          ops.add(op(root, random));
        }
        yield client -> client.multi(ops);
      }
    };
  }

  /// Sets or deletes a quota, with the nodes that ZooKeeper's command line writes. It does not set
  /// one above or below another one.
  private static Request quota(String path, Random random) {
    if (random.nextInt(4) == 0) {
      return client -> {
        client.delete(Quotas.limitPath(path), -1);
        client.delete(Quotas.statPath(path), -1);
        return "deleted";
      };
    }
    StatsTrack quota = new StatsTrack();
    quota.setCount(random.nextInt(5));
    quota.setBytes(random.nextInt(20));
    quota.setCountHardLimit(random.nextInt(3) == 0 ? -1 : 1 + random.nextInt(8));
    quota.setByteHardLimit(random.nextInt(3) == 0 ? -1 : random.nextInt(40));
    return client -> {
      if (client.exists(Quotas.limitPath(path), false) != null) {
        return client.setData(Quotas.limitPath(path), quota.getStatsBytes(), -1);
      }
      String folder = path.substring(0, path.lastIndexOf('/'));
      for (String each : List.of(Quotas.quotaPath(folder), Quotas.quotaPath(path))) {
        if (client.exists(each, false) == null) {
          client.create(each, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
      }
      for (String each : List.of(Quotas.limitPath(path), Quotas.statPath(path))) {
        client.create(
            each, quota.getStatsBytes(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      }
      return "set";
    };
  }

  @ParameterizedTest
  @CsvSource({"1, NIO", "2, NIO", "3, Netty"})
  void both_give_the_same_answers(long seed, String transport)
      throws IOException, InterruptedException {
    Random random = new Random(seed);
    String root = "/seed" + seed;
    int exceeded = 0;
    try (Client here = new Client(port, transport);
        Client there = new Client(theirs.port(), "NIO")) {
      List<Client> both = List.of(here, there);
      for (Client client : both) {
        client.zooKeeper.addAuthInfo("digest", "user:secret".getBytes(UTF_8));
        assertThat(
                result(
                    each ->
                        each.create(root, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                    client.zooKeeper))
            .isEqualTo(root);
        assertThat(
                result(
                    each -> {
                      each.addWatch(root + "/a", AddWatchMode.PERSISTENT_RECURSIVE);
                      each.addWatch(root + "/b", AddWatchMode.PERSISTENT);
                      return "watched";
                    },
                    client.zooKeeper))
            .isEqualTo("watched");
      }
      for (int step = 0; step < STEPS; step++) {
        Request request = request(root, random);
        String expected = result(request, there.zooKeeper);
        assertThat(result(request, here.zooKeeper))
            .as("seed %d, step %d", seed, step)
            .isEqualTo(expected);
        exceeded += expected.contains("QUOTAEXCEEDED") ? 1 : 0;
      }
      assertThat(exceeded).as("requests that a quota has refused").isPositive();
      ours.await(
          "the same events", () -> List.copyOf(here.events).equals(List.copyOf(there.events)));
    }
  }
}
