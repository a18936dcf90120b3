package io.quorate.kv.recording;

import io.quorate.kv.KeyValue;
import org.jspecify.annotations.Nullable;

/// An event as a watcher has received it.
public record Event(KeyValue kv, @Nullable KeyValue replaced) {
  public long revision() {
    return kv.modRevision();
  }
}
