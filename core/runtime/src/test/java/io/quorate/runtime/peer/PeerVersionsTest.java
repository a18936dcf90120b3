package io.quorate.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Parcel;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage.Version;
import io.quorate.runtime.version.ClusterVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerVersionsTest {
  private static final NodeId PEER = new NodeId(2);

  private final List<Parcel> frames = new ArrayList<>();
  private boolean queueIsFull;
  private final PeerVersions versions =
      new PeerVersions(
          (_, frame) -> !queueIsFull && frames.add(frame), () -> ClusterVersion.LATEST);

  @Test
  void a_peer_without_an_answer_has_the_oldest_version() {
    assertThat(versions.of(PEER)).isZero();
  }

  @Test
  void a_new_connection_asks_for_the_version_in_a_frame_of_its_own() {
    versions.connected(PEER);
    assertThat(frames).hasSize(1);
    assertThat(PeerCodec.decode(frames.getFirst()))
        .containsExactly(new Version(Version.CURRENT, true));
  }

  @Test
  void only_requests_for_the_version_are_answered() {
    versions.received(PEER, new Version(1, true));
    versions.received(PEER, new Version(1, false));
    assertThat(versions.of(PEER)).isEqualTo(1);
    assertThat(frames).hasSize(1);
    assertThat(PeerCodec.decode(frames.getFirst()))
        .containsExactly(new Version(Version.CURRENT, false));
  }

  /// Otherwise the peer would take this node for the oldest release until the next connection.
  @Test
  void an_answer_that_does_not_fit_into_the_queue_is_sent_later() {
    queueIsFull = true;
    versions.received(PEER, new Version(1, true));
    versions.tellAgain(PEER);
    queueIsFull = false;
    versions.tellAgain(PEER);
    versions.tellAgain(PEER);
    assertThat(frames).hasSize(1);
  }

  @Test
  void a_downgraded_peer_is_detected_after_it_reconnects() {
    versions.received(PEER, new Version(1, false));
    versions.connected(PEER);
    assertThat(versions.of(PEER)).isZero();
  }

  @Test
  void a_peer_of_a_later_release_gets_messages_of_this_version() {
    versions.received(PEER, new Version(Version.CURRENT + 1, false));
    assertThat(versions.of(PEER)).isEqualTo(Version.CURRENT);
  }
}
