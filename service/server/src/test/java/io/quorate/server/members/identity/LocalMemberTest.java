package io.quorate.server.members.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.net.NodeIdentity;
import io.quorate.net.NodeLoop;
import io.quorate.net.PeerListener;
import io.quorate.net.PeerNetwork;
import io.quorate.net.PeerOptions;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.FlagParser;
import io.quorate.server.flags.Invocation;
import io.quorate.server.flags.ServerOptions;
import io.quorate.wal.Identity;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A server without data that is configured as a founder, while the other founder is already
/// running.
class LocalMemberTest {
  private final NodeLoop loop = NodeLoop.start("other");
  private int port;
  private final PeerNetwork network;

  LocalMemberTest() {
    network =
        new PeerNetwork(
            loop,
            new NodeIdentity(1, 2, 3),
            PeerOptions.DEFAULTS,
            Tls.none(),
            new Random(1),
            (_, verdict) -> verdict.accept(Optional.of("nobody is admitted")),
            new Deaf());
  }

  @BeforeEach
  void listen() {
    port = loop.call(() -> network.bind("127.0.0.1", 0));
  }

  @AfterEach
  void close() {
    loop.call(() -> {
      network.close();
      return true;
    });
    loop.close();
  }

  @Test
  void a_founder_that_was_started_before_is_refused() {
    ServerOptions options = options();
    LocalMember place = LocalMember.founding(options);
    answer(place, new Member(place.self().value(), "a", List.of(), List.of(), false));
    assertThatThrownBy(() -> place.requireNew(options, Tls.none()))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining("member %x was started before as a", place.self().value())
        .hasMessageContaining("quorate rejoin --endpoints=... a'");
  }

  @Test
  void a_founder_that_starts_late_is_accepted() {
    ServerOptions options = options();
    LocalMember place = LocalMember.founding(options);
    assertThat(place.requireNew(options, Tls.none()))
        .as("the other knows nothing")
        .isEqualTo(place);
    answer(place, Member.added(place.self().value(), List.of(), false));
    assertThat(place.requireNew(options, Tls.none())).isEqualTo(place);
  }

  /// Its log would count for two votes if the other member still runs.
  @Test
  void the_data_of_another_founder_is_refused() {
    ServerOptions options = options();
    long cluster = options.ids().clusterId();
    long other = options.ids().memberIds().get("b");
    assertThatThrownBy(() -> LocalMember.of(new Identity(cluster, other, 1), options))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining("has the data of member b, but --name is a");
    long replaced = 77; // by 'quorate rejoin', which keeps the flags
    assertThat(LocalMember.of(new Identity(cluster, replaced, 1), options).self())
        .isEqualTo(new NodeId(replaced));
  }

  /// A member may be overloaded, and a follower may not know yet that this server was added.
  @Test
  void a_joining_server_asks_again() {
    Member self = Member.added(7, List.of("http://127.0.0.1:1"), false);
    ArrayDeque<Bytes> answers =
        new ArrayDeque<>(
            List.of(
                Bytes.EMPTY,
                new ClusterInfo(5, "raft", false, List.of(), Optional.empty()).encode(),
                new ClusterInfo(5, "raft", false, List.of(self), Optional.empty()).encode()));
    loop.call(() -> {
      network.answerInquiries(_ -> answers.remove());
      return true;
    });
    LocalMember place = LocalMember.joining(options(), Tls.none());
    assertThat(place.self()).isEqualTo(new NodeId(7));
    assertThat(place.cluster()).isEqualTo(5);
  }

  private void answer(LocalMember place, Member member) {
    ClusterInfo told =
        new ClusterInfo(place.cluster(), "raft", false, List.of(member), Optional.empty());
    loop.call(() -> {
      network.answerInquiries(_ -> told.encode());
      return true;
    });
  }

  private ServerOptions options() {
    List<String> flags =
        List.of(
            "--name=a",
            "--initial-advertise-peer-urls=http://127.0.0.1:1",
            "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:" + port);
    if (FlagParser.parse(flags, Map.of()) instanceof Invocation.Serve serve) {
      return ServerOptions.from(serve.flags());
    }
    throw new AssertionError(flags);
  }

  private static final class Deaf implements PeerListener {
    @Override
    public void received(long from, Parcel frame) {}

    @Override
    public void connected(long peer) {}

    @Override
    public void disconnected(long peer) {}

    @Override
    public void ended(long peer) {}
  }
}
