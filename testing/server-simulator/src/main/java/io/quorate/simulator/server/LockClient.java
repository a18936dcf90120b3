package io.quorate.simulator.server;

import io.quorate.client.KeyValue;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Acquires locks and wins elections. It repeats its calls at other members, also while it holds
/// the lock, and gives up earlier calls sooner or later, as a client does whose connections break.
final class LockClient extends KeyspaceClient {
  private static final String KEYSPACE = "default";
  private static final int LOCKS = 2;

  /// Longer than any run, so that only the client ends the lease.
  private static final Duration TTL = Duration.ofHours(1);

  private static final int REPEAT_MILLIS_MAX = 800;
  private static final int GIVE_UP_MILLIS_MAX = 1500;
  private static final int HOLD_MILLIS_MAX = 300;
  private static final int RETRY_MILLIS_MAX = 300;

  /// One of this number of releases is the last one with the same lease.
  private static final int LAST_RELEASES = 3;

  private static final Rule LEASES_LAST = new Rule("LeasesNeverEndEarly");

  private final LockHolders holders;
  private long lease;

  /// Of the cluster that has granted the lease.
  private KeyspaceHistory cluster;

  /// The leases that it has revoked. A restored cluster may have them again, and with them keys in
  /// the queues of locks.
  private final List<Long> former = new ArrayList<>();

  LockClient(ServerWorld world, LockHolders holders) {
    super(world, 300);
    this.holders = holders;
    this.cluster = world.history();
  }

  @Override
  void act() {
    if (lease == 0) {
      long id = 1 + random.nextLong(Long.MAX_VALUE - 1);
      repeat(
          Request.grantLease(id, TTL),
          _ -> {
            lease = id;
            cluster = world.history();
            new Attempt().call();
          });
    } else {
      new Attempt().call();
    }
  }

  /// The cluster was restored from a backup.
  void restored() {
    former.forEach(id -> repeat(Request.revokeLease(id), _ -> {}));
  }

  private void revoke() {
    long ended = lease;
    lease = 0;
    former.add(ended);
    repeat(Request.revokeLease(ended), _ -> scheduleNext());
  }

  /// Sends a request to one server after another until it succeeds, or has succeeded before.
  private <A> void repeat(Request<A> request, Consumer<Reply<A>> done) {
    Runnable again = () -> world.after(RETRY_MILLIS_MAX, () -> repeat(request, done));
    boolean asked =
        world.ask(
            request,
            KEYSPACE,
            reply -> {
              if (reply.isOk() || isSettled(reply)) {
                done.accept(reply);
              } else {
                again.run();
              }
            });
    if (!asked) {
      again.run();
    }
  }

  /// Whether an earlier attempt has granted or revoked the lease.
  private static boolean isSettled(Reply<?> reply) {
    return reply.message().contains("lease already exists") || hasNoLease(reply);
  }

  private static boolean hasNoLease(Reply<?> reply) {
    return reply.message().contains("lease not found");
  }

  /// One lock, from the first call to its release.
  private final class Attempt {
    private final String lock = "lock" + random.nextInt(LOCKS);
    private final Request<String> request =
        random.nextBoolean()
            ? Request.lock(lock, lease)
            : Request.campaign(lock, lease, "v" + lease);
    private final List<Runnable> calls = new ArrayList<>();
    private Optional<String> held = Optional.empty();
    private boolean over;

    /// Calls any server, and repeats that at another one unless the client gets the lock.
    void call() {
      if (over) {
        return;
      }
      if (cluster != world.history() && random.nextInt(LAST_RELEASES) == 0) {
        end();
        return;
      }
      send();
      world.after(
          random.nextBoolean() ? HOLD_MILLIS_MAX : REPEAT_MILLIS_MAX,
          () -> {
            if (held.isEmpty()) {
              call();
            }
          });
    }

    private void send() {
      world
          .anyServer()
          .map(server -> world.ask(server, request, KEYSPACE, this::answered))
          .ifPresent(calls::add);
    }

    private void answered(Reply<String> reply) {
      world.count("locks: " + reply.code());
      if (held.isPresent() || over) {
        return;
      }
      if (hasNoLease(reply)) {
        LEASES_LAST.require(cluster != world.history(), "lease %d has ended", lease);
        end();
      }
      if (reply.answer().isEmpty()) {
        return;
      }
      String key = reply.answer().get();
      held = Optional.of(key);
      holders.acquired(lock, key);
      if (random.nextBoolean()) {
        send(); // the connection broke before the answer arrived
      }
      // At once, an earlier call may be just about to get the lock, too.
      long millisMax = random.nextBoolean() ? 1 : GIVE_UP_MILLIS_MAX;
      calls.forEach(giveUp -> world.after(millisMax, giveUp));
      world.after(HOLD_MILLIS_MAX, () -> check(key));
    }

    /// Another client of a restored cluster may wait for a key that the backup has of this lease.
    private void end() {
      over = true;
      calls.forEach(Runnable::run);
      revoke();
    }

    private void check(String key) {
      boolean asked =
          world.ask(
              Request.get(key),
              KEYSPACE,
              reply -> {
                if (reply.answer().isPresent()) {
                  Optional<KeyValue> own = reply.answer().get().first();
                  if (own.isEmpty()) {
                    holders.lost(lock, key);
                  } else {
                    holders.hasToken(lock, key, own.get().createRevision());
                  }
                }
                release(key);
              });
      if (!asked) {
        release(key);
      }
    }

    /// Calls that are still open would enter the queue again, so the client gives them up first.
    private void release(String key) {
      over = true;
      holders.released(lock, key);
      calls.forEach(Runnable::run);
      if (random.nextInt(LAST_RELEASES) == 0 || isStopped()) {
        revoke();
      } else {
        repeat(Request.unlock(key), _ -> scheduleNext());
      }
    }
  }
}
