package io.quorate.server.flags;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The ids of a cluster and its founders, computed in the same way as in etcd. All members compute
/// the same ids without communication, and etcd with the same flags computes them too.
///
/// The id of a member is the first eight bytes of the SHA-1 hash of its sorted peer addresses and
/// the token. The cluster id is computed likewise from the member ids in ascending order. Ids are
/// unsigned. Founders may have [drawn their ids][InitialCluster#drawnIds] instead.
public record ClusterIds(long clusterId, SortedMap<String, Long> memberIds) {
  public ClusterIds {
    memberIds = Collections.unmodifiableSortedMap(new TreeMap<>(memberIds));
  }

  public static ClusterIds of(InitialCluster cluster) {
    if (!cluster.drawnIds().isEmpty()) {
      return of(cluster.drawnIds());
    }
    var memberIds = new TreeMap<String, Long>();
    cluster
        .members()
        .forEach((name, urls) -> {
          var text = new StringBuilder();
          urls.forEach(text::append);
          text.append(cluster.token());
          memberIds.put(name, id(text.toString().getBytes(StandardCharsets.UTF_8)));
        });
    return of(memberIds);
  }

  /// The cluster of founders that have these ids.
  public static ClusterIds of(SortedMap<String, Long> memberIds) {
    ByteBuffer ascending = ByteBuffer.allocate(Long.BYTES * memberIds.size());
    memberIds.values().stream().sorted(Long::compareUnsigned).forEach(ascending::putLong);
    return new ClusterIds(id(ascending.array()), memberIds);
  }

  private static long id(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Java platforms must support SHA-1", e);
    }
  }
}
