package io.quorate.runtime.codec;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What embedded nodes send each other to add and remove nodes.
///
/// It is the content of a [PeerMessage.Notice] for [#GROUP]. No node hosts that group, so a release
/// that does not know these notices ignores them. None of them is stored in this form.
public sealed interface MemberNotice {
  /// The numbers of real groups are above 0.
  long GROUP = -1;

  /// The addresses that the sender knows, including its own. A removed node has an empty list.
  record Addresses(Map<NodeId, List<HostPort>> byNode) implements MemberNotice {
    private static final int KIND = 1;

    public Addresses {
      byNode = Collections.unmodifiableMap(new TreeMap<>(byNode));
    }
  }

  /// Asks the leader of a group for a strict change of its members. There is no answer: the sender
  /// sees the change in its log. The basis makes a late copy harmless.
  record Change(long group, Configuration target, long basis) implements MemberNotice {
    private static final int KIND = 2;
  }

  default PeerMessage.Notice encode() {
    Encoder out = new Encoder();
    switch (this) {
      case Addresses(var byNode) -> {
        out.u8(Addresses.KIND).u32(byNode.size());
        byNode.forEach((node, where) -> {
          out.u64(node.value()).u32(where.size());
          where.forEach(
              address -> out.text(address.host()).u16(address.port()).flag(address.tls()));
        });
      }
      case Change(var group, var target, var basis) ->
          ContentCodec.encode(out.u8(Change.KIND).u64(group).u64(basis), target);
    }
    return new PeerMessage.Notice(GROUP, out.toBytes());
  }

  /// @throws MalformedException if the content is malformed, or of a later release
  static MemberNotice decode(Bytes content) {
    Decoder<MalformedException> in = Decoder.of(content, MalformedException::new);
    MemberNotice notice =
        switch (in.u8()) {
          case Addresses.KIND -> {
            Map<NodeId, List<HostPort>> byNode = new TreeMap<>();
            for (int left = in.count(Long.BYTES); left > 0; left--) {
              byNode.put(new NodeId(in.u64()), decodeAddresses(in));
            }
            yield new Addresses(byNode);
          }
          case Change.KIND -> {
            long group = in.u64();
            long basis = in.u64();
            Configuration target = ContentCodec.decodeConfiguration(in);
            if (target.isJoint()) {
              throw in.malformed("a change to a joint configuration");
            }
            yield new Change(group, target, basis);
          }
          default -> throw in.malformed("an unknown notice about members");
        };
    in.expectEnd();
    return notice;
  }

  private static List<HostPort> decodeAddresses(Decoder<MalformedException> in) {
    List<HostPort> addresses = new ArrayList<>();
    for (int left = in.count(Short.BYTES); left > 0; left--) {
      try {
        addresses.add(new HostPort(in.text(), in.u16(), in.flag()));
      } catch (IllegalArgumentException e) {
        throw in.malformed("not an address: " + e.getMessage());
      }
    }
    return List.copyOf(addresses);
  }
}
