package io.quorate.archive.store;

import java.io.IOException;

/// A store refuses a request, and will do so again: for its credentials, or for lack of a bucket.
/// This says nothing about the objects.
public final class StoreRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  public StoreRefusedException(String message) {
    super(message);
  }
}
