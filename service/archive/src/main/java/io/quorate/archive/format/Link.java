package io.quorate.archive.format;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;

/// A block with changes of one keyspace. It names the link before it, so a reader finds all without
/// the blocks of other keyspaces.
///
/// @param number from 1
/// @param anchor the last earlier link whose number is a multiple of [#RUN]. A reader follows the
///   anchors first, and then fetches the runs between them at the same time
/// @param versions see [Versions]
public record Link(long number, Extent previous, Extent anchor, Bytes versions) {
  public static final int RUN = 32;

  Bytes encode() {
    return anchor.writeTo(previous.writeTo(new Encoder().varint(number))).raw(versions).toBytes();
  }

  public static Link decode(Bytes block) throws IOException {
    Decoder<IOException> in = Decoder.of(block, IOException::new);
    return new Link(in.varint(), Extent.read(in), Extent.read(in), in.rest());
  }
}
