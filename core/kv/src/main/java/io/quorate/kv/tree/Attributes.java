package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.util.List;

/// What a node keeps when its data change.
///
/// ```
/// attributes = created time, kind (u8), ttl, version of the permissions (u32), permissions
/// ```
///
/// @param createdTime Unix milliseconds
/// @param ttlMillis 0 unless the node has a TTL
/// @param acl empty if everybody may do everything
record Attributes(long createdTime, Kind kind, long ttlMillis, int aclVersion, List<Acl> acl) {
  private static final List<Acl> OPEN = List.of(Acl.OPEN);

  static final Attributes NONE = new Attributes(0, Kind.NORMAL, 0, 0, OPEN);

  /// When a node is deleted without a request of a client. Stored by position.
  enum Kind {
    /// Never, or with its session.
    NORMAL,
    /// After its last child.
    CONTAINER,
    /// When it has had no children and no changes for some time.
    WITH_TTL;

    private static final List<Kind> ALL = List.of(values());

    static Kind of(TreeChange.Mode mode) {
      return mode.hasTtl() ? WITH_TTL : mode == TreeChange.Mode.CONTAINER ? CONTAINER : NORMAL;
    }
  }

  Attributes {
    acl = acl.equals(OPEN) ? List.of() : List.copyOf(acl);
  }

  static Attributes of(TreeChange.Create create, long time, List<Acl> acl) {
    return new Attributes(
        time, Kind.of(create.mode()), create.mode().hasTtl() ? create.ttlMillis() : 0, 0, acl);
  }

  Attributes withAcl(List<Acl> other) {
    return new Attributes(createdTime, kind, ttlMillis, aclVersion + 1, other);
  }

  /// The permissions as clients see them.
  List<Acl> fullAcl() {
    return acl.isEmpty() ? OPEN : acl;
  }

  Bytes encode() {
    Encoder out = new Encoder();
    out.varint(createdTime).u8(Kind.ALL.indexOf(kind)).varint(ttlMillis).u32(aclVersion);
    TreeCodec.writeAcl(acl, out);
    return out.toBytes();
  }

  static Attributes decode(Bytes encoded) {
    Decoder<IllegalStateException> in = Decoder.of(encoded, IllegalStateException::new);
    return new Attributes(
        in.varint(), Kind.ALL.get(in.u8()), in.varint(), in.u32(), TreeCodec.readAcl(in));
  }
}
