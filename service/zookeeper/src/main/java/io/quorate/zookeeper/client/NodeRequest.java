package io.quorate.zookeeper.client;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeChange.Mode;
import io.quorate.zookeeper.wire.Operation;
import io.quorate.zookeeper.wire.RecordWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A request of one of ZooKeeper's clients.
///
/// @param record writes what follows the operation
public record NodeRequest(Operation operation, Consumer<RecordWriter> record) {
  /// The positions are ZooKeeper's flags.
  private static final List<Mode> FLAGS = List.of(Mode.values());

  /// The type of what ends the parts of a `multi`.
  private static final int END = -1;

  private static final int NO_ERROR = -1;
  private static final int RECURSIVE = 1;

  // ---- changes

  public static NodeRequest create(String path, Optional<Bytes> data, List<Acl> acl, Mode mode) {
    return new NodeRequest(
        Operation.CREATE, out -> out.string(path).buffer(data).acl(acl).int32(FLAGS.indexOf(mode)));
  }

  /// Creates an ordinary node that everybody may use.
  public static NodeRequest create(String path, Bytes data) {
    return create(path, Optional.of(data), List.of(Acl.OPEN), Mode.PERSISTENT);
  }

  public static NodeRequest setData(String path, Optional<Bytes> data, int version) {
    return new NodeRequest(Operation.SET_DATA, out -> out.string(path).buffer(data).int32(version));
  }

  public static NodeRequest setData(String path, Bytes data) {
    return setData(path, Optional.of(data), TreeChange.ANY_VERSION);
  }

  public static NodeRequest setAcl(String path, List<Acl> acl) {
    return new NodeRequest(
        Operation.SET_ACL, out -> out.string(path).acl(acl).int32(TreeChange.ANY_VERSION));
  }

  public static NodeRequest delete(String path) {
    return new NodeRequest(Operation.DELETE, out -> out.string(path).int32(TreeChange.ANY_VERSION));
  }

  /// Executes all changes, or none.
  public static NodeRequest multi(List<NodeRequest> changes) {
    return new NodeRequest(
        Operation.MULTI,
        out -> {
          for (NodeRequest each : changes) {
            out.int32(each.operation.code()).bool(false).int32(NO_ERROR);
            each.record.accept(out);
          }
          out.int32(END).bool(true).int32(NO_ERROR);
        });
  }

  // ---- reads

  public static NodeRequest getData(String path) {
    return ofPath(Operation.GET_DATA, path, false);
  }

  /// Reads the data of a node, and watches it.
  public static NodeRequest watch(String path) {
    return ofPath(Operation.GET_DATA, path, true);
  }

  public static NodeRequest exists(String path) {
    return ofPath(Operation.EXISTS, path, false);
  }

  public static NodeRequest getChildren(String path) {
    return ofPath(Operation.GET_CHILDREN, path, false);
  }

  private static NodeRequest ofPath(Operation operation, String path, boolean isWatching) {
    return new NodeRequest(operation, out -> out.string(path).bool(isWatching));
  }

  public static NodeRequest getAcl(String path) {
    return new NodeRequest(Operation.GET_ACL, out -> out.string(path));
  }

  /// Makes the following reads see everything that was written before.
  public static NodeRequest sync(String path) {
    return new NodeRequest(Operation.SYNC, out -> out.string(path));
  }

  // ---- watches

  /// Watches a node and everything below it until the connection ends.
  public static NodeRequest watchAll(String path) {
    return new NodeRequest(Operation.ADD_WATCH, out -> out.string(path).int32(RECURSIVE));
  }

  /// Watches the data of nodes again on a new connection.
  ///
  /// @param zxid the last one that the client has seen
  public static NodeRequest setWatches(long zxid, List<String> paths) {
    return new NodeRequest(
        Operation.SET_WATCHES,
        out -> out.int64(zxid).strings(paths).strings(List.of()).strings(List.of()));
  }

  // ---- the session

  /// Shows something about the client. Its number must be [NodeReply#AUTH].
  public static NodeRequest authenticate(String scheme, String secret) {
    return new NodeRequest(
        Operation.AUTH, out -> out.int32(0).string(scheme).buffer(Bytes.utf8(secret)));
  }

  public static NodeRequest sasl(Bytes token) {
    return new NodeRequest(Operation.SASL, out -> out.buffer(token));
  }

  /// Keeps the session alive. Its number must be [NodeReply#PING].
  public static NodeRequest ping() {
    return new NodeRequest(Operation.PING, _ -> {});
  }

  public static NodeRequest closeSession() {
    return new NodeRequest(Operation.CLOSE_SESSION, _ -> {});
  }

  /// Writes the frame.
  ///
  /// @param number for the answer
  public void writeTo(int number, RecordWriter out) {
    record.accept(out.begin().int32(number).int32(operation.code()));
    var _ = out.end();
  }

  @Override
  public String toString() {
    return operation.name();
  }
}
