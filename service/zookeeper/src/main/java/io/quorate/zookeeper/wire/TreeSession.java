package io.quorate.zookeeper.wire;

import io.quorate.bytes.Bytes;
import java.util.concurrent.TimeUnit;

/// A session, as a connection is attached to it.
///
/// @param attachment identifies the connection among those that were attached to the session. 0 if
///   only this member knows of it
/// @param zxid of the state when it was attached
public record TreeSession(long id, Bytes password, int timeoutMillis, long attachment, long zxid) {
  /// The lease of the session lives for whole seconds.
  public long timeoutSeconds() {
    return Math.ceilDiv(timeoutMillis, TimeUnit.SECONDS.toMillis(1));
  }

  /// @param seconds how long the lease lives, which was decided when the session began
  public TreeSession attached(long to, long at, long seconds) {
    int millis = (int) Math.min(timeoutMillis, TimeUnit.SECONDS.toMillis(seconds));
    return new TreeSession(id, password, millis, to, at);
  }

  /// Whether a member without a majority serves the connection.
  public boolean isReadOnly() {
    return attachment == 0;
  }
}
