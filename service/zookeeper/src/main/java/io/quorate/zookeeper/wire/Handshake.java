package io.quorate.zookeeper.wire;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.server.flags.ZooKeeperOptions;
import java.util.function.LongUnaryOperator;

/// The first frame of a connection: the client asks for a session.
///
/// @param seenZxid the last one that the client has seen
/// @param timeoutMillis how long the session shall live without being heard
/// @param session the one to attach to, or 0 for a new one
/// @param knowsReadOnly whether the client has sent a flag that old ones leave out. They do not
///   expect it in the answer, either
/// @param acceptsReadOnly the value of that flag
public record Handshake(
    long seenZxid,
    int timeoutMillis,
    long session,
    Bytes password,
    boolean knowsReadOnly,
    boolean acceptsReadOnly) {
  private static final int PROTOCOL = 0;
  private static final Bytes NO_PASSWORD = Bytes.wrap(new byte[16]);

  /// How a client gets a session.
  public sealed interface Result {}

  public record Attached(TreeSession session) implements Result {}

  /// The session has ended, or has another password.
  public record Ended() implements Result {}

  /// There is no leader, or the keyspace has no tree.
  public record Unavailable(String reason) implements Result {}

  public static Handshake read(RecordReader in) throws MalformedRecordException {
    var _ = in.int32(); // the version of the protocol, which is always 0
    long seenZxid = in.int64();
    int timeout = in.int32();
    long session = in.int64();
    Bytes password = in.buffer().orElse(Bytes.EMPTY);
    boolean hasFlag = !in.atEnd();
    return new Handshake(seenZxid, timeout, session, password, hasFlag, hasFlag && in.bool());
  }

  public boolean wantsNewSession() {
    return session == 0;
  }

  /// The session that the client asks for, or a new one with a random id and password.
  ///
  /// @param random returns secure random numbers below a bound
  public TreeSession wanted(ZooKeeperOptions options, LongUnaryOperator random) {
    int millis = options.sessionMillis(timeoutMillis);
    return wantsNewSession()
        ? new TreeSession(1 + next(random), newPassword(random), millis, 0, 0)
        : new TreeSession(session, password, millis, 0, 0);
  }

  private static Bytes newPassword(LongUnaryOperator random) {
    return new Encoder().u64(next(random)).u64(next(random)).toBytes();
  }

  private static long next(LongUnaryOperator random) {
    return random.applyAsLong(Long.MAX_VALUE - 1);
  }

  /// Tells the client its session.
  public void accept(TreeSession attached, RecordWriter out) {
    answer(
        attached.timeoutMillis(), attached.id(), attached.password(), attached.isReadOnly(), out);
  }

  /// Tells the client that its session has ended. It learns this from no other answer.
  public void refuse(RecordWriter out) {
    answer(0, 0, NO_PASSWORD, false, out);
  }

  private void answer(int millis, long id, Bytes secret, boolean isReadOnly, RecordWriter out) {
    out.begin().int32(PROTOCOL).int32(millis).int64(id).buffer(secret);
    if (knowsReadOnly) {
      out.bool(isReadOnly);
    }
    out.end();
  }
}
