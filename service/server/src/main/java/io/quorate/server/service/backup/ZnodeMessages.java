package io.quorate.server.service.backup;

import com.google.protobuf.ByteString;
import io.quorate.api.keyspace.RestoredZnode;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeCounters;
import io.quorate.kv.tree.RestoredNode;
import io.quorate.kv.tree.TreeChange.Mode;
import io.quorate.server.base.rpc.RequestMapper;
import java.util.Optional;

/// Converts a [RestoredNode] to its protocol buffer and back.
final class ZnodeMessages {
  private ZnodeMessages() {}

  static RestoredZnode message(RestoredNode node) {
    RestoredZnode.Builder message =
        RestoredZnode.newBuilder()
            .setPath(node.path())
            .setKeepData(node.keepsData())
            .setContainer(node.mode() == Mode.CONTAINER)
            .setTtlMillis(node.ttlMillis())
            .setCreatedUnixMillis(node.createdTime())
            .setVersion(node.floor().version())
            .setAclVersion(node.floor().aclVersion())
            .setChildrenCreated(node.floor().childrenCreated());
    node.data().ifPresent(data -> message.setData(ByteString.copyFrom(data.asBuffer())));
    for (Acl acl : node.acl()) {
      message
          .addAclBuilder()
          .setPermissions(acl.permissions())
          .setScheme(acl.scheme())
          .setId(acl.id());
    }
    return message.build();
  }

  static RestoredNode node(RestoredZnode message) {
    Mode withoutTtl = message.getContainer() ? Mode.CONTAINER : Mode.PERSISTENT;
    return new RestoredNode(
        message.getPath(),
        message.getKeepData(),
        message.hasData() ? Optional.of(RequestMapper.bytes(message.getData())) : Optional.empty(),
        message.getAclList().stream()
            .map(acl -> new Acl(acl.getPermissions(), acl.getScheme(), acl.getId()))
            .toList(),
        message.getTtlMillis() > 0 ? Mode.PERSISTENT_WITH_TTL : withoutTtl,
        Math.max(0, message.getTtlMillis()),
        message.getCreatedUnixMillis(),
        new NodeCounters(
            message.getVersion(), message.getAclVersion(), message.getChildrenCreated()));
  }
}
