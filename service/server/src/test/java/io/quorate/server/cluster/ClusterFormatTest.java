package io.quorate.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.AlarmList.Alarm;
import io.quorate.server.cluster.user.KeyRange;
import io.quorate.server.cluster.user.Permission;
import io.quorate.server.members.identity.ClusterInfo;
import io.quorate.server.members.identity.RestoredFrom;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// The binary formats in logs, snapshots and peer messages of existing clusters must not change.
class ClusterFormatTest {
  private static final Member ONE =
      new Member(1, "\u00fc", List.of("http://a:1", "http://b:2"), List.of("http://c:3"), false);
  private static final Member TWO = new Member(-2, "", List.of("http://d:4"), List.of(), true);

  private static final List<ClusterCommand> COMMANDS =
      List.of(
          new MemberCommand.FoundCluster(List.of(ONE, TWO)),
          new MemberCommand.Publish(1, "one", List.of("http://c:4")),
          new MemberCommand.Add(
              1, new Member(3, "", List.of("http://e:5"), List.of(), true), 4, true),
          new MemberCommand.Remove(3, 3, false),
          new MemberCommand.Move(4, 1, List.of("http://f:6")),
          new MemberCommand.Promote(5, -2, true),
          new KeyspaceCommand.Create(
              "k",
              Configuration.of(List.of(new NodeId(1), new NodeId(-2))),
              EngineName.MULTI_PAXOS,
              new Quota(7_000_000_000L),
              9,
              true),
          new KeyspaceCommand.Create(
              "l", Configuration.of(List.of(new NodeId(1))), EngineName.RAFT, Quota.NONE, 9, false),
          new KeyspaceCommand.Drop("l", OptionalLong.of(1001)),
          new KeyspaceCommand.Drop("m", OptionalLong.empty()));

  /// The state after these commands.
  private static final String SNAPSHOT =
      "04000000000000000600000002000000000000000100036f6e650001000a687474703a2f2f663a36"
          + "0001000a687474703a2f2f633a3400fffffffffffffffe00000001000a687474703a2f2f643a3400"
          + "000000000001000000000000000300000000000003e90000000100016b00000000000003e8000200"
          + "00000000000001fffffffffffffffe0200000001a13b8600";

  private static final KeyRange RANGE =
      new KeyRange("default", Bytes.utf8("a"), Bytes.wrap(new byte[1]));

  /// Commands since the release that knows users.
  private static final List<ClusterCommand> USER_COMMANDS =
      List.of(
          new AuthCommand.AddUser("root", Optional.of("hash")),
          new AuthCommand.GrantRole("root", "root"),
          new AuthCommand.Enable(Bytes.utf8("secret")),
          new AuthCommand.AddUser("ann", Optional.empty()),
          new AuthCommand.AddUser("bob", Optional.of("h")),
          new AuthCommand.ChangePassword("bob", "i"),
          new AuthCommand.DeleteUser("bob"),
          new AuthCommand.AddRole("r"),
          new AuthCommand.AddRole("s"),
          new AuthCommand.DeleteRole("s"),
          new AuthCommand.GrantRole("ann", "r"),
          new AuthCommand.RevokeRole("ann", "r"),
          new AuthCommand.GrantPermission("r", Permission.READ_WRITE, RANGE),
          new AuthCommand.GrantPermission("r", Permission.READ, KeyRange.oneKey("k", RANGE.key())),
          new AuthCommand.RevokePermission("r", KeyRange.oneKey("k", RANGE.key())),
          new AlarmCommand(new Alarm(1, AlarmList.Type.NOSPACE), true),
          new AlarmCommand(new Alarm(-2, AlarmList.Type.CORRUPT), true),
          new AlarmCommand(new Alarm(1, AlarmList.Type.NOSPACE), false));

  @Test
  void commands_can_be_encoded_and_decoded() throws IOException {
    for (ClusterCommand command : COMMANDS) {
      assertThat(ClusterCommand.decode(command.encode())).isEqualTo(command);
    }
    for (ClusterCommand command : USER_COMMANDS) {
      assertThat(ClusterCommand.decode(command.encode())).isEqualTo(command);
    }
    AuthCommand disable = new AuthCommand.Disable();
    assertThat(ClusterCommand.decode(disable.encode())).isEqualTo(disable);
  }

  @Test
  void the_encoding_of_commands_about_users_does_not_change() {
    assertThat(USER_COMMANDS.stream().map(each -> hex(each.encode().toArray())))
        .containsExactly(
            "044200000004726f6f74010000000468617368",
            "044500000004726f6f7400000004726f6f74",
            "044000000006736563726574",
            "044200000003616e6e00",
            "044200000003626f62010000000168",
            "044400000003626f620000000169",
            "044300000003626f62",
            "04470000000172",
            "04470000000173",
            "04480000000173",
            "044500000003616e6e0000000172",
            "044600000003616e6e0000000172",
            "04490000000172020000000764656661756c7400000001610000000100",
            "0449000000017200000000016b000000016100000000",
            "044a0000000172000000016b000000016100000000",
            "0461000000000000000101",
            "0461fffffffffffffffe02",
            "0460000000000000000101");
  }

