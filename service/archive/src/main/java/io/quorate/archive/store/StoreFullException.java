package io.quorate.archive.store;

import java.io.IOException;

/// A store says that it has no room for an object.
public final class StoreFullException extends IOException {
  private static final long serialVersionUID = 1;

  public StoreFullException(String failure) {
    super(
        failure
            + "; the store is full, so give it more space, shorten the retention, or delete the folders of timelines that you do not need");
  }
}
