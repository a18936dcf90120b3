package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

class LeaderInitiatorTest {
  static final class Events {
    private final BlockingQueue<AbstractLeaderEvent> queue = new LinkedBlockingQueue<>();

    @EventListener
    void add(AbstractLeaderEvent event) {
      queue.add(event);
    }

    FencedContext next(Class<? extends AbstractLeaderEvent> type) throws InterruptedException {
      AbstractLeaderEvent event = queue.poll(30, TimeUnit.SECONDS);
      assertThat(event).isInstanceOf(type);
      assertThat(event.getRole()).isEqualTo("reports");
      return (FencedContext) event.getContext();
    }
  }

  @Test
  void each_term_is_granted_with_a_higher_token_and_is_revoked() throws Exception {
    Events events = new Events();
    Contexts.starter()
        .withPropertyValues("quorate.leader.role=reports", "quorate.leader.id=ada")
        .withBean(Events.class, () -> events)
        .run(_ -> {
          FencedContext first = events.next(OnGrantedEvent.class);
          assertThat(first.isLeader()).isTrue();
          assertThat(
                  Contexts.SERVER
                      .client()
                      .leader(Bytes.utf8("leaders/reports"))
                      .orElseThrow()
                      .value())
              .isEqualTo(Bytes.utf8("ada"));
          first.yield();
          assertThat(events.next(OnRevokedEvent.class).fencingToken())
              .isEqualTo(first.fencingToken());

          FencedContext second = events.next(OnGrantedEvent.class);
          assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
          first.yield();
          assertThat(first.isLeader()).isFalse();
          assertThat(second.isLeader()).isTrue();
        });
    assertThat(events.next(OnRevokedEvent.class).isLeader()).isFalse();
    assertThat(Contexts.SERVER.client().leader(Bytes.utf8("leaders/reports"))).isEmpty();
  }

  @Test
  void without_a_role_there_is_no_election() {
    Contexts.starter().run(context -> assertThat(context).doesNotHaveBean(LeaderInitiator.class));
  }
}
