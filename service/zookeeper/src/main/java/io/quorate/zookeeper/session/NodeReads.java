package io.quorate.zookeeper.session;

import io.netty.buffer.ByteBufUtil;
import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Identity;
import io.quorate.kv.tree.NodeStat;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreeRead;
import io.quorate.kv.tree.TreeReader;
import io.quorate.zookeeper.wire.Answer;
import io.quorate.zookeeper.wire.Operation;
import io.quorate.zookeeper.wire.RecordWriter;
import io.quorate.zookeeper.wire.Request;
import io.quorate.zookeeper.wire.Results;
import java.util.ArrayList;
import java.util.List;

/// Reads nodes for a client.
///
/// @param bytesMax a read whose answer would be longer fails. Its error has a greater size
record NodeReads(TreeReader tree, List<Identity> identities, long bytesMax) {
  /// About the length of a result without its data and names.
  private static final int RESULT_BYTES = 80;

  private TreeRead read(Request.NodeRead read, long restBytes) {
    return switch (read) {
      case Request.Exists(var path, _) -> tree.stat(path, identities);
      case Request.GetData(var path, _) -> tree.data(path, identities);
      case Request.GetChildren(var path, _, _) -> tree.children(path, identities, restBytes);
      case Request.GetAcl(var path) -> tree.acl(path, identities);
      case Request.CountDescendants(var path) -> tree.countDescendants(path, identities);
    };
  }

  Answer answer(int xid, long zxid, Request.NodeRead read) {
    TreeRead found = read(read, bytesMax);
    return found instanceof TreeRead.Failed(var error)
        ? new Answer(xid, zxid, error)
        : answer(xid, zxid, sizeOf(found), out -> write(read, found, out));
  }

  private Answer answer(int xid, long zxid, long size, Answer.Body body) {
    return size > bytesMax
        ? new Answer(xid, zxid, TreeError.BAD_ARGUMENTS, Answer.Body.EMPTY, size, List.of())
        : new Answer(xid, zxid, TreeError.OK, body, size, List.of());
  }

  private static long sizeOf(TreeRead found) {
    return RESULT_BYTES
        + switch (found) {
          case TreeRead.Data(var data, _) -> data.map(Bytes::length).orElse(0);
          case TreeRead.Children(var names, _) ->
              names.stream().mapToLong(name -> Integer.BYTES + ByteBufUtil.utf8Bytes(name)).sum();
          case TreeRead.Permissions(var acl, _) ->
              acl.stream()
                  .mapToLong(
                      each -> 3 * Integer.BYTES + each.scheme().length() + each.id().length())
                  .sum();
          case TreeRead.Stat _, TreeRead.Count _, TreeRead.Failed _ -> 0;
        };
  }

  Answer answer(int xid, long zxid, Request.MultiRead multi) {
    List<TreeRead> found = new ArrayList<>();
    long size = 0;
    while (found.size() < multi.reads().size() && size <= bytesMax) {
      found.add(read(multi.reads().get(found.size()), bytesMax - size));
      size += sizeOf(found.getLast());
    }
    return answer(
        xid,
        zxid,
        size,
        out -> {
          for (int i = 0; i < found.size(); i++) {
            if (found.get(i) instanceof TreeRead.Failed(var error)) {
              Results.failedPart(error, out);
            } else {
              Results.part(typeOf(multi.reads().get(i)), out);
              write(multi.reads().get(i), found.get(i), out);
            }
          }
          Results.end(out);
        });
  }

  private static Operation typeOf(Request.NodeRead read) {
    return read instanceof Request.GetData ? Operation.GET_DATA : Operation.GET_CHILDREN;
  }

  private static void write(Request.NodeRead read, TreeRead found, RecordWriter out) {
    switch (found) {
      case TreeRead.Data(var data, var stat) -> out.buffer(data).stat(stat);
      case TreeRead.Stat(var stat) -> out.stat(stat);
      case TreeRead.Permissions(var acl, var stat) -> out.acl(acl).stat(stat);
      case TreeRead.Children(var names, var stat) -> write(names, stat, read, out);
      case TreeRead.Count(var count) -> out.int32(count);
      case TreeRead.Failed(var error) -> throw new IllegalArgumentException("failed: " + error);
    }
  }

  private static void write(
      List<String> names, NodeStat stat, Request.NodeRead read, RecordWriter out) {
    out.strings(names);
    if (read instanceof Request.GetChildren(_, _, var hasStat) && hasStat) {
      out.stat(stat);
    }
  }
}
