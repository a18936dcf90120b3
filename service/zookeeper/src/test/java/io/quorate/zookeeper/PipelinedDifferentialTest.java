package io.quorate.zookeeper;

import static io.quorate.zookeeper.RawTreeClient.ADD_WATCH;
import static io.quorate.zookeeper.RawTreeClient.AUTH;
import static io.quorate.zookeeper.RawTreeClient.CREATE;
import static io.quorate.zookeeper.RawTreeClient.DELETE;
import static io.quorate.zookeeper.RawTreeClient.EXISTS;
import static io.quorate.zookeeper.RawTreeClient.GET_CHILDREN;
import static io.quorate.zookeeper.RawTreeClient.GET_DATA;
import static io.quorate.zookeeper.RawTreeClient.MULTI;
import static io.quorate.zookeeper.RawTreeClient.PING;
import static io.quorate.zookeeper.RawTreeClient.SET_ACL;
import static io.quorate.zookeeper.RawTreeClient.SET_DATA;
import static io.quorate.zookeeper.RawTreeClient.SET_WATCHES;
import static io.quorate.zookeeper.RawTreeClient.connected;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.server.TestServer;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SystemTest;
import io.quorate.zookeeper.RawTreeClient.Record;
import io.quorate.zookeeper.RawTreeClient.Reply;
import io.quorate.zookeeper.RawTreeClient.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends the same frames to this server and to ZooKeeper, as real clients do: many in one packet,
/// right behind a handshake, and near the limits. Both must give the same answers and events.
@SystemTest
@Timeout(120)
class PipelinedDifferentialTest {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int EVENT = -1;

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

  /// What a client has received. ZooKeeper sends an event directly before the answer to its change,
  /// and this server may send it earlier, so the two are compared separately.
  private record Seen(List<String> answers, List<String> events) {
    Seen() {
      this(new ArrayList<>(), new ArrayList<>());
    }

    /// Reads so many answers, and returns the last one.
    Reply read(RawTreeClient client, int count) throws IOException {
      int left = count;
      while (true) {
        Reply reply = client.read();
        if (reply.xid() == EVENT) {
          int type = reply.body().i32();
          var _ = reply.body().i32(); // the state
          events.add(type + " " + reply.body().text());
        } else {
          answers.add(
              "%d: error %d, %d bytes".formatted(reply.xid(), reply.error(), reply.length()));
          if (--left == 0) {
            return reply;
          }
        }
      }
    }

    /// Reads the events of all changes so far, and returns the zxid of that state.
    long catchUp(RawTreeClient client) throws IOException {
      client.send(EXISTS, read("/", false));
      return read(client, 1).zxid();
    }

    private static Record read(String path, boolean watches) {
      return new Record().text(path).bool(watches);
    }
  }

  private interface Conversation {
    void run(int port, Seen seen) throws IOException;
  }

