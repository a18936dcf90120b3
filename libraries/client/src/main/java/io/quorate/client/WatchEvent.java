package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.mvcc.Event;
import io.quorate.bytes.Bytes;
import java.util.Optional;
import org.apiguardian.api.API;

/// A change of one key.
@API(status = STABLE)
public sealed interface WatchEvent {
  Bytes key();

  /// The revision that made the change.
  long revision();

  /// What the key had before, if the watch asked for it, and if there was anything.
  Optional<KeyValue> previous();

  /// The key was created or got another value.
  record Put(KeyValue keyValue, Optional<KeyValue> previous) implements WatchEvent {
    @Override
    public Bytes key() {
      return keyValue.key();
    }

    @Override
    public long revision() {
      return keyValue.modRevision();
    }
  }

  /// The key was deleted, by a client or because its lease ended.
  record Delete(Bytes key, long revision, Optional<KeyValue> previous) implements WatchEvent {}

  static WatchEvent of(Event event) {
    KeyValue now = KeyValue.of(event.getKv());
    Optional<KeyValue> previous =
        event.hasPrevKv() ? Optional.of(KeyValue.of(event.getPrevKv())) : Optional.empty();
    return event.getType() == Event.EventType.DELETE
        ? new Delete(now.key(), now.modRevision(), previous)
        : new Put(now, previous);
  }
}
