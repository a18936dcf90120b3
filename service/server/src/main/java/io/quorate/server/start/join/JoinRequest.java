package io.quorate.server.start.join;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberFormat;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import java.io.IOException;

/// What an [Applicant] sends to its peers.
///
/// @param member its id, name and peer URLs
/// @param engine as in the flag `--engine`
public record JoinRequest(Member member, String engine) {
  /// Of requests and answers.
  static final int VERSION = 1;

  Bytes encode() {
    Encoder out = new Encoder().u8(VERSION);
    MemberFormat.write(member, out);
    return out.text(engine).toBytes();
  }

  /// @throws IOException if the bytes are invalid
  static JoinRequest decode(Bytes bytes) throws IOException {
    Decoder<IOException> in = decoder(bytes);
    Member member = MemberFormat.readMember(in);
    if (member.id() == 0 || member.name().isEmpty() || member.peerUrls().isEmpty()) {
      throw new IOException("it lacks an id, a name or an address");
    }
    try {
      member.peerUrls().forEach(url -> HttpUrl.parse(url, "its peer URLs"));
    } catch (FlagException | IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    return new JoinRequest(member, in.text());
  }

  static Decoder<IOException> decoder(Bytes message) throws IOException {
    Decoder<IOException> in = Decoder.of(message, IOException::new);
    int version = in.u8();
    if (version != VERSION) {
      throw new IOException("unknown format version %d, expected %d".formatted(version, VERSION));
    }
    return in;
  }
}
