package io.quorate.zookeeperimport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.backup.TreeSurvey;
import io.quorate.backup.TreeSurvey.Identity;
import io.quorate.backup.TreeSurvey.Largest;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreePath;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Gathers a [TreeSurvey], znode by znode.
final class Surveyor {
  /// The objects of a znode in ZooKeeper's tree and in the converted one, without path and data.
  private static final int ZNODE_HEAP_BYTES = 500;

  /// Both trees have the path, and the parent has the name.
  private static final int PATH_COPIES = 3;

  private static final Pattern SHA1_DIGEST = Pattern.compile("[^:]*:[A-Za-z0-9+/]{27}=");

  private final Map<String, Identity> identities = new TreeMap<>();
  private Largest largestData = new Largest(TreePath.ROOT, 0);
  private Largest largestChildList = largestData;
  private long dataBytes;
  private long heapBytes;

  void add(String path, int dataLength, Collection<String> children, List<Acl> acl) {
    dataBytes += dataLength;
    heapBytes += ZNODE_HEAP_BYTES + (long) PATH_COPIES * path.length() + dataLength;
    if (dataLength > largestData.bytes()) {
      largestData = new Largest(path, dataLength);
    }
    long listBytes =
        children.stream()
            .mapToLong(name -> Integer.BYTES + (long) name.getBytes(UTF_8).length)
            .sum();
    if (listBytes > largestChildList.bytes()) {
      largestChildList = new Largest(path, listBytes);
    }
    acl.stream()
        .flatMap(entry -> withoutLogin(entry, path).stream())
        .distinct()
        .forEach(identity -> identities.merge(identity.name(), identity, Surveyor::sum));
  }

  /// Identities that are not supported come first.
  TreeSurvey survey() {
    return new TreeSurvey(
        dataBytes,
        largestData,
        largestChildList,
        identities.values().stream().sorted(Comparator.comparing(Identity::isSupported)).toList(),
        heapBytes);
  }

  private static Identity sum(Identity first, Identity next) {
    return new Identity(
        first.name(),
        first.znodes() + next.znodes(),
        first.example(),
        first.isSupported(),
        first.advice());
  }

  private static Optional<Identity> withoutLogin(Acl entry, String path) {
    String name = entry.scheme() + ":" + entry.id();
    return switch (entry.scheme()) {
      case "world", "ip" -> Optional.empty();
      case "digest" ->
          SHA1_DIGEST.matcher(entry.id()).matches()
              ? Optional.empty()
              : Optional.of(
                  new Identity(
                      "digest:" + entry.id().split(":", 2)[0],
                      1,
                      path,
                      false,
                      "cannot log in, because its hash is not SHA-1: change these ACLs"));
      case "x509" ->
          Optional.of(
              new Identity(
                  name,
                  1,
                  path,
                  true,
                  "needs --zookeeper-tls-listen and --trusted-ca-file, or the key stores in zoo.cfg"));
      case "sasl" -> Optional.of(new Identity(name, 1, path, true, saslAdvice(entry.id())));
      default ->
          Optional.of(
              new Identity(
                  name,
                  1,
                  path,
                  false,
                  "cannot log in, because its scheme is not supported: change these ACLs"));
    };
  }

  private static String saslAdvice(String user) {
    return user.contains("@")
        ? "needs --zookeeper-jaas-file or --zookeeper-kerberos-keytab"
        : "needs --zookeeper-jaas-file or --zookeeper-sasl-users-file; with Kerberos also the ensemble's kerberos.* and security.auth_to_local in zoo.cfg";
  }
}
