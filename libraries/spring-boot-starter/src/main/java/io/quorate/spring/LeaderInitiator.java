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
///
/// A stop ends the term at once, so that jobs can end early. The leader keeps its key until the
/// [Resignation], so that no successor begins while they run.
final class LeaderInitiator implements SmartLifecycle {
  private final EtcdClient client;
  private final QuorateProperties.Leader settings;
  private final String role;
  private final Bytes id;
  private final ApplicationEventPublisher events;
  private final Resignation resignation;
  private volatile @Nullable Candidacy running;

  LeaderInitiator(
      EtcdClient client,
      QuorateProperties.Leader settings,
      ApplicationEventPublisher events,
      Resignation resignation) {
    this.client = client;
    this.settings = settings;
    this.role = Objects.requireNonNull(settings.role());
    this.id = Bytes.utf8(Objects.requireNonNullElse(settings.id(), UUID.randomUUID().toString()));
    this.events = events;
    this.resignation = resignation;
  }

  @Override
  public void start() {
    Candidacy candidacy = new Candidacy();
    String name = settings.prefix() + QuorateLockRegistry.escape(role);
    LeaderLatch latch = client.leaderLatch(name, id, settings.ttl(), candidacy);
    running = candidacy;
    candidacy.latch.complete(latch);
  }

  /// Stops only this bean, so there are no jobs to wait for. The context calls the other method.
  @Override
  public void stop() {
    Candidacy candidacy = running;
    running = null;
    if (candidacy != null) {
      candidacy.latch.join().close();
    }
  }

  @Override
  public void stop(Runnable stopped) {
    Candidacy candidacy = running;
    running = null;
    if (candidacy == null) {
      stopped.run();
    } else {
      resignation.defer(candidacy::resign);
      candidacy.revoke(stopped);
    }
  }

  @Override
  public boolean isRunning() {
    return running != null;
  }

  /// The time from one start until the resignation.
  private final class Candidacy implements LeaderLatch.Listener {
    /// The latch may win before [#start] has got it.
    private final CompletableFuture<LeaderLatch> latch = new CompletableFuture<>();

    private final CompletableFuture<Void> revoked = new CompletableFuture<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile boolean isStopping;
    private volatile @Nullable Thread publishing;
    private long token;

    /// Closes the latch on another thread, so that Spring's timeout of the shutdown applies. A
    /// listener that has called `System.exit` never returns.
    void revoke(Runnable then) {
      isStopping = true;
      if (Thread.currentThread().equals(publishing)) {
        latch.join().close(); // the latch does not wait for a listener that closes it
        then.run();
        return;
      }
      var unused = revoked.thenRun(then);
      Runnable close =
          () -> {
            latch.join().close();
            revoked.complete(null); // a candidate that does not lead gets no event
          };
      Thread thread = new Thread(close, "quorate-leader-stop-" + role);
      thread.setDaemon(true);
      thread.start();
    }

    /// Waits until the latch has left the election, unless a listener still holds its thread.
    void resign() {
      drained.complete(null);
      if (revoked.isDone()) {
        latch.join().close();
      }
    }

    @Override
    public void gained(long fencingToken) {
      publishing = Thread.currentThread();
      token = fencingToken;
      events.publishEvent(new OnGrantedEvent(LeaderInitiator.this, term(), role));
    }

    @Override
    public void lost() {
      try {
        events.publishEvent(new OnRevokedEvent(LeaderInitiator.this, term(), role));
      } finally {
        if (isStopping) {
          revoked.complete(null);
          drained.join(); // the latch resigns when this method returns
        }
      }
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