  @Test
  void a_snapshot_with_users_has_a_format_of_its_own() throws IOException {
    ClusterState state = new ClusterState();
    for (int i = 0; i < USER_COMMANDS.size(); i++) {
      state.apply(i + 1, USER_COMMANDS.get(i).encode());
    }
    byte[] snapshot = snapshot(state);
    assertThat(hex(snapshot))
        .isEqualTo(
            "050000000000000000000000000000000000000000000003e70000000000000001ffffffffffffff"
                + "fe0201000000000000000f000000067365637265740000000200000003616e6e0000000000000000"
                + "040000000000000004726f6f7401000000046861736800000000000000020000000100000004726f"
                + "6f74000000010000000172000000010000000764656661756c740000000161000000010002");
    ClusterState loaded = new ClusterState();
    loaded.load(new ByteArrayInputStream(snapshot)).run();
    assertThat(loaded.auth()).isEqualTo(state.auth());
    assertThat(loaded.alarms()).isEqualTo(state.alarms());
  }

  /// Members of earlier releases read it as long as nobody uses users or alarms.
  @Test
  void a_snapshot_without_users_and_alarms_has_the_earlier_format() throws IOException {
    ClusterState state = new ClusterState();
    state.load(new ByteArrayInputStream(HexFormat.of().parseHex(SNAPSHOT))).run();
    assertThat(state.members()).hasSize(2);
    assertThat(state.auth()).isEqualTo(AuthState.INITIAL);
    assertThat(hex(snapshot(state))).isEqualTo(SNAPSHOT);
    Alarm alarm = new Alarm(1, AlarmList.Type.NOSPACE);
    state.apply(20, new AlarmCommand(alarm, true).encode());
    assertThat(hex(snapshot(state))).startsWith("05");
    state.apply(21, new AlarmCommand(alarm, false).encode());
    assertThat(hex(snapshot(state))).isEqualTo(SNAPSHOT);
  }

  private static byte[] snapshot(ClusterState state) throws IOException {
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    state.view().writeTo(snapshot);
    return snapshot.toByteArray();
  }

  @Test
  void the_encoding_of_commands_does_not_change() {
    assertThat(COMMANDS.stream().map(each -> hex(each.encode().toArray())))
        .containsExactly(
            "04010000000200000000000000010002c3bc0002000a687474703a2f2f613a31000a687474703a2f"
                + "2f623a320001000a687474703a2f2f633a3300fffffffffffffffe00000001000a687474703a2f2f"
                + "643a34000001",
            "0402000000000000000100036f6e650001000a687474703a2f2f633a34",
            "04030000000000000001000000000000000300000001000a687474703a2f2f653a35000001000000"
                + "0401",
            "04040000000000000003000000000000000300",
            "0405000000000000000400000000000000010001000a687474703a2f2f663a36",
            "04060000000000000005fffffffffffffffe01",
            "042000016b00020000000000000001fffffffffffffffe0200000001a13b86000000000901",
            "042000016c0001000000000000000101ffffffffffffffff00000009",
            "042100016c00000000000003e9",
            "042100016d");
  }

  @Test
  void the_encoding_of_snapshots_and_cluster_information_does_not_change() throws IOException {
    ClusterState state = new ClusterState();
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < COMMANDS.size(); i++) {
      answers.add(state.apply(i + 1, COMMANDS.get(i).encode()).getClass().getSimpleName());
    }
    assertThat(answers).contains("Members", "Changed");
    assertThat(hex(snapshot(state))).isEqualTo(SNAPSHOT);
    assertThat(
            hex(
                new ClusterInfo(5, "raft", true, List.of(ONE), Optional.empty())
                    .encode()
                    .toArray()))
        .isEqualTo(
            "040000000000000005000472616674010000000100000000000000010002c3bc0002000a68747470"
                + "3a2f2f613a31000a687474703a2f2f623a320001000a687474703a2f2f633a3300");
  }

  /// Earlier releases do not send from which backup they were restored, and do not read it.
  @Test
  void cluster_information_may_name_a_backup() throws IOException {
    ClusterInfo restored =
        new ClusterInfo(
            5, "raft", false, List.of(ONE), Optional.of(new RestoredFrom("a.db", "revision 7")));
    assertThat(ClusterInfo.decode(restored.encode())).isEqualTo(restored);
    ClusterInfo other = new ClusterInfo(5, "raft", false, List.of(ONE), Optional.empty());
    assertThat(ClusterInfo.decode(other.encode())).isEqualTo(other);
    assertThat(restored.encode().slice(0, other.encode().length())).isEqualTo(other.encode());
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
