package io.quorate.cli.keys;

import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadOptions;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeStat;
import io.quorate.kv.tree.StoredZnode;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The stat and the ACL of a znode, for the web console.
///
/// @param stat by the names that `zkCli.sh` prints. The values are text, because JavaScript would
///   round the id of a session
record ZnodeReport(String mode, long ttlMillis, Map<String, String> stat, List<Grant> acl) {
  /// In the order of their bits.
  private static final List<String> PERMISSIONS =
      List.of("read", "write", "create", "delete", "admin");

  record Grant(String scheme, String id, List<String> permissions) {}

  /// Reads the other keys of a znode.
  ///
  /// @param options with the revision at which `found` was read
  static StoredZnode read(EtcdClient client, KeyValue found, ReadOptions options) {
    KeyRange metadata = KeyRange.prefix(StoredZnode.metadataPrefix(found.key()));
    return StoredZnode.decode(
        stored(found),
        client.get(metadata, options).keyValues().stream().map(ZnodeReport::stored).toList());
  }

  private static io.quorate.kv.KeyValue stored(KeyValue kv) {
    return new io.quorate.kv.KeyValue(
        kv.key(), kv.value(), kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
  }

  static ZnodeReport of(StoredZnode znode) {
    return new ZnodeReport(
        znode.mode().name(),
        znode.ttlMillis(),
        fields(znode.stat()),
        znode.acl().stream().map(ZnodeReport::grant).toList());
  }

  private static Map<String, String> fields(NodeStat stat) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("ctime", Instant.ofEpochMilli(stat.createdTime()).toString());
    fields.put("mtime", Instant.ofEpochMilli(stat.modifiedTime()).toString());
    fields.put("cZxid", "0x%x".formatted(stat.createdZxid()));
    fields.put("mZxid", "0x%x".formatted(stat.modifiedZxid()));
    fields.put("pZxid", "0x%x".formatted(stat.childrenZxid()));
    fields.put("dataVersion", Integer.toString(stat.version()));
    fields.put("cversion", Integer.toString(stat.childrenVersion()));
    fields.put("aclVersion", Integer.toString(stat.aclVersion()));
    fields.put("ephemeralOwner", "0x%x".formatted(stat.ephemeralOwner()));
    fields.put("dataLength", Integer.toString(stat.dataLength()));
    fields.put("numChildren", Integer.toString(stat.childCount()));
    return fields;
  }

  private static Grant grant(Acl acl) {
    return new Grant(
        acl.scheme(),
        acl.id(),
        IntStream.range(0, PERMISSIONS.size())
            .filter(bit -> (acl.permissions() & (1 << bit)) != 0)
            .mapToObj(PERMISSIONS::get)
            .toList());
  }
}
