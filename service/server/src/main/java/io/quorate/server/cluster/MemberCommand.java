package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.util.List;

/// A command that changes the members in [ClusterState].
public sealed interface MemberCommand extends ClusterCommand {
  /// The first members of a new cluster. Each founder submits this command; only the first one has
  /// an effect.
  record FoundCluster(List<Member> founders) implements MemberCommand {
    public FoundCluster {
      founders = List.copyOf(founders);
    }
  }

  /// Submitted by a member when it starts.
  record Publish(long id, String name, List<String> clientUrls) implements MemberCommand {
    public Publish {
      clientUrls = List.copyOf(clientUrls);
    }
  }

  /// Adds a member to the [ClusterState#rejoins]. May be submitted only if
  /// [ClusterState#supportsTimelines].
  record BeginRejoin(long id) implements MemberCommand {}

  /// Takes names off the [ClusterState#tombstones]. May be submitted only if
  /// [ClusterState#supportsTimelines].
  record Readmit(List<String> names) implements MemberCommand {
    public Readmit {
      names = List.copyOf(names);
    }
  }

  /// A change that a client requests. A strict change is refused if too few voters have started, as
  /// with etcd's `--strict-reconfig-check`.
  sealed interface Change extends MemberCommand {
    /// The [MemberList#version] on which the change is based. The command is refused if the members
    /// have changed since.
    long basis();
  }

  /// @param learnersMax largest number of learners, including this member
  record Add(long basis, Member member, int learnersMax, boolean strict) implements Change {}

  record Remove(long basis, long id, boolean strict) implements Change {}

  /// Removes a member and adds its successor at once, so that no crash leaves half of that. May be
  /// submitted only if [ClusterState#supportsTimelines].
  record Replace(long basis, long id, Member successor, boolean strict) implements Change {}

  /// Changes the peer addresses of a member.
  record Move(long basis, long id, List<String> peerUrls) implements Change {
    public Move {
      peerUrls = List.copyOf(peerUrls);
    }
  }

  record Promote(long basis, long id, boolean strict) implements Change {}

  @Override
  default Bytes encode() {
    Encoder out = new Encoder();
    out.u8(MemberFormat.VERSION);
    switch (this) {
      case FoundCluster(var founders) -> {
        out.u8(Kind.FOUND);
        MemberFormat.writeMembers(founders, out);
      }
      case Publish(var id, var name, var urls) -> {
        out.u8(Kind.PUBLISH).u64(id).text(name);
        MemberFormat.writeTexts(urls, out);
      }
      case BeginRejoin(var id) -> out.u8(Kind.BEGIN_REJOIN).u64(id);
      case Add(var basis, var member, var learnersMax, var strict) -> {
        out.u8(Kind.ADD).u64(basis);
        MemberFormat.write(member, out);
        out.u32(learnersMax).flag(strict);
      }
      case Remove(var basis, var id, var strict) ->
          out.u8(Kind.REMOVE).u64(basis).u64(id).flag(strict);
      case Readmit(var names) -> MemberFormat.writeTexts(names, out.u8(Kind.READMIT));
      case Replace(var basis, var id, var successor, var strict) -> {
        MemberFormat.write(successor, out.u8(Kind.REPLACE).u64(basis).u64(id));
        out.flag(strict);
      }
      case Move(var basis, var id, var urls) -> {
        out.u8(Kind.MOVE).u64(basis).u64(id);
        MemberFormat.writeTexts(urls, out);
      }
      case Promote(var basis, var id, var strict) ->
          out.u8(Kind.PROMOTE).u64(basis).u64(id).flag(strict);
    }
    return out.toBytes();
  }

  /// @throws IOException if the bytes are not a valid command of this kind
  static MemberCommand decode(int kind, Decoder<IOException> in) throws IOException {
    return switch (kind) {
      case Kind.FOUND -> new FoundCluster(MemberFormat.readMembers(in));
      case Kind.PUBLISH -> new Publish(in.u64(), in.text(), MemberFormat.readTexts(in));
      case Kind.ADD -> new Add(in.u64(), MemberFormat.readMember(in), in.u32(), in.u8() != 0);
      case Kind.REMOVE -> new Remove(in.u64(), in.u64(), in.u8() != 0);
      case Kind.MOVE -> new Move(in.u64(), in.u64(), MemberFormat.readTexts(in));
      case Kind.PROMOTE -> new Promote(in.u64(), in.u64(), in.u8() != 0);
      case Kind.BEGIN_REJOIN -> new BeginRejoin(in.u64());
      case Kind.READMIT -> new Readmit(MemberFormat.readTexts(in));
      case Kind.REPLACE -> new Replace(in.u64(), in.u64(), MemberFormat.readMember(in), in.flag());
      default -> throw new IOException("kind %d of command is unknown".formatted(kind));
    };
  }

  /// Numbers of the commands in the log.
  final class Kind {
    private static final int FOUND = 1;
    private static final int PUBLISH = 2;
    private static final int ADD = 3;
    private static final int REMOVE = 4;
    private static final int MOVE = 5;
    private static final int PROMOTE = 6;
    private static final int BEGIN_REJOIN = 7;
    private static final int READMIT = 8;
    private static final int REPLACE = 9;

    private Kind() {}
  }
}
