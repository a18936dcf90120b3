package io.quorate.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.TestServer;
import io.quorate.testsupport.FreePorts;
import io.quorate.zookeeper.RawTreeClient.Event;
import io.quorate.zookeeper.RawTreeClient.Record;
import io.quorate.zookeeper.RawTreeClient.Reply;
import io.quorate.zookeeper.RawTreeClient.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the port for ZooKeeper's clients answers, byte by byte.
class ZooKeeperProtocolTest {
  private static final int CREATED = 1;
  private static final int DELETED = 2;
  private static final int CHANGED = 3;
  private static final int CHILDREN = 4;

  private static TestServer server;
  private static int port;

  @BeforeAll
  static void start(@TempDir Path folder) {
    port = FreePorts.find(1).getFirst();
    server =
        TestServer.alone(
            folder,
            TestServer.TIGHT,
            "--zookeeper-listen=127.0.0.1:" + port,
            "--zookeeper-4lw-commands-whitelist=ruok,srvr,mntr,isro,wchs,stat,cons,conf,dump,envi,wchc,srst,crst,dirs,gtmk");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  // ---- sessions

  @Test
  void a_client_that_comes_before_the_keyspace_waits_for_it(@TempDir Path folder)
      throws IOException {
    int other = FreePorts.find(1).getFirst();
    try (TestServer _ =
            TestServer.alone(folder, TestServer.TIGHT, "--zookeeper-listen=127.0.0.1:" + other);
        RawTreeClient client = RawTreeClient.connected(other)) {
      assertThat(client.create("/first", "").error()).isZero();
    }
  }

  @Test
  void a_session_continues_on_another_connection_and_the_first_one_ends() throws IOException {
    try (RawTreeClient first = new RawTreeClient(port);
        RawTreeClient second = new RawTreeClient(port)) {
      Session session = first.connect(0, new byte[16], 10_000);
      assertThat(session.timeout()).isEqualTo(10_000);
      assertThat(session.password()).hasSize(16);
      assertThat(session.length()).isEqualTo(37);
      Session same = second.connect(session.id(), session.password(), 10_000);
      assertThat(same.id()).isEqualTo(session.id());
      assertThat(first.isEnded()).isTrue();
    }
  }

  /// A client that was told a longer time would renew the session too late.
  @Test
  void a_session_keeps_its_timeout_on_another_connection() throws IOException {
    try (RawTreeClient first = new RawTreeClient(port);
        RawTreeClient second = new RawTreeClient(port)) {
      Session session = first.connect(0, new byte[16], 6_000);
      assertThat(second.connect(session.id(), session.password(), 30_000).timeout())
          .isEqualTo(6_000);
    }
  }

  @Test
  void a_wrong_password_is_answered_as_an_expired_session() throws IOException {
    try (RawTreeClient first = new RawTreeClient(port);
        RawTreeClient second = new RawTreeClient(port)) {
      Session session = first.connect(0, new byte[16], 10_000);
      Session refused = second.connect(session.id(), new byte[16], 10_000);
      assertThat(refused.id()).isZero();
      assertThat(refused.timeout()).isZero();
      assertThat(second.isEnded()).isTrue();
      assertThat(first.create("/survivor", "").error()).isZero();
    }
  }

  @Test
  void an_old_client_gets_an_answer_without_the_flag_that_it_does_not_know() throws IOException {
    try (RawTreeClient client = new RawTreeClient(port)) {
      client.sendFrame(
          new Record().i32(0).i64(0).i32(10_000).i64(0).buffer(new byte[16]).toBytes());
      assertThat(client.readSession().length()).isEqualTo(36);
    }
  }

  @Test
  void the_end_of_a_session_is_answered_before_the_connection_ends() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      assertThat(client.call(RawTreeClient.CLOSE, new Record()).error()).isZero();
      assertThat(client.isEnded()).isTrue();
    }
  }

  @Test
  void the_nodes_of_a_session_are_deleted_in_parts_before_its_end_is_answered() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port);
        RawTreeClient other = RawTreeClient.connected(port)) {
      other.create("/many", "");
      Record multi = new Record();
      for (int i = 0; i < 2500; i++) {
        multi.part(RawTreeClient.CREATE).text("/many/" + i).text("").open().i32(1);
      }
      long before = client.call(RawTreeClient.MULTI, multi.end()).zxid();
      long after = client.call(RawTreeClient.CLOSE, new Record()).zxid();
      assertThat(after).isGreaterThanOrEqualTo(before + 3);
      assertThat(client.isEnded()).isTrue();
      Reply children =
          other.call(RawTreeClient.GET_CHILDREN, new Record().text("/many").bool(false));
      assertThat(children.body().texts()).isEmpty();
    }
  }

  // ---- requests

  @Test
  void requests_sent_together_are_answered_in_order() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.send(RawTreeClient.CREATE, new Record().text("/order").text("0").open().i32(0));
      for (int i = 1; i <= 100; i++) {
        client.send(RawTreeClient.SET_DATA, new Record().text("/order").text("" + i).i32(i - 1));
        client.send(RawTreeClient.GET_DATA, new Record().text("/order").bool(false));
      }
      long zxid = 0;
      for (int xid = 1; xid <= 201; xid++) {
        Reply reply = client.read();
        assertThat(reply.xid()).isEqualTo(xid);
        assertThat(reply.error()).isZero();
        assertThat(reply.zxid()).isGreaterThanOrEqualTo(zxid);
        zxid = reply.zxid();
        if (xid > 1 && xid % 2 == 1) {
          assertThat(reply.body().text()).isEqualTo("" + xid / 2);
        }
      }
    }
  }

  @Test
  void a_ping_has_an_answer_of_its_own() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.send(-2, RawTreeClient.PING, new Record());
      Reply reply = client.read();
      assertThat(reply.xid()).isEqualTo(-2);
      assertThat(reply.length()).isEqualTo(16);
    }
  }

  @Test
  void an_unknown_operation_ends_the_connection_and_a_short_record_does_not() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      assertThat(client.call(RawTreeClient.EXISTS, new Record().i32(500)).error()).isEqualTo(-5);
      Reply unknown = client.call(77, new Record());
      assertThat(unknown.error()).isEqualTo(-6);
      assertThat(unknown.zxid()).isEqualTo(-1);
      assertThat(client.isEnded()).isTrue();
    }
  }

  @Test
  void a_request_that_is_too_long_is_refused_and_the_connection_continues() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      assertThat(client.create("/long", "x".repeat(2 << 20)).error()).isEqualTo(-8);
      assertThat(client.create("/long", "x".repeat(1_000_000)).error()).isZero();
      Reply reply = client.call(RawTreeClient.GET_DATA, new Record().text("/long").bool(false));
      assertThat(reply.body().buffer()).hasSize(1_000_000);
    }
  }

  @Test
  void a_request_that_has_arrived_in_part_counts_as_memory_of_its_client() throws IOException {
    int length = 1_000_000;
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.sendBytes(new Record().i32(length).toBytes());
      client.sendBytes(new byte[length - 1]);
      server.await(
          "the part that has arrived", () -> server.metric("quorate_client_held_bytes") >= length);
      client.sendBytes(new byte[1]);
      assertThat(client.read().error()).isNotZero();
      server.await(
          "the end of the request", () -> server.metric("quorate_client_held_bytes") < length);
    }
  }

  @Test
  void a_client_that_reads_its_answers_late_gets_all_of_them() throws IOException {
    int count = 100; // together four times the memory for clients
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.create("/large", "x".repeat(1_000_000));
      for (int i = 0; i < count; i++) {
        client.send(RawTreeClient.GET_DATA, new Record().text("/large").bool(false));
      }
      client.send(-2, RawTreeClient.PING, new Record());
      server.await(
          "answers that wait", () -> server.metric("quorate_client_held_bytes") > 1_000_000);
      int xid = 1;
      for (int left = count; left > 0; left--) {
        Reply reply = client.read();
        if (reply.xid() == -2) {
          reply = client.read();
        }
        assertThat(reply.xid()).isEqualTo(++xid);
        assertThat(reply.body().buffer()).hasSize(1_000_000);
      }
    }
  }

  @Test
  void failed_authentication_ends_the_connection() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.send(-4, RawTreeClient.AUTH, new Record().i32(0).text("digest").text("a:b"));
      assertThat(client.read().error()).isZero();
      client.send(-4, RawTreeClient.AUTH, new Record().i32(0).text("nothing").text("a:b"));
      assertThat(client.read().error()).isEqualTo(-115);
      assertThat(client.isEnded()).isTrue();
    }
  }

  @Test
  void a_failed_multi_says_which_part_has_failed() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      Record multi = new Record();
      multi.part(RawTreeClient.CREATE).text("/multi").text("").open().i32(0);
      multi.part(RawTreeClient.DELETE).text("/missing").i32(-1);
      multi.part(RawTreeClient.DELETE).text("/multi").i32(-1);
      Reply reply = client.call(RawTreeClient.MULTI, multi.end());
      assertThat(reply.error()).isZero();
      for (int error : new int[] {0, -101, -2}) {
        assertThat(reply.body().i32()).isEqualTo(-1);
        assertThat(reply.body().bool()).isFalse();
        assertThat(reply.body().i32()).isEqualTo(error);
        assertThat(reply.body().i32()).isEqualTo(error);
      }
      assertThat(reply.body().i32()).isEqualTo(-1);
      assertThat(reply.body().bool()).isTrue();
    }
  }

  // ---- watches

  @Test
  void an_event_precedes_the_answer_to_the_change_that_has_caused_it() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      Reply missing = client.call(RawTreeClient.EXISTS, new Record().text("/e").bool(true));
      assertThat(missing.error()).isEqualTo(-101);
      int create =
          client.send(RawTreeClient.CREATE, new Record().text("/e").text("").open().i32(0));
      assertThat(client.readEvent()).isEqualTo(new Event(CREATED, "/e"));
      assertThat(client.read().xid()).isEqualTo(create);
    }
  }

  @Test
  void a_deletion_is_reported_once_to_a_client_with_two_watches() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port);
        RawTreeClient other = RawTreeClient.connected(port)) {
      client.create("/twice", "");
      client.call(RawTreeClient.GET_DATA, new Record().text("/twice").bool(true));
      client.call(RawTreeClient.GET_CHILDREN, new Record().text("/twice").bool(true));
      other.call(RawTreeClient.DELETE, new Record().text("/twice").i32(-1));
      assertThat(client.readEvent()).isEqualTo(new Event(DELETED, "/twice"));
      assertThat(client.create("/twice", "").error()).isZero();
    }
  }

  @Test
  void a_recursive_watch_reports_all_changes_below_it_with_their_own_paths() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port);
        RawTreeClient other = RawTreeClient.connected(port)) {
      other.create("/r", "");
      Reply added = client.call(RawTreeClient.ADD_WATCH, new Record().text("/r").i32(1));
      assertThat(added.length()).isEqualTo(20);
      other.create("/r/a", "");
      other.create("/r/a/b", "");
      other.call(RawTreeClient.SET_DATA, new Record().text("/r/a").text("x").i32(-1));
      other.call(RawTreeClient.DELETE, new Record().text("/r/a/b").i32(-1));
      assertThat(client.readEvent()).isEqualTo(new Event(CREATED, "/r/a"));
      assertThat(client.readEvent()).isEqualTo(new Event(CREATED, "/r/a/b"));
      assertThat(client.readEvent()).isEqualTo(new Event(CHANGED, "/r/a"));
      assertThat(client.readEvent()).isEqualTo(new Event(DELETED, "/r/a/b"));
    }
  }

  @Test
  void a_client_that_comes_back_gets_the_events_that_it_has_missed() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port);
        RawTreeClient other = RawTreeClient.connected(port)) {
      for (String path : new String[] {"/m", "/m/same", "/m/changed", "/m/deleted", "/m/parent"}) {
        other.create(path, "");
      }
      long zxid = other.create("/m/last", "").zxid();
      other.call(RawTreeClient.SET_DATA, new Record().text("/m/changed").text("x").i32(-1));
      other.call(RawTreeClient.DELETE, new Record().text("/m/deleted").i32(-1));
      other.create("/m/parent/child", "");
      int xid = -8;
      client.send(
          xid,
          RawTreeClient.SET_WATCHES,
          new Record()
              .i64(zxid)
              .texts("/m/same", "/m/changed", "/m/deleted")
              .texts("/m/missing", "/m/parent/child")
              .texts("/m/parent", "/m/same"));
      assertThat(client.readEvent()).isEqualTo(new Event(CHANGED, "/m/changed"));
      assertThat(client.readEvent()).isEqualTo(new Event(DELETED, "/m/deleted"));
      assertThat(client.readEvent()).isEqualTo(new Event(CREATED, "/m/parent/child"));
      assertThat(client.readEvent()).isEqualTo(new Event(CHILDREN, "/m/parent"));
      assertThat(client.read().xid()).isEqualTo(xid);
      other.create("/m/missing", "");
      assertThat(client.readEvent()).isEqualTo(new Event(CREATED, "/m/missing"));
    }
  }

  /// As after a restore from a backup.
  @Test
  void a_client_that_has_seen_more_than_there_is_learns_of_all_changes() throws IOException {
    long later = 1L << 40;
    try (RawTreeClient client = new RawTreeClient(port)) {
      client.sendFrame(
          new Record()
              .i32(0)
              .i64(later)
              .i32(10_000)
              .i64(0)
              .buffer(new byte[16])
              .bool(false)
              .toBytes());
      assertThat(client.readSession().id()).isNotZero();
      client.create("/restored", "");
      client.send(
          -8,
          RawTreeClient.SET_WATCHES,
          new Record().i64(later).texts("/restored").texts().texts());
      assertThat(client.readEvent()).isEqualTo(new Event(CHANGED, "/restored"));
      assertThat(client.read().xid()).isEqualTo(-8);
    }
  }

  @Test
  void watches_that_cannot_be_set_again_end_the_connection() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.send(-8, RawTreeClient.SET_WATCHES, new Record().i64(1).i32(5));

      assertThat(client.isEnded()).isTrue();
    }
  }

  @Test
  void a_read_whose_answer_cannot_fit_into_memory_fails() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.create("/often", "x".repeat(1_000_000));
      Record reads = new Record();
      for (int i = 0; i < 10_000; i++) {
        reads.part(RawTreeClient.GET_DATA).text("/often").bool(false);
      }

      assertThat(client.call(RawTreeClient.MULTI_READ, reads.end()).error()).isEqualTo(-8);
      assertThat(client.create("/after-often", "").error()).isZero();
    }
  }

  // ---- monitoring

  @Test
  void commands_of_four_letters_are_answered_with_text() throws IOException {
    assertThat(text("ruok")).isEqualTo("imok");
    assertThat(text("isro")).isEqualTo("rw");
    assertThat(text("srvr")).startsWith("Zookeeper version: 3.9").contains("Mode: standalone");
    assertThat(text("mntr")).contains("zk_server_state\tstandalone", "zk_znode_count\t");
    assertThat(text("wchs")).contains("Total watches:");
    assertThat(text("envi")).contains("zookeeper.version=3.9");
    assertThat(text("wchp"))
        .isEqualTo("wchp is not executed because it is not in the whitelist.\n");
    for (String word : new String[] {"stat", "cons", "conf", "dump"}) {
      assertThat(text(word)).isNotEmpty().doesNotContain("whitelist");
    }
    assertThat(server.metric("zk_znode_count")).isGreaterThan(3);
  }

  @Test
  void lists_of_connections_sessions_and_watches_have_the_form_of_zookeeper() throws IOException {
    try (RawTreeClient client = new RawTreeClient(port)) {
      String id = "0x" + Long.toHexString(client.connect(0, new byte[16], 10_000).id());
      client.call(RawTreeClient.CREATE, new Record().text("/listed").text("").open().i32(1));
      client.call(RawTreeClient.GET_DATA, new Record().text("/listed").bool(true));
      String address = " /127.0.0.1:%d[1](queued=0,recved=3,sent=3".formatted(client.localPort());

      assertThat(text("stat"))
          .contains("\nClients:\n", address + ")\n", ")\n\nLatency min/avg/max: ");
      assertThat(text("cons"))
          .contains(address + ",sid=" + id + ",lop=GETD,est=", ",to=10000,lcxid=0x2,lzxid=0x");
      assertThat(text("dump"))
          .contains(id + "\t10000ms\n", id + ":\n\t/listed\n", " sessionId: " + id + "\n");
      assertThat(text("wchc")).contains(id + "\n\t/listed\n");
      assertThat(text("mntr")).containsPattern("zk_ephemerals_count\t[1-9]");
      assertThat(text("crst")).isEqualTo("Connection stats reset.\n");
      assertThat(text("stat"))
          .contains(":%d[1](queued=0,recved=0,sent=0)".formatted(client.localPort()));
      assertThat(text("srst")).isEqualTo("Server stats reset.\n");
      assertThat(text("dirs")).containsPattern("^datadir_size: [1-9]");
      assertThat(text("gtmk")).isEqualTo("gtmk is not implemented by Quorate.\n");
    }
  }

  /// With the names of ZooKeeper's HTTP server.
  @Test
  void commands_have_pages_with_json() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.send(RawTreeClient.CREATE, new Record().text("/of-pages").text("").open().i32(0));
      assertThat(client.read().error()).isZero();
    }

    assertThat(server.get("/commands/ruok").body())
        .isEqualToIgnoringWhitespace("{\"command\":\"ruok\",\"error\":null}");
    for (String name : new String[] {"monitor", "mntr"}) {
      assertThat(server.getFromMonitoring("/commands/" + name).body())
          .contains("\"server_state\" : \"standalone\"", "\"command\" : \"monitor\"")
          .containsPattern("\"znode_count\" : [1-9]");
    }
    assertThat(server.get("/commands/is_read_only").body()).contains("\"read_only\" : false");
    assertThat(server.get("/commands/wchs").body()).contains("\"num_total_watches\" : ");
  }

  private static String text(String command) {
    return RawTreeClient.word(port, command);
  }

  // ---- half-close

  @Test
  void the_client_of_zookeeper_for_four_letter_words_gets_its_answers() throws Exception {
    for (int i = 0; i < 10; i++) {
      for (String word : List.of("ruok", "srvr", "stat", "mntr", "dirs")) {
        assertThat(FourLetterWordMain.send4LetterWord("127.0.0.1", port, word, false, 20_000))
            .as(word)
            .isNotEmpty();
      }
    }
  }

  @Test
  void requests_before_a_half_close_are_answered() throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      client.send(RawTreeClient.CREATE, new Record().text("/half").text("closed").open().i32(0));
      client.send(RawTreeClient.GET_DATA, new Record().text("/half").bool(false));
      client.halfClose();

      assertThat(client.read().error()).isZero();
      assertThat(client.read().body().text()).isEqualTo("closed");
      assertThat(client.isEnded()).isTrue();
    }
  }
}
