package io.quorate.spring;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.LeaderLatch;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/// Publishes what a [LeaderLatch] tells as events, from the latch's thread. It starts after all
/// other beans and stops before them, so they run whenever the application leads.
final class LeaderInitiator implements SmartLifecycle {
  private final EtcdClient client;
  private final QuorateProperties.Leader settings;
  private final String role;
  private final Bytes id;
  private final ApplicationEventPublisher events;
  private volatile @Nullable LeaderLatch running;
  private volatile @Nullable Thread publishing;

  LeaderInitiator(
      EtcdClient client, QuorateProperties.Leader settings, ApplicationEventPublisher events) {
    this.client = client;
    this.settings = settings;
    this.role = Objects.requireNonNull(settings.role());
    this.id = Bytes.utf8(Objects.requireNonNullElse(settings.id(), UUID.randomUUID().toString()));
    this.events = events;
  }

  @Override
  public void start() {
    Publisher publisher = new Publisher();
    String name = settings.prefix() + QuorateLockRegistry.escape(role);
    LeaderLatch latch = client.leaderLatch(name, id, settings.ttl(), publisher);
    running = latch;
    publisher.latch.complete(latch);
  }

  @Override
  public void stop() {
    LeaderLatch latch = running;
    running = null;
    if (latch != null) {
      latch.close();
    }
  }

  /// Stops on another thread, so that Spring's timeout of the shutdown applies. A listener that has
  /// called `System.exit` never returns, and the shutdown hook would wait for it for ever.
  @Override
  public void stop(Runnable stopped) {
    Runnable stop =
        () -> {
          stop();
          stopped.run();
        };
    if (Thread.currentThread().equals(publishing)) {
      stop.run(); // the latch does not wait for a listener that closes it
    } else {
      Thread thread = new Thread(stop, "quorate-leader-stop-" + role);
      thread.setDaemon(true);
      thread.start();
    }
  }

  @Override
  public boolean isRunning() {
    return running != null;
  }

  private final class Publisher implements LeaderLatch.Listener {
    /// The latch may win before [#start] has got it.
    private final CompletableFuture<LeaderLatch> latch = new CompletableFuture<>();

    private long token;

    @Override
    public void gained(long fencingToken) {
      publishing = Thread.currentThread();
      token = fencingToken;
      events.publishEvent(new OnGrantedEvent(LeaderInitiator.this, term(), role));
    }

    @Override
    public void lost() {
      events.publishEvent(new OnRevokedEvent(LeaderInitiator.this, term(), role));
    }

    private Term term() {
      return new Term(latch.join(), role, token);
    }
  }

  private record Term(LeaderLatch latch, String role, long fencingToken) implements FencedContext {
    @Override
    public boolean isLeader() {
      return latch.fencingToken().equals(OptionalLong.of(fencingToken));
    }

    @Override
    public void yield() {
      if (isLeader()) {
        latch.yieldLeadership();
      }
    }

    @Override
    public String getRole() {
      return role;
    }
  }
}
