package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.runtime.codec.GroupCopy.Position;
import io.quorate.runtime.codec.GroupCopy.Tip;

/// Encodes an [Inventory] for [PeerCodec].
final class InventoryCodec {
  private InventoryCodec() {}

  static void encode(Encoder out, Inventory inventory) {
    inventory.ancestry().encode(out.flag(inventory.isCopy()));
    Sorted.encode(out, inventory.knownRuns());
    Sorted.encode(out, inventory.groups(), Long::longValue, copy -> encode(out, copy));
    Sorted.encode(out, inventory.abstentions());
    Sorted.encode(out, inventory.dropped());
  }

  private static void encode(Encoder out, GroupCopy copy) {
    ContentCodec.encode(out.u8(PeerCodec.tag(copy.engine())), copy.members());
    encode(out.u64(copy.promisedEpoch()), copy.committed()).u64(copy.completeIndex());
    Sorted.encode(encode(out, copy.end().position()), copy.end().runs());
    Sorted.encode(encode(out, copy.lastWrite().position()), copy.lastWrite().runs());
    Sorted.encode(out.u64(copy.listedFrom()), copy.writes(), Long::longValue, out::u64);
  }

  private static Encoder encode(Encoder out, Position position) {
    return out.u64(position.epoch()).u64(position.index());
  }

  static Inventory decode(Decoder<MalformedException> in) {
    return new Inventory(
        in.flag(),
        Ancestry.decode(in),
        Sorted.decode(in),
        Sorted.decode(in, Long::valueOf, () -> groupCopy(in)),
        Sorted.decode(in),
        Sorted.decode(in));
  }

  private static GroupCopy groupCopy(Decoder<MalformedException> in) {
    return new GroupCopy(
        PeerCodec.engine(in.u8()),
        ContentCodec.decodeConfiguration(in),
        in.u64(),
        position(in),
        in.u64(),
        new Tip(position(in), Sorted.decode(in)),
        new Tip(position(in), Sorted.decode(in)),
        in.u64(),
        Sorted.decode(in, Long::valueOf, in::u64));
  }

  private static Position position(Decoder<MalformedException> in) {
    return new Position(in.u64(), in.u64());
  }
}
