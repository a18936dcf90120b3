package io.quorate.server.cluster;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Binary format of members in the log, in snapshots and in answers at the peer port.
public final class MemberFormat {
  public static final int VERSION = 4;

  private static final int TEXTS_MAX = 0xFFFF;

  private MemberFormat() {}

  public static void requireVersion(Decoder<IOException> in) throws IOException {
    int version = in.u8();
    if (version != VERSION) {
      throw new IOException("unknown format version %d, expected %d".formatted(version, VERSION));
    }
  }

  public static void writeMembers(List<Member> members, Encoder out) {
    out.u32(members.size());
    for (Member member : members) {
      write(member, out);
    }
  }

  public static List<Member> readMembers(Decoder<IOException> in) throws IOException {
    List<Member> members = new ArrayList<>();
    for (int count = in.u32(); count > 0; count--) {
      members.add(readMember(in));
    }
    return members;
  }

  public static void write(Member member, Encoder out) {
    out.u64(member.id()).text(member.name());
    writeTexts(member.peerUrls(), out);
    writeTexts(member.clientUrls(), out);
    out.flag(member.learner());
  }

  public static Member readMember(Decoder<IOException> in) throws IOException {
    return new Member(in.u64(), in.text(), readTexts(in), readTexts(in), in.u8() != 0);
  }

  /// @throws IllegalArgumentException if there are more texts than the format can hold
  static void writeTexts(List<String> texts, Encoder out) {
    if (texts.size() > TEXTS_MAX) {
      throw new IllegalArgumentException("too many addresses: %d".formatted(texts.size()));
    }
    out.u16(texts.size());
    for (String text : texts) {
      out.text(text);
    }
  }

  static List<String> readTexts(Decoder<IOException> in) throws IOException {
    List<String> texts = new ArrayList<>();
    for (int count = in.u16(); count > 0; count--) {
      texts.add(in.text());
    }
    return texts;
  }

  static void writeIds(Collection<NodeId> members, Encoder out) {
    out.u16(members.size());
    members.forEach(member -> out.u64(member.value()));
  }

  static SortedSet<NodeId> readIds(Decoder<IOException> in) throws IOException {
    SortedSet<NodeId> members = new TreeSet<>();
    for (int count = in.u16(); count > 0; count--) {
      members.add(new NodeId(in.u64()));
    }
    return members;
  }
}
