package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_stopping_leader_keeps_its_key_until_its_job_has_ended(boolean awaitsTermination) {
    Events events = new Events();
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.setWaitForTasksToCompleteOnShutdown(awaitsTermination);
    scheduler.setAwaitTerminationSeconds(awaitsTermination ? 30 : 0);
    CompletableFuture<Boolean> hadKey = new CompletableFuture<>();
    Contexts.starter()
        .withPropertyValues("quorate.leader.role=reports")
        .withBean(Events.class, () -> events)
        .withBean(ThreadPoolTaskScheduler.class, () -> scheduler)
        .run(_ -> {
          events.next(OnGrantedEvent.class);
          CompletableFuture<Void> begun = new CompletableFuture<>();
          var _ =
              scheduler.submit(() -> {
                begun.complete(null);
                events.next(OnRevokedEvent.class);
                Thread.sleep(500); // the rest of the job
                return hadKey.complete(hasLeader());
              });
          begun.get(30, TimeUnit.SECONDS);
        });
    assertThat(hadKey).isCompletedWithValue(true);
    assertThat(hasLeader()).isFalse();
  }

  @Test
  void a_stopped_context_resigns_and_campaigns_again_after_a_start() {
    Events events = new Events();
    Contexts.starter()
        .withPropertyValues("quorate.leader.role=reports")
        .withBean(Events.class, () -> events)
        .run(context -> {
          events.next(OnGrantedEvent.class);
          context.stop();
          events.next(OnRevokedEvent.class);
          assertThat(hasLeader()).isFalse();
          context.start();
          events.next(OnGrantedEvent.class);
        });
  }

  private static boolean hasLeader() {
    return Contexts.SERVER.client().leader(Bytes.utf8("leaders/reports")).isPresent();
  }

  /// A listener that calls `System.exit` waits for the shutdown hook, which closes the context.
  @Test
  void a_listener_that_waits_for_the_end_of_the_context_does_not_prevent_it() throws Exception {
    CompletableFuture<Void> granted = new CompletableFuture<>();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    DefaultLifecycleProcessor impatient = new DefaultLifecycleProcessor();
    impatient.setTimeoutPerShutdownPhase(200);
    withListener(
            "exits",
            () -> {
              granted.complete(null);
              closed.orTimeout(10, TimeUnit.SECONDS).join();
            })
        .withBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> impatient)
        .run(_ -> granted.get(30, TimeUnit.SECONDS));

    assertThat(closed.complete(null)).isTrue();
  }

  @Test
  void a_listener_may_close_the_context() {
    CompletableFuture<ConfigurableApplicationContext> started = new CompletableFuture<>();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    withListener(
            "closes",
            () -> {
              started.join().close();
              closed.complete(null);
            })
        .run(context -> {
          started.complete(context.getSourceApplicationContext());
          assertThat(closed).succeedsWithin(Duration.ofSeconds(15));
        });
  }

  @Test
  void a_role_with_a_slash_has_an_election_of_its_own() {
    CompletableFuture<Void> inner = new CompletableFuture<>();
    CompletableFuture<Void> outer = new CompletableFuture<>();
    withListener("billing/eu", () -> inner.complete(null))
        .run(_ -> {
          inner.get(30, TimeUnit.SECONDS);
          withListener("billing", () -> outer.complete(null))
              .run(_ -> assertThat(outer).succeedsWithin(Duration.ofSeconds(10)));
        });
  }

  private static ApplicationContextRunner withListener(String role, Runnable whenGranted) {
    ApplicationListener<ApplicationEvent> listener =
        event -> {
          if (event instanceof OnGrantedEvent) {
            whenGranted.run();
          }
        };
    return Contexts.starter()
        .withPropertyValues("quorate.leader.role=" + role)
        .withInitializer(context -> context.addApplicationListener(listener));
  }

  @Test
  void without_a_role_there_is_no_election() {
    Contexts.starter().run(context -> assertThat(context).doesNotHaveBean(LeaderInitiator.class));
  }
}
