package io.quorate.server.service.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.WatchCancelRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchProgressRequest;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchPositionTest {
  private static final WatchRequest CREATE =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setWatchId(7))
          .build();
  private static final WatchRequest CANCEL =
      WatchRequest.newBuilder()
          .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(7))
          .build();
  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  private final WatchPosition position = new WatchPosition();

  private static WatchResponse.Builder at(long revision) {
    return WatchResponse.newBuilder()
        .setWatchId(7)
        .setHeader(ResponseHeader.newBuilder().setRevision(revision));
  }

  private boolean receive(WatchResponse.Builder response) {
    return position.onResponse(
        WatchMessage.MARSHALLER.parse(response.build().toByteString().newInput()));
  }

  @Test
  void requests_stay_until_their_responses_and_then_hold_no_memory() {
    List.of(CREATE, CANCEL, PROGRESS, CREATE).forEach(position::onRequest);
    receive(at(5).setCreated(true));
    assertThat(position.unanswered()).containsExactly(CANCEL, PROGRESS, CREATE);
    assertThat(position.bytes()).isPositive();

    receive(at(5).setCanceled(true));
    receive(at(5).setWatchId(-1));
    receive(at(5).setWatchId(-1).setCreated(true).setCanceled(true));
    assertThat(position.unanswered()).isEmpty();
    assertThat(position.bytes()).isZero();
  }

  @Test
  void fragments_are_counted_from_a_revision_that_no_report_moves() {
    position.onRequest(CREATE);
    receive(at(5).setCreated(true));
    WatchResponse.Builder fragment = at(9).setFragment(true);
    fragment.addEventsBuilder().getKvBuilder().setModRevision(6);
    receive(fragment);
    assertThat(receive(at(8).setCompactRevision(WatchMessage.POSITION_MARK))).isFalse();

    ResumedWatchers resumed = ResumedWatchers.decode(position.encode());
    assertThat(resumed.receivedEvents()).isOne();
    assertThat(resumed.watchers().getFirst().request().from()).isEqualTo(6);
  }

  @Test
  void a_watcher_of_another_history_is_never_resumed() {
    position.onRequest(CREATE);
    assertThat(receive(at(0).setCompactRevision(WatchMessage.STALE_MARK))).isFalse();
    receive(at(5).setCreated(true));
    assertThat(position.isResumable()).isFalse();

    receive(at(0).setCanceled(true).setCompactRevision(5));
    assertThat(position.isResumable()).isTrue();
  }
}
