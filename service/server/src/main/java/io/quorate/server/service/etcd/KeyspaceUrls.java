package io.quorate.server.service.etcd;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.Addresses;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.ServerUrl;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Asks the members for their addresses of a keyspace (`--listen-keyspace-urls`). These are flags,
/// so they are not in the replicated member list. Thread-safe.
public final class KeyspaceUrls {
  private static final String METHOD = "keyspace-urls";
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Set<String> WILDCARD_HOSTS = Set.of("0.0.0.0", "::", "[::]");

  private record Key(long member, String keyspace) {}

  private final MemberCalls calls;
  private final Supplier<List<MemberVersion>> versions;

  /// The last response of each member, which stands in while it is down.
  private final Map<Key, List<String>> known = new ConcurrentHashMap<>();

  public KeyspaceUrls(Addresses own, MemberCalls calls, Supplier<List<MemberVersion>> versions) {
    this.versions = versions;
    this.calls = calls;
    calls.serve(
        METHOD, (_, name, respond) -> respond.accept(Bytes.utf8(lines(own, name.toUtf8()))));
  }

  private static String lines(Addresses own, String keyspace) {
    return own.listenKeyspaces().stream()
        .filter(address -> address.keyspace().equals(keyspace))
        .flatMap(address -> advertised(address.url(), own))
        .map(Object::toString)
        .distinct()
        .collect(Collectors.joining("\n"));
  }

  /// The hosts of `--advertise-client-urls` replace a wildcard.
  private static Stream<ServerUrl> advertised(ServerUrl url, Addresses own) {
    if (url instanceof HttpUrl(boolean tls, String host, int port)
        && WILDCARD_HOSTS.contains(host)) {
      return own.advertiseClients().stream()
          .filter(HttpUrl.class::isInstance)
          .map(HttpUrl.class::cast)
          .map(client -> new HttpUrl(tls, client.host(), port));
    }
    return Stream.of(url);
  }

  /// Calls `done` when each member has responded or timed out.
  void refresh(String keyspace, List<Member> members, Runnable done) {
    AtomicInteger open = new AtomicInteger(members.size() + 1);
    Runnable ended =
        () -> {
          if (open.decrementAndGet() == 0) {
            done.run();
          }
        };
    for (Member member : members) {
      if (!canBeAsked(member.id())) {
        ended.run();
        continue;
      }
      calls.call(
          new NodeId(member.id()),
          METHOD,
          Bytes.utf8(keyspace),
          TIMEOUT,
          outcome -> {
            if (outcome instanceof Outcome.Done(var lines, _)) {
              known.put(new Key(member.id(), keyspace), lines.toUtf8().lines().toList());
            }
            ended.run();
          });
    }
    ended.run();
  }

  /// False for a member that is known to run a release before 0.5.
  boolean canBeAsked(long member) {
    return versions.get().stream()
        .filter(version -> version.id().value() == member)
        .flatMap(version -> version.release().stream())
        .allMatch(ClusterState::supportsPlacement);
  }

  /// Empty if the member has no address of this keyspace, or has never responded.
  List<String> of(long member, String keyspace) {
    return known.getOrDefault(new Key(member, keyspace), List.of());
  }
}
