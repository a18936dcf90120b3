package io.quorate.server.members.identity;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Answer of a member to a server that asks over the peer port, because it wants to join the
/// cluster, or has no leader and checks whether it was removed.
///
/// @param cluster the cluster id
/// @param engine the consensus protocol of the log, as in the flag `--engine`
/// @param removed whether the asking server was removed from the cluster, and from all groups
/// @param members the members as known by the answering member; may be empty
/// @param restoredFrom the backup that the answering member began with, if it is known
public record ClusterInfo(
    long cluster,
    String engine,
    boolean removed,
    List<Member> members,
    Optional<RestoredFrom> restoredFrom) {
  public ClusterInfo {
    members = List.copyOf(members);
  }

  public Bytes encode() {
    Encoder out = new Encoder();
    out.u8(MemberFormat.VERSION).u64(cluster).text(engine).flag(removed);
    MemberFormat.writeMembers(members, out);
    // Earlier releases do not read further.
    restoredFrom.ifPresent(from -> out.text(from.file()).text(from.content()));
    return out.toBytes();
  }

  /// @throws IOException if the bytes are invalid
  public static ClusterInfo decode(Bytes bytes) throws IOException {
    Decoder<IOException> in = Decoder.of(bytes, IOException::new);
    MemberFormat.requireVersion(in);
    return new ClusterInfo(
        in.u64(),
        in.text(),
        in.u8() != 0,
        MemberFormat.readMembers(in),
        in.atEnd() ? Optional.empty() : Optional.of(new RestoredFrom(in.text(), in.text())));
  }
}
