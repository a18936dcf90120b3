package io.quorate.server.base.rpc;

/// A [io.quorate.server.keyspace.LongRead] was ended because it held too much memory or disk space.
/// The client may repeat it.
public final class ReadEndedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ReadEndedException() {
    super("a long read held too much memory or disk space", null, false, false);
  }
}
