package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.start.DataOwner;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataOwnerTest {
  private static final String EXISTING = "--initial-cluster-state=existing";
  private static final List<Member> STARTED = List.of(member(1, "a"), member(2, "b"));

  @TempDir private Path folder;

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private static Member member(int id, String name) {
    return new Member(id, name, List.of(url(id)), List.of(), false);
  }

  private DataOwner server(int idOfLog, String name, int port) {
    List<String> flags =
        List.of(
            "--name=" + name, "--wal-dir=" + folder, "--initial-advertise-peer-urls=" + url(port));
    return new DataOwner(ServerOptions.parse(flags), new NodeId(idOfLog));
  }

  @Test
  void a_member_may_change_its_name_or_its_address_but_not_both() {
    server(1, "c", 1).check(STARTED);
    server(1, "a", 3).check(STARTED);
    assertThatThrownBy(() -> server(1, "c", 3).check(STARTED))
        .hasMessageContaining("has the data of member a at " + url(1));
  }

  @Test
  void the_only_member_may_change_both() {
    server(1, "c", 3).check(List.of(member(1, "a")));
  }

  @Test
  void a_restored_member_without_a_name_is_refused_at_the_address_of_another() {
    List<Member> restored = List.of(member(1, ""), member(2, ""));
    server(1, "a", 1).check(restored);
    server(1, "a", 3).check(restored);
    assertThatThrownBy(() -> server(1, "b", 2).check(restored))
        .hasMessageContaining("has the data of member 1 at " + url(1));
  }

  @Test
  void without_a_member_list_the_last_start_with_the_same_log_decides() {
    server(1, "a", 1).record();
    server(2, "b", 2).check(List.of());
    assertThatThrownBy(() -> server(1, "b", 2).check(List.of()))
        .hasMessageContaining("has the data of member a, but --name is b");
  }

  @Test
  void the_data_of_an_added_member_start_only_as_that_member() throws IOException {
    List<Integer> peers = FreePorts.find(3);
    Path data = folder.resolve("b");
    Path record = data.resolve("wal").resolve(DataOwner.FILE);
    try (TestServer a = TestServer.member(0, peers.subList(0, 1), folder.resolve("a"))) {
      a.await("its registration", a.server().ready()::isDone);
      var _ =
          ClusterGrpc.newBlockingStub(a.channel())
              .memberAdd(
                  MemberAddRequest.newBuilder()
                      .addPeerURLs(url(peers.get(1)))
                      .setIsLearner(true)
                      .build());
      try (TestServer b = TestServer.member(1, peers, data, EXISTING)) {
        b.await("its registration", b.server().ready()::isDone);
      }

      Files.delete(record); // release 0.6 has written none
      assertThatThrownBy(() -> TestServer.member(2, peers, data, EXISTING).close())
          .isInstanceOf(FlagException.class)
          .hasMessageContainingAll("has the data of member b", "--name is c");
      assertThat(record).doesNotExist();

      try (TestServer renamed = TestServer.member(1, peers, data, EXISTING, "--name=d")) {
        renamed.await("its registration", renamed.server().ready()::isDone);
      }
      assertThat(Files.readAllLines(record)).endsWith("d");
    }
  }
}
