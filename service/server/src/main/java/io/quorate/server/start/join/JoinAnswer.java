package io.quorate.server.start.join;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.ControlCharacters;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberFormat;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;

/// A peer's answer to a [JoinRequest].
public sealed interface JoinAnswer {
  /// The peer is an [Applicant], too.
  ///
  /// @param settings a fingerprint of the flags that all founders must share
  /// @param proposal the id of the cluster that it would found; 0 if none
  record Empty(String name, long id, long settings, long proposal) implements JoinAnswer {}

  /// The applicant may start its node.
  sealed interface Permit extends JoinAnswer {}

  /// A cluster was founded, and the applicant is one of its founders.
  ///
  /// @param founders their ids by name
  record Founded(SortedMap<String, Long> founders) implements Permit {}

  /// The cluster has added the applicant.
  record Admitted(long cluster, List<Member> members) implements Permit {}

  /// A member has had the applicant's id.
  record IdUsed() implements JoinAnswer {}

  /// The peer has data, and the applicant cannot join yet. It also stands for a silent peer.
  record Wait(String reason) implements JoinAnswer {}

  default Bytes encode() {
    Encoder out = new Encoder().u8(JoinRequest.VERSION);
    switch (this) {
      case Empty(var name, var id, var settings, var proposal) ->
          out.u8(1).text(name).u64(id).u64(settings).u64(proposal);
      case Founded(var founders) -> DrawnIdentity.writeFounders(founders, out.u8(2));
      case Admitted(var cluster, var members) ->
          MemberFormat.writeMembers(members, out.u8(3).u64(cluster));
      case IdUsed _ -> out.u8(4);
      case Wait(var reason) -> out.u8(5).text(reason);
    }
    return out.toBytes();
  }

  /// @throws IOException if the bytes are invalid
  static JoinAnswer decode(Bytes bytes) throws IOException {
    if (bytes.isEmpty()) {
      return new Wait("it is rebuilding its disk");
    }
    Decoder<IOException> in = JoinRequest.decoder(bytes);
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Empty(in.text(), in.u64(), in.u64(), in.u64());
      case 2 -> new Founded(DrawnIdentity.readFounders(in));
      case 3 -> new Admitted(in.u64(), MemberFormat.readMembers(in));
      case 4 -> new IdUsed();
      case 5 -> new Wait(ControlCharacters.escape(in.text()));
      default -> throw new IOException("kind %d of answer is unknown".formatted(kind));
    };
  }
}
