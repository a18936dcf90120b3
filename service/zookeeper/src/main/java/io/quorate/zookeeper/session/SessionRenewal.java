package io.quorate.zookeeper.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/// Keeps the sessions alive whose clients were heard: asks the leader for all of them together.
///
/// If the leader does not answer, the other members may let a session end and give its locks to
/// others. So the connection is closed before that can happen, and the client goes to another
/// server.
///
/// Used on the node's thread.
final class SessionRenewal {
  /// A leader that takes a few seconds to answer must not cost all clients their connections. The
  /// question is repeated meanwhile, but more and more rarely, so after that a new one is better.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// So many sessions are renewed with one message.
  private static final int PART_MAX = 10_000;

  private final Leases leases;

  /// Clients without a connection that were heard after their last renewal.
  private final List<AttachedClient> departed = new ArrayList<>();

  /// The number of messages without an answer.
  private int unanswered;

  /// @param heard when the client was heard last, in nanoseconds
  private record Renewal(AttachedClient client, long heard) {}

  /// See [io.quorate.server.keyspace.KeyspaceLeases#renew].
  interface Leases {
    void renew(List<Long> sessions, Duration timeout, Consumer<Boolean> reply);
  }

  SessionRenewal(Leases leases) {
    this.leases = leases;
  }

  /// The connection of a client was closed. What was heard on it still renews the session.
  void depart(AttachedClient client) {
    departed.add(client);
  }

  /// To be called several times in the shortest timeout of a session.
  ///
  /// @param now in nanoseconds
  void tick(Collection<AttachedClient> clients, long now) {
    List<Renewal> due = new ArrayList<>();
    for (AttachedClient client : clients) {
      long heard = client.connection().heard();
      if (client.renewals().isAtRisk(now)) {
        client.connection().end("the leader does not renew its session in time");
      } else if (client.renewals().isDue(heard, now)) {
        due.add(new Renewal(client, heard));
      }
    }
    departed.removeIf(client ->
        !client.renewals().isDue(client.connection().heard(), now)
            || client.renewals().isTooLate(now));
    departed.forEach(client -> due.add(new Renewal(client, client.connection().heard())));
    if (unanswered == 0) {
      for (int from = 0; from < due.size(); from += PART_MAX) {
        renew(due.subList(from, Math.min(due.size(), from + PART_MAX)));
      }
    }
  }

  private void renew(List<Renewal> part) {
    unanswered++;
    leases.renew(
        part.stream().map(each -> each.client.session().id()).toList(),
        TIMEOUT,
        isRenewed -> {
          unanswered--;
          if (isRenewed) {
            part.forEach(each -> each.client.renewals().renewed(each.heard));
          }
        });
  }
}
