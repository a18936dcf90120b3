package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.client.wire.ProtoBytes;

/// Follows the key of a lock that this client holds. If somebody deletes the key, or its keyspace,
/// others can acquire the lock although the client's lease lives. So the lease counts as lost then.
final class HeldKey {
  private final UnaryCalls calls;
  private final Lease lease;
  private final ByteString key;
  private final long created;

  private HeldKey(Lock.Place place) {
    this.calls = place.calls();
    this.lease = place.lease();
    this.key = place.key();
    this.created = place.created();
  }

  /// Begins after a moment, so that a lock that is held briefly costs nothing more.
  static void follow(Lock.Place place) {
    HeldKey held = new HeldKey(place);
    held.later(held::read);
  }

  private void later(Runnable action) {
    calls
        .environment()
        .schedule(
            UnaryCalls.BACKOFF.pause(calls.environment()::random),
            () -> {
              if (lease.isAlive()) {
                action.run();
              }
            });
  }

  private void watch(long revision) {
    var unused =
        KeyDeletion.await(calls, ProtoBytes.bytes(key), revision, lease.loss())
            .whenComplete((deleted, error) -> {
              if (error == null) {
                read();
              } else {
                later(this::read);
              }
            });
  }

  private void read() {
    var unused =
        calls
            .read(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder().setKey(key).setKeysOnly(true).build(),
                Found::of)
            .whenComplete((found, error) -> {
              if (error != null) {
                failed(error);
              } else if (found.first().filter(kv -> kv.createRevision() == created).isPresent()) {
                watch(found.revision() + 1);
              } else {
                lease.end();
              }
            });
  }

  /// After other errors, such as that the client is closed, the lease ends by itself.
  private void failed(Throwable error) {
    if (calls.isTemporary(error)) {
      later(this::read);
    } else if (error instanceof EtcdException failed && isKeyspaceGone(failed.failure())) {
      lease.end();
    }
  }

  private static boolean isKeyspaceGone(Failure failure) {
    return failure.code().equals("NOT_FOUND");
  }
}
