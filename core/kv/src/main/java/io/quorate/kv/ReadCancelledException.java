package io.quorate.kv;

/// A read of a `KvView` ended early because its answer is no longer needed.
public final class ReadCancelledException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ReadCancelledException() {
    super("the read was cancelled", null, false, false);
  }
}
