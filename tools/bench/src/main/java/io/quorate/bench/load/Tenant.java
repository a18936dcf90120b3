package io.quorate.bench.load;

import io.quorate.client.Credentials;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// The owner of a part of the objects of a [KubernetesLoad]. Its keys begin with its name on every
/// server, so that Quorate and etcd get the same requests.
///
/// @param name of its keyspace and of its user
public record Tenant(String name, Access access) {
  /// The only tenant of a cluster. Its keys have no prefix.
  public static final Tenant DEFAULT = new Tenant("default", Access.DEFAULT);

  /// How the requests of a tenant reach its keys.
  public enum Access {
    /// They use the default keyspace.
    DEFAULT,

    /// They name the keyspace, which etcd ignores. All tenants share a connection to each member.
    KEYSPACE,

    /// They come from the tenant's user, over connections of its own.
    LOGIN
  }

  public static List<Tenant> numbered(int count, Access access) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(n -> new Tenant("tenant-" + n, access))
        .toList();
  }

  public String prefix() {
    return access == Access.DEFAULT ? "" : "/" + name;
  }

  public Credentials credentials() {
    return new Credentials(name, "password of " + name);
  }

  /// @param shared the client of this member for tenants without a user
  EtcdClient client(Endpoint member, EtcdClient shared, Duration timeout) {
    return switch (access) {
      case DEFAULT -> shared;
      case KEYSPACE -> shared.inKeyspace(name);
      case LOGIN -> EtcdClient.of(member.withCredentials(credentials()), timeout);
    };
  }
}
