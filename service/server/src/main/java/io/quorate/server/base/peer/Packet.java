package io.quorate.server.base.peer;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The unit that the ends of a [Link] exchange. It may be lost, duplicated or overtaken.
///
/// @param callerId the random id of the caller's end
/// @param calleeId the random id of the callee's end; 0 until the caller knows it
/// @param sequence the number of this packet if it has frames, otherwise of the last one that had
/// @param acknowledged the sender has received all packets up to this number
/// @param hasGap whether the sender knows of a later packet than `acknowledged`
record Packet(
    Kind kind,
    boolean isFromCaller,
    long callerId,
    long calleeId,
    long sequence,
    long acknowledged,
    boolean hasGap,
    List<Frame> frames) {
  private static final int VERSION = 1;
  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final List<Frame.Kind> FRAME_KINDS = List.of(Frame.Kind.values());

  /// The ordinals are sent, so a new kind goes last.
  enum Kind {
    PLAIN,
    /// Asks for a packet in response.
    PROBE,
    /// The sender does not know the link.
    RESET
  }

  /// The response of a member that does not know the link of this packet.
  Packet reset() {
    return new Packet(Kind.RESET, !isFromCaller, callerId, calleeId, 0, 0, false, List.of());
  }

  @SuppressWarnings("EnumOrdinal") // the enums say that their order is a part of the format
  Bytes encode() {
    Encoder out = new Encoder().u8(VERSION).u8(kind.ordinal()).flag(isFromCaller);
    out.u64(callerId).u64(calleeId).varint(sequence).varint(acknowledged).flag(hasGap);
    frames.forEach(
        frame -> out.varint(frame.call()).u8(frame.kind().ordinal()).bytes(frame.content()));
    return out.toBytes();
  }

  static Packet decode(Bytes bytes) throws IOException {
    Decoder<IOException> in = Decoder.of(bytes, IOException::new);
    int version = in.u8();
    if (version != VERSION) {
      throw in.malformed("unknown version " + version);
    }
    return new Packet(
        oneOf(KINDS, in),
        in.flag(),
        in.u64(),
        in.u64(),
        in.varint(),
        in.varint(),
        in.flag(),
        frames(in));
  }

  private static List<Frame> frames(Decoder<IOException> in) throws IOException {
    List<Frame> frames = new ArrayList<>();
    while (!in.atEnd()) {
      frames.add(new Frame(in.varint(), oneOf(FRAME_KINDS, in), in.bytes()));
    }
    return frames;
  }

  private static <K> K oneOf(List<K> kinds, Decoder<IOException> in) throws IOException {
    int ordinal = in.u8();
    if (ordinal >= kinds.size()) {
      throw in.malformed("unknown kind " + ordinal);
    }
    return kinds.get(ordinal);
  }
}