  private static Seen compare(Conversation conversation) throws IOException {
    Seen expected = new Seen();
    Seen found = new Seen();
    conversation.run(theirs.port(), expected);
    conversation.run(port, found);
    assertThat(found.answers).isEqualTo(expected.answers);
    assertThat(found.events).isEqualTo(expected.events);
    return found;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void random_batches_with_reconnects(long seed) throws IOException {
    Seen found =
        compare((to, seen) -> {
          Random random = new Random(seed);
          String root = "/random" + seed;
          Session session = new Session(0, 0, new byte[16], 0);
          long zxid = 0;
          try (RawTreeClient other = connected(to)) {
            other.create(root, "");
            for (int connection = 0; connection < 40; connection++) {
              try (RawTreeClient client = new RawTreeClient(to)) {
                session = client.connect(session.id(), session.password(), TIMEOUT_MILLIS);
                Record watches =
                    new Record()
                        .i64(zxid)
                        .texts(path(root, random))
                        .texts(path(root, random))
                        .texts(path(root, random));
                client.pipeline(() -> {
                  client.send(-8, SET_WATCHES, watches);
                  sendAny(client, 12, root, random);
                });
                seen.read(client, 13);
                change(other, root, random);
                zxid = seen.catchUp(client);
              }
              change(other, root, random);
            }
          }
        });

    assertThat(found.events).hasSizeGreaterThan(40);
  }

  private static String path(String root, Random random) {
    return root + List.of("", "/a", "/b", "/a/a").get(random.nextInt(4));
  }

  private static void change(RawTreeClient other, String root, Random random) throws IOException {
    other.pipeline(() -> sendAny(other, 6, root, random));
    new Seen().read(other, 6);
  }

  private static void sendAny(RawTreeClient client, int count, String root, Random random)
      throws IOException {
    for (int i = 0; i < count; i++) {
      String path = path(root, random);
      var _ =
          switch (random.nextInt(7)) {
            case 0, 1 -> client.send(CREATE, new Record().text(path).text("").open().i32(0));
            case 2 -> client.send(DELETE, new Record().text(path).i32(-1));
            case 3 ->
                client.send(
                    SET_DATA, new Record().text(path).text("x".repeat(random.nextInt(9))).i32(-1));
            case 4 -> client.send(EXISTS, Seen.read(path, true));
            case 5 -> client.send(GET_DATA, Seen.read(path, true));
            default -> client.send(GET_CHILDREN, Seen.read(path, true));
          };
    }
  }

  /// Java's Netty transport sends them so. ZooKeeper itself answers in either order.
  @Test
  void the_handshake_is_answered_before_credentials_right_behind_it() throws IOException {
    try (RawTreeClient client = new RawTreeClient(port)) {
      client.pipeline(() -> {
        client.askForSession(0, new byte[16], TIMEOUT_MILLIS, false);
        client.send(-4, AUTH, new Record().i32(0).text("digest").text("ann:secret"));
        client.send(-2, PING, new Record());
      });

      assertThat(client.readSession().timeout()).isEqualTo(TIMEOUT_MILLIS);
      assertThat(client.read().xid()).isEqualTo(-4);
      assertThat(client.read().xid()).isEqualTo(-2);
    }
  }

  @Test
  void the_acl_at_a_change_decides_who_learns_of_it() throws IOException {
    Seen found =
        compare((to, seen) -> {
          try (RawTreeClient watcher = connected(to);
              RawTreeClient owner = connected(to)) {
            owner.create("/acl", "");
            watcher.call(ADD_WATCH, new Record().text("/acl").i32(1));
            owner.pipeline(() -> {
              owner.send(CREATE, hidden(new Record().text("/acl/private").text("")).i32(0));
              owner.send(DELETE, new Record().text("/acl/private").i32(-1));
              owner.send(CREATE, new Record().text("/acl/public").text("").open().i32(0));
              owner.send(SET_DATA, new Record().text("/acl/public").text("seen").i32(-1));
              owner.send(SET_ACL, hidden(new Record().text("/acl/public")).i32(-1));
              owner.send(SET_DATA, new Record().text("/acl/public").text("unseen").i32(-1));
              owner.send(SET_ACL, new Record().text("/acl/public").open().i32(-1));
            });
            seen.read(owner, 7);
            seen.catchUp(watcher);
          }
        });

    assertThat(found.events).containsExactly("1 /acl/public", "3 /acl/public");
  }

  /// Everything but reading.
  private static Record hidden(Record request) {
    return request.i32(1).i32(30).text("world").text("anyone");
  }

  @Test
  void answers_may_be_longer_than_requests() throws IOException {
    Seen found =
        compare((to, seen) -> {
          try (RawTreeClient client = connected(to)) {
            client.create("/l", "");
            Record changes = new Record();
            for (int first = 0; first < 30_000; first += 1000) {
              Record creations = new Record();
              for (int i = first; i < first + 1000; i++) {
                creations.part(CREATE).text("/l/%036d".formatted(i)).text("").open().i32(0);
              }
              client.call(MULTI, creations.end());
            }
            for (int i = 0; i < 14_000; i++) {
              changes.part(SET_DATA).text("/l").text("").i32(i);
            }
            client.send(GET_CHILDREN, Seen.read("/l", false));
            client.send(MULTI, changes.end());
            assertThat(seen.read(client, 2).length()).isGreaterThan(1 << 20);
          }
        });

    assertThat(found.answers).allMatch(answer -> answer.contains("error 0"));
  }

  /// The C client sends them all in one request. ZooKeeper closes the connection instead.
  @Test
  void more_watches_than_fit_into_a_request_are_set_again() throws IOException {
    String[] paths =
        IntStream.range(0, 20_000).mapToObj("/%060d"::formatted).toArray(String[]::new);
    try (RawTreeClient client = connected(port);
        RawTreeClient other = connected(port)) {
      assertThat(client.call(SET_WATCHES, new Record().i64(1).texts().texts(paths).texts()).error())
          .isZero();
      other.create(paths[0], "");

      assertThat(client.readEvent().path()).isEqualTo(paths[0]);
    }
  }

  /// The script kills the connection through a relay, so that the client reconnects.
  @ParameterizedTest
  @ValueSource(strings = {"c", "kazoo"})
  void clients_in_other_languages_see_the_same(String client) throws Exception {
    String expected = runScript(client, theirs.port());

    assertThat(runScript(client, port))
        .isEqualTo(expected)
        .contains("children: 30000")
        .endsWith("done\n");
  }

  private static String runScript(String client, int to) throws Exception {
    Path script = Checkout.ROOT.resolve("service/zookeeper/src/test/python/clients.py");
    Child.Result python = Child.of("/usr/bin/python3", script.toString(), client, "" + to).run();
    assertThat(python.exitCode()).as("run .ci/install if a library is missing: " + python).isZero();
    return python.output();
  }
}
