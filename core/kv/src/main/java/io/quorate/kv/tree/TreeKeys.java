package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import java.util.HexFormat;
import java.util.Optional;

/// The keys of a tree. The path of a node is a key, and its value has what a change of the data
/// replaces. Everything else is in further keys, whose values are empty:
///
/// | key | means |
/// | --- | --- |
/// | `/a` | the node; attached to its session's lease if it is ephemeral |
/// | `\0/a\0+` | its version is the number of children ever created |
/// | `\0/a\0-` | its version is the number of children ever deleted |
/// | `\0/a\0=...` | ends with the encoded [Attributes] |
/// | `\0unused/a` | the node may be deleted while it is unused |
/// | `\0session/ID/...` | ends with the session's password; its revision is the current attachment |
/// | `\0quota/a\0...` | ends with the encoded [QuotaLimits] for `/a` |
/// | `\0bump/a` | its version is the largest bump of a restore in the top-level node `/a` ([SubtreePlan]) |
/// | `\0tree` | the keyspace contains a tree; its revisions tell of a restore ([Tree#markerAfterRestore]) |
///
/// Requests are decided by keys and the numbers of their versions, whose files are mirrored. So a
/// damaged value has no effect on what a request changes.
final class TreeKeys {
  static final Bytes TREE = Bytes.utf8("\0tree");

  static final Bytes QUOTAS = Bytes.utf8("\0quota");

  static final Bytes UNUSED = Bytes.utf8("\0unused");
  private static final String SESSION = "\0session/";
  static final Bytes SESSIONS = Bytes.utf8(SESSION);
  private static final int ID_DIGITS = 16;

  private static final int SEPARATOR = 0;
  private static final int CHILD_CREATED = '+';
  private static final int CHILD_DELETED = '-';
  private static final int ATTRIBUTES = '=';

  private TreeKeys() {}

  static Bytes node(String path) {
    return Bytes.utf8(path);
  }

  /// Whether a key is that of a node.
  static boolean isNode(Bytes key) {
    return key.at(0) == '/';
  }

  /// The first key that a node below this one can have.
  static Bytes firstChild(String path) {
    return path.equals(TreePath.ROOT) ? successor(node(path)) : node(path + "/");
  }

  /// The end of the keys of the nodes below this one.
  static Bytes endOfChildren(String path) {
    return endOfPrefix(node(path.equals(TreePath.ROOT) ? path : path + "/"));
  }

  // ---- keys that belong to a node

  /// The first key that can belong to a node besides its own one.
  static Bytes first(Bytes node) {
    return with(node, SEPARATOR, Bytes.EMPTY);
  }

  /// The end of the keys that belong to a node.
  static Bytes end(Bytes node) {
    return with(node, SEPARATOR + 1, Bytes.EMPTY);
  }

  /// The prefix of the keys that belong to the nodes below this one, which is not the root.
  static Bytes ofDescendants(String path) {
    return Bytes.utf8("\0" + path + "/");
  }

  static Bytes childCreated(Bytes node) {
    return with(node, SEPARATOR, Bytes.utf8("+"));
  }

  static Bytes childDeleted(Bytes node) {
    return with(node, SEPARATOR, Bytes.utf8("-"));
  }

  static Bytes attributes(Bytes node, Attributes attributes) {
    return with(node, SEPARATOR, new Encoder().u8(ATTRIBUTES).raw(attributes.encode()).toBytes());
  }

  private static Bytes with(Bytes node, int separator, Bytes rest) {
    return Encoder.ofLength(2 + node.length() + rest.length())
        .u8(0)
        .raw(node)
        .u8(separator)
        .raw(rest)
        .toBytes();
  }

  /// Notes what a key that belongs to a node tells about it.
  static void note(KeyValue kv, Node node) {
    Bytes key = kv.key();
    int at = node.key().length() + 2;
    switch (key.at(at)) {
      case CHILD_CREATED -> node.noteChildrenCreated(kv.version(), kv.modRevision());
      case CHILD_DELETED -> node.noteChildrenDeleted(kv.version(), kv.modRevision());
      case ATTRIBUTES -> node.noteAttributes(key.slice(at + 1, key.length() - at - 1));
      default -> throw new IllegalStateException("unknown key of a node: " + key);
    }
  }

  /// The attributes in a key that may be of any kind.
  static Optional<Attributes> attributesIn(Bytes key) {
    if (key.length() < 2 || !isNode(key.slice(1, 1))) {
      return Optional.empty();
    }
    int at = endOfPath(key);
    return key.at(at + 1) == ATTRIBUTES
        ? Optional.of(Attributes.decode(key.slice(at + 2, key.length() - at - 2)))
        : Optional.empty();
  }

  /// The path in a key that belongs to a node.
  static String pathIn(Bytes key) {
    return key.slice(1, endOfPath(key) - 1).toUtf8();
  }

  // ---- others

  static Bytes bump(String path) {
    return Bytes.utf8("\0bump" + path);
  }

  static Bytes unused(Bytes node) {
    return join(UNUSED, node);
  }

  /// The path of the node for which [#unused] has returned a key.
  static String unusedPath(Bytes key) {
    return key.slice(UNUSED.length(), key.length() - UNUSED.length()).toUtf8();
  }

  /// @param limits encoded; the key without them is the prefix of the one with them
  static Bytes quota(String path, Bytes limits) {
    return join(join(QUOTAS, Bytes.utf8(path + "\0")), limits);
  }

  /// The path in a key that [#quota] has returned.
  static String limitedIn(Bytes quota) {
    return quota.slice(QUOTAS.length(), endOfPath(quota) - QUOTAS.length()).toUtf8();
  }

  /// The limits in a key that [#quota] has returned.
  static Bytes limitsIn(Bytes quota) {
    int start = endOfPath(quota) + 1;
    return quota.slice(start, quota.length() - start);
  }

  private static int endOfPath(Bytes key) {
    int at = 1;
    while (key.at(at) != SEPARATOR) {
      at++;
    }
    return at;
  }

  static boolean isSession(Bytes key) {
    return key.startsWith(SESSIONS);
  }

  /// The session whose key this is.
  static long sessionIn(Bytes key) {
    return HexFormat.fromHexDigitsToLong(key.slice(SESSIONS.length(), ID_DIGITS).toUtf8());
  }

  static Bytes session(long session) {
    return Bytes.utf8(SESSION + HexFormat.of().toHexDigits(session) + "/");
  }

  static Bytes session(long session, Bytes password) {
    return join(session(session), password);
  }

  private static Bytes join(Bytes prefix, Bytes rest) {
    return Encoder.ofLength(prefix.length() + rest.length()).raw(prefix).raw(rest).toBytes();
  }

  static Bytes successor(Bytes key) {
    return join(key, Bytes.wrap(new byte[1]));
  }

  /// The end of the keys that begin with `prefix`, whose last byte is not 0xff.
  static Bytes endOfPrefix(Bytes prefix) {
    byte[] end = prefix.toArray();
    end[end.length - 1]++;
    return Bytes.wrap(end);
  }
}
