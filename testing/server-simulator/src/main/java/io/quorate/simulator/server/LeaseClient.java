package io.quorate.simulator.server;

import io.quorate.simulator.server.inprocess.Request;
import java.time.Duration;

/// Gets a lease, attaches a key to it, and renews it through any server. Sometimes it forgets that,
/// and the lease ends.
final class LeaseClient extends KeyspaceClient {
  private static final String KEYSPACE = "default";

  /// One of this number of renewals is the last one.
  private static final int LAST_RENEWALS = 8;

  private final LeasePromises promises;
  private long lease;
  private String key = "";
  private Duration ttl = Duration.ZERO;

  LeaseClient(ServerWorld world, LeasePromises promises) {
    super(world, 600);
    this.promises = promises;
  }

  @Override
  void act() {
    if (lease == 0) {
      grant();
    } else if (world.random().nextInt(LAST_RENEWALS) == 0) {
      lease = 0;
      scheduleNext();
    } else {
      renew();
    }
  }

  private void grant() {
    long id = 1 + world.random().nextLong(Long.MAX_VALUE - 1);
    ask(
        Request.grantLease(id, Duration.ofSeconds(1)),
        KEYSPACE,
        reply ->
            reply
                .answer()
                .ifPresentOrElse(
                    granted -> {
                      ttl = granted;
                      attach(id);
                    },
                    this::scheduleNext));
  }

  /// The promise begins with the confirmed put, but counts from the last renewal. So it is only
  /// recorded by renewals.
  private void attach(long granted) {
    String attached = "lease-" + granted;
    ask(
        Request.put(attached, "", granted),
        KEYSPACE,
        reply -> {
          if (reply.isOk()) {
            lease = granted;
            key = attached;
            world.count("leases");
          }
          scheduleNext();
        });
  }

  private void renew() {
    world.anyServer().ifPresent(this::renew);
    scheduleNext();
  }

  private void renew(SimulatedServer server) {
    Duration sent = world.world().time();
    String renewed = key;
    Duration period = ttl;
    long id = lease;
    server.execute(() ->
        server
            .services()
            .renewLease(
                KEYSPACE,
                id,
                left -> {
                  if (left.isPositive()) {
                    promises.renewed(renewed, sent, period);
                    world.count("renewals");
                  } else if (renewed.equals(key)) {
                    lease = 0;
                  }
                }));
  }
}
