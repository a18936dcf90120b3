package io.quorate.server.base.rpc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.util.Optional;
import java.util.OptionalLong;

/// What a replica has decided about a lasting call, and the next replica takes over.
///
/// @param group of the keyspace; 0 until a replica has begun to serve the call
/// @param user who has made the first allowed request; the empty text if nobody had to log in
/// @param unconfirmedUsers the version of possibly outdated users that have allowed a watcher
/// @param lease with which the call waits for a lock; otherwise 0
/// @param keyRevision at which a waiting call has last written its key; otherwise 0
public record Checkpoint(
    long group,
    Optional<String> user,
    OptionalLong unconfirmedUsers,
    long lease,
    long keyRevision) {
  public static final Checkpoint INITIAL =
      new Checkpoint(0, Optional.empty(), OptionalLong.empty(), 0, 0);

  public boolean isEstablished() {
    return group != 0;
  }

  public Encoder write(Encoder out) {
    out.u64(group).flag(user.isPresent());
    user.ifPresent(name -> out.bytes(Bytes.utf8(name)));
    out.flag(unconfirmedUsers.isPresent());
    unconfirmedUsers.ifPresent(out::u64);
    return out.u64(lease).u64(keyRevision);
  }

  public static Checkpoint read(Decoder<IllegalArgumentException> in) {
    return new Checkpoint(
        in.u64(),
        in.flag() ? Optional.of(in.bytes().toUtf8()) : Optional.empty(),
        in.flag() ? OptionalLong.of(in.u64()) : OptionalLong.empty(),
        in.u64(),
        in.u64());
  }
}
