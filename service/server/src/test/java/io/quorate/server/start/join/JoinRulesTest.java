package io.quorate.server.start.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberAnswer;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.TimelineCommand;
import io.quorate.server.flags.ServerOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinRulesTest {
  private ClusterState state = new ClusterState();
  private long index;

  /// n1, n2 and n3 run, n4 was removed, n5 is draining, and n6 has never started.
  @BeforeEach
  void found() throws IOException {
    apply(
        new MemberCommand.FoundCluster(
            LongStream.rangeClosed(1, 6)
                .mapToObj(id -> Member.added(id, List.of("https://n" + id + ":1"), false))
                .toList()));
    apply(new TimelineCommand.Begin(0, 7, 0, false));
    LongStream.rangeClosed(1, 5)
        .forEach(id -> apply(new MemberCommand.Publish(id, "n" + id, List.of())));
    apply(new MemberCommand.Remove(index, 4, true));
    apply(new PlacementCommand.SetDraining(new NodeId(5), true));

    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    state.view().writeTo(snapshot);
    state = new ClusterState();
    state.load(new ByteArrayInputStream(snapshot.toByteArray())).run();
  }

  private ClusterAnswer apply(ClusterCommand command) {
    return state.apply(++index, command.encode());
  }

  private String verdict(String name, String url, boolean hasCertificate, String flag) {
    ServerOptions options = ServerOptions.parse(List.of("--initial-cluster-state=auto", flag));
    JoinRequest request =
        new JoinRequest(new Member(99, name, List.of(url), List.of(), false), "raft");
    return new JoinRules(options, state).refusal(request, hasCertificate).orElse("admitted");
  }

  @ParameterizedTest
  @CsvSource({
    "n9, https://n9:1, true, admitted",
    "n2, https://n2:1, true, admitted",
    "n6, https://n6:1, false, admitted",
    "n9, https://n9:1, false, quorate member add n9 --peer-urls=https://n9:1",
    "n9, http://n9:1, true, needs https",
    "n2, https://n2:1, false, quorate rejoin n2",
    "n2, https://n9:1, true, member n2 is at https://n2:1",
    "n9, https://n2:1, true, member n2 is at https://n2:1",
    "n4, https://n9:1, true, has removed",
    "n9, https://n4:1, true, has removed",
    "n5, https://n5:1, true, is removing"
  })
  void name_address_and_certificate_decide(
      String name, String url, boolean hasCertificate, String expected) {
    assertThat(verdict(name, url, hasCertificate, "--name=n1")).contains(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "--initial-cluster-state=new, admits no server",
    "--engine=multi-paxos, needs --engine=multi-paxos"
  })
  void the_flags_of_the_member_decide(String flag, String expected) {
    assertThat(verdict("n9", "https://n9:1", true, flag)).contains(expected);
  }

  /// It may have been admitted, and have failed before it could register.
  @Test
  void a_member_that_was_removed_before_its_start_stays_out() {
    apply(new MemberCommand.Remove(index, 6, true));
    assertThat(verdict("n6", "https://n6:1", true, "--name=n1"))
        .contains("has removed this member");
    apply(new MemberCommand.Readmit(List.of("n6")));
    assertThat(verdict("n6", "https://n6:1", true, "--name=n1")).isEqualTo("admitted");
  }

  @Test
  void an_operator_lets_a_removed_name_return() {
    apply(new MemberCommand.Readmit(List.of("n4")));
    assertThat(verdict("n4", "https://n4:1", true, "--name=n1")).isEqualTo("admitted");
  }

  @ParameterizedTest
  @CsvSource({
    "5, 99, 5, CHANGED",
    "2, 2, 2, ID_TAKEN",
    "2, 4, 2, ID_TAKEN",
    "2, 99, 3, ADDRESS_TAKEN",
    "4, 99, 4, NOT_FOUND"
  })
  void a_refused_replacement_removes_no_member(
      long former, long id, int host, MemberAnswer.Refusal expected) {
    Member successor = Member.added(id, List.of("https://n" + host + ":1"), false);
    assertThat(apply(new MemberCommand.Replace(index, former, successor, true)))
        .isEqualTo(expected);
    assertThat(state.members()).hasSize(5);
  }
}
