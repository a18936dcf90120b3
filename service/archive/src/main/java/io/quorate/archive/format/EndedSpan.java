package io.quorate.archive.format;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A span that is not the latest one of a keyspace of the cluster.
///
/// @param end the first point that does not list it as the latest. While an earlier point is kept,
///   so is the last state of the span, however old that is
public record EndedSpan(Span span, long end) {
  public static Bytes encode(List<EndedSpan> spans) {
    Encoder out = new Encoder();
    spans.forEach(each -> each.span.writeTo(Stamp.ZERO, out.varint(each.end)));
    return out.toBytes();
  }

  static List<EndedSpan> decode(Bytes block) throws IOException {
    Decoder<IOException> in = Decoder.of(block, IOException::new);
    List<EndedSpan> spans = new ArrayList<>();
    while (!in.atEnd()) {
      long end = in.varint();
      spans.add(new EndedSpan(Span.read(Stamp.ZERO, in), end));
    }
    return spans;
  }
}
