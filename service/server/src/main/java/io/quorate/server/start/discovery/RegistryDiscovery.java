package io.quorate.server.start.discovery;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Retry;
import io.quorate.client.ClientTls;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadLevel;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsFileException;
import io.quorate.server.flags.ClusterIds;
import io.quorate.server.flags.Discovery;
import io.quorate.server.flags.EtcdFlag;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.InitialCluster;
import io.quorate.server.flags.ServerOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the first members by keys in a running cluster, as etcd does (v3 discovery):
///
/// | key | value |
/// | --- | --- |
/// | `/_etcd/registry/TOKEN/_config/size` | number of first members; an operator sets it |
/// | `/_etcd/registry/TOKEN/members/ID` | `name=url,...`; each member sets its own |
///
/// When there are enough members, those whose keys were created first found the cluster.
final class RegistryDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryDiscovery.class);

  /// How often the keys are read while members are missing, or while the registry does not answer.
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofSeconds(1));

  private static final int PAUSES_BETWEEN_MESSAGES = 10;

  /// Errors that can end by themselves.
  private static final Set<String> TEMPORARY =
      Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED", "UNKNOWN");

  private final EtcdClient client;
  private final String endpoints;
  private final String sizeKey;
  private final Bytes membersPrefix;
  private int failures;

  private RegistryDiscovery(EtcdClient client, Discovery.Registry registry) {
    String prefix = "/_etcd/registry/" + registry.token();
    this.client = client;
    this.endpoints = String.join(",", registry.endpoints());
    this.sizeKey = prefix + "/_config/size";
    this.membersPrefix = Bytes.utf8(prefix + "/members/");
  }

  /// Registers this server and waits until all first members have done so.
  static Map<EtcdFlag, String> find(Discovery.Registry registry, ServerOptions options) {
    try (EtcdClient client = EtcdClient.of(endpoints(registry), registry.timeout())) {
      String members =
          new RegistryDiscovery(client, registry)
              .find(
                  options.name(),
                  options.addresses().advertisePeers(),
                  ownId(registry.token(), options));
      return Map.of(
          EtcdFlag.INITIAL_CLUSTER, members, EtcdFlag.INITIAL_CLUSTER_TOKEN, registry.token());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the discovery of the first members was interrupted", e);
    }
  }

  private static List<Endpoint> endpoints(Discovery.Registry registry) {
    Discovery.Access access = registry.access();
    try {
      Tls tls = ClientTls.load(access.authorities(), access.certificate(), access.trust());
      List<Endpoint> endpoints = new ArrayList<>();
      for (String text : registry.endpoints()) {
        boolean secure = text.startsWith("https://") || (access.tls() && !text.contains("://"));
        Endpoint plain = Endpoint.parse(text);
        Endpoint endpoint = secure ? plain.withTls(tls) : plain;
        endpoints.add(access.user().map(endpoint::withCredentials).orElse(endpoint));
      }
      return endpoints;
    } catch (IllegalArgumentException | TlsFileException e) {
      throw new FlagException("--discovery-endpoints: " + e.getMessage());
    }
  }

  /// The id that this server has in any new cluster with this token.
  private static long ownId(String token, ServerOptions options) {
    ClusterIds ids = ClusterIds.of(new InitialCluster(token, options.cluster().members()));
    return Optional.ofNullable(ids.memberIds().get(options.name())).orElseThrow();
  }

  private String find(String name, List<HttpUrl> advertised, long id) throws InterruptedException {
    Bytes key = Bytes.utf8(membersPrefix.toUtf8() + Long.toHexString(id));
    Bytes value =
        Bytes.utf8(
            HttpUrl.texts(advertised).stream()
                .map(url -> name + "=" + url)
                .collect(Collectors.joining(",")));
    int size = size();
    requirePlace(key, members(), size);
    var _ = retry(() -> client.put(key, value).orElseThrow());
    List<KeyValue> members = members();
    Retry polls = Retry.with(BACKOFF);
    while (members.size() < size) {
      if (polls.retries() % PAUSES_BETWEEN_MESSAGES == 0) {
        LOG.info(
            "waiting for other members: {} of {} have registered at {}",
            members.size(),
            size,
            endpoints);
      }
      polls.pause();
      members = members();
    }
    requirePlace(key, members, size);
    return joined(members.subList(0, size));
  }

  private int size() throws InterruptedException {
    String advice =
        "set it to the number of first members, as with 'etcdctl --endpoints=%s put %s 3'"
            .formatted(endpoints, sizeKey);
    String size =
        retry(() -> client.get(Bytes.utf8(sizeKey), ReadLevel.LINEARIZABLE))
            .first()
            .map(found -> found.value().toUtf8().strip())
            .orElseThrow(() ->
                new FlagException(
                    "the discovery service has no key %s: %s".formatted(sizeKey, advice)));
    if (!size.matches("[1-9][0-9]{0,2}")) {
      throw new FlagException(
          "the key %s of the discovery service is \"%s\": %s".formatted(sizeKey, size, advice));
    }
    return Integer.parseInt(size);
  }

  /// In the order of their registration.
  private List<KeyValue> members() throws InterruptedException {
    return retry(() -> client.getPrefix(membersPrefix, ReadLevel.LINEARIZABLE)).keyValues().stream()
        .sorted(Comparator.comparingLong(KeyValue::createRevision))
        .toList();
  }

  private void requirePlace(Bytes key, List<KeyValue> members, int size) {
    if (members.size() >= size
        && members.stream().limit(size).noneMatch(member -> member.key().equals(key))) {
      throw new FlagException(
          "%d other servers have registered below %s, so the cluster is complete: use another --discovery-token for a new cluster, or join this one with 'etcdctl member add'"
              .formatted(size, membersPrefix.toUtf8()));
    }
  }

  private static String joined(List<KeyValue> members) {
    Map<String, String> keys = new HashMap<>();
    for (KeyValue member : members) {
      String key = member.key().toUtf8();
      String value = member.value().toUtf8();
      int equals = value.indexOf('=');
      if (equals < 1) {
        throw new FlagException(
            "the key %s of the discovery service is \"%s\", which is not name=http://host:port: delete it"
                .formatted(key, value));
      }
      String name = value.substring(0, equals);
      String other = keys.put(name, key);
      if (other != null) {
        throw new FlagException(
            "two servers have registered with the name %s, as %s and %s: delete these keys, and start each server with its own --name"
                .formatted(name, other, key));
      }
    }
    return members.stream().map(member -> member.value().toUtf8()).collect(Collectors.joining(","));
  }

  /// As in etcd, a server tries again for as long as the discovery service cannot be reached.
  private <T> T retry(Retry.Attempt<T> request) throws InterruptedException {
    return Retry.with(BACKOFF)
        .call(
            request,
            error -> {
              if (error instanceof EtcdException failed) {
                requireTemporary(failed.failure());
              }
              return error instanceof EtcdException;
            });
  }

  private void requireTemporary(Failure failure) {
    if (!TEMPORARY.contains(failure.code())) {
      throw new IllegalStateException(
          "the discovery service at %s refuses a request: %s".formatted(endpoints, failure));
    }
    if (failures++ % PAUSES_BETWEEN_MESSAGES == 0) {
      LOG.warn("the discovery service at {} fails; trying again: {}", endpoints, failure);
    }
  }
}
