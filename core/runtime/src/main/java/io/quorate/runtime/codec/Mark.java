package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// How far the log of a node had come at some moment. A node tells its peers only marks that are
/// durable, so a disk that lacks such a mark is an older copy.
///
/// @param start counts the starts of the node
/// @param run random, drawn at that start. A copy of the disk uses the next numbers of starts
///   again, but with other runs
/// @param batches how many the node has written to its log since that start
public record Mark(long start, long run, long batches) {
  /// Stands for the run in which an older copy has resumed with its log. Real runs are even.
  public static final long RESUMED = 1;

  private static final int BYTES = 3 * Long.BYTES;

  public Mark next() {
    return new Mark(start, run, batches + 1);
  }

  public boolean isOfRun(Mark other) {
    return start == other.start && run == other.run;
  }

  /// Whether a disk with this mark has everything that it had at the other one, of the same run.
  public boolean includes(Mark other) {
    return isOfRun(other) && batches >= other.batches;
  }

  void encode(Encoder out) {
    out.u64(start).u64(run).u64(batches);
  }

  static Mark decode(Decoder<MalformedException> in) {
    return new Mark(in.u64(), in.u64(), in.u64());
  }

  static void encode(Encoder out, List<Mark> marks) {
    out.u32(marks.size());
    marks.forEach(mark -> mark.encode(out));
  }

  static List<Mark> decodeList(Decoder<MalformedException> in) {
    List<Mark> marks = new ArrayList<>();
    for (int left = in.count(BYTES); left > 0; left--) {
      marks.add(decode(in));
    }
    return marks;
  }

  static void encode(Encoder out, Map<NodeId, Mark> marks) {
    out.u32(marks.size());
    marks.forEach((node, mark) -> mark.encode(out.u64(node.value())));
  }

  static Map<NodeId, Mark> decodeAll(Decoder<MalformedException> in) {
    Map<NodeId, Mark> marks = new LinkedHashMap<>();
    for (int left = in.count(Long.BYTES + BYTES); left > 0; left--) {
      marks.put(new NodeId(in.u64()), decode(in));
    }
    return marks;
  }
}
