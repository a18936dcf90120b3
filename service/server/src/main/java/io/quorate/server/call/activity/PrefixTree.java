package io.quorate.server.call.activity;

import com.google.protobuf.ByteString;
import io.quorate.server.base.rpc.RequestKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Chooses the prefixes under which the samples of one keyspace are shown.
///
/// A key belongs to its folder, and a range to the prefix that its keys share. A folder with many
/// subfolders absorbs the minor ones, so that requests for `/users/ID/name` add up to `/users/`.
final class PrefixTree {
  private static final int CHILDREN_MAX = 16;
  private static final int DEPTH_MAX = 8;

  /// A subfolder with this share of its parent's requests or bytes is always shown.
  private static final double MAJOR_SHARE = 0.2;

  private final ByteString prefix;
  private final Map<ByteString, PrefixTree> children = new HashMap<>();
  private double requests;
  private double bytes;

  PrefixTree() {
    this(ByteString.EMPTY);
  }

  private PrefixTree(ByteString prefix) {
    this.prefix = prefix;
  }

  void add(Sample.Weighted weighted) {
    PrefixTree node = this;
    node.count(weighted);
    for (ByteString step : path(weighted.sample().keys())) {
      node = node.children.computeIfAbsent(step, _ -> new PrefixTree(step));
      node.count(weighted);
    }
  }

  private void count(Sample.Weighted weighted) {
    requests += weighted.weight();
    bytes += weighted.bytes();
  }

  ByteString prefixOf(RequestKeys keys) {
    PrefixTree node = this;
    for (ByteString step : path(keys)) {
      PrefixTree child = node.children.get(step);
      if (child == null || node.absorbs(child)) {
        break;
      }
      node = child;
    }
    return node.prefix;
  }

  private boolean absorbs(PrefixTree child) {
    return children.size() > CHILDREN_MAX
        && child.requests < MAJOR_SHARE * requests
        && child.bytes < MAJOR_SHARE * bytes;
  }

  /// The prefixes of a request, the shortest first.
  private static List<ByteString> path(RequestKeys keys) {
    ByteString key = keys.key();
    int length = keys.rangeEnd().isEmpty() ? folderLength(key) : sharedLength(key, keys.rangeEnd());
    List<ByteString> path = new ArrayList<>();
    for (int end = 1; end <= length && path.size() < DEPTH_MAX; end++) {
      if (end == length || isSeparator(key.byteAt(end - 1))) {
        path.add(key.substring(0, end));
      }
    }
    return path;
  }

  /// A key outside of any folder ends before its first digit: `job-17` belongs to `job-`.
  private static int folderLength(ByteString key) {
    int length = key.size();
    for (int i = key.size() - 1; i > 0; i--) {
      if (isSeparator(key.byteAt(i))) {
        return i + 1;
      }
      if (key.byteAt(i) >= '0' && key.byteAt(i) <= '9') {
        length = i;
      }
    }
    return length;
  }

  private static int sharedLength(ByteString key, ByteString end) {
    int last = end.size() - 1;
    int shared = 0;
    while (shared < Math.min(key.size(), last) && key.byteAt(shared) == end.byteAt(shared)) {
      shared++;
    }
    boolean isEndOfPrefix =
        shared == last && key.size() > last && (byte) (key.byteAt(last) + 1) == end.byteAt(last);
    return isEndOfPrefix ? shared + 1 : shared;
  }

  private static boolean isSeparator(byte next) {
    return next == '/' || next == ':';
  }
}
