package io.quorate.server.flags;

import io.quorate.bytes.JsonText;

/// The etcd version with which this server is compatible. Some clients use it to decide which
/// features they can use.
public final class EtcdVersion {
  public static final String SERVER = "3.6.5";

  /// The version of the storage and of the cluster as a whole: the server's version without the
  /// patch level.
  public static final String CLUSTER = "3.6.0";

  /// The version of the cluster as metrics and the answers about downgrades show it.
  public static final String MINOR = "3.6";

  public static final String STORAGE = "3.6.0";

  /// All of them as JSON, for the page `/version`.
  public static final String PAGE =
      JsonText.object()
          .with("etcdserver", SERVER)
          .with("etcdcluster", CLUSTER)
          .with("storage", STORAGE)
          .toString();

  private EtcdVersion() {}
}
