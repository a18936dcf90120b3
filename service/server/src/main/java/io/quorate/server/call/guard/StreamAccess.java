package io.quorate.server.call.guard;

import io.grpc.Status;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.call.auth.Caller;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// What [AccessGuard] remembers about a stream.
///
/// A stream goes on while tokens expire and users change, and clients do not replace its token. As
/// in etcd, they can go on renewing leases. Otherwise they would lose their locks.
final class StreamAccess {
  static final Status USERS_CHANGED =
      Status.UNAVAILABLE.withDescription(
          "quorate: the users have changed while this member was without a leader; try again");

  private final AtomicReference<Optional<Caller>> caller = new AtomicReference<>(Optional.empty());
  private final Runnable end;
  private final Attachment attachment;

  /// @param fail ends the stream with an error
  StreamAccess(Consumer<Status> fail, Attachment attachment) {
    this.attachment = attachment;
    caller.set(attachment.start().user().map(user -> new Caller(user, 0)));
    this.end = () -> fail.accept(USERS_CHANGED);
  }

  /// Who made the first request that was allowed: [Caller#NOBODY] if nobody had to log in then.
  Optional<Caller> caller() {
    return caller.get();
  }

  /// Has no effect if the caller is known.
  void setCaller(Caller first) {
    if (caller.compareAndSet(Optional.empty(), Optional.of(first))) {
      attachment.noteUser(first.user());
    }
  }

  /// Ends the stream, because its client may have lost its rights. The client begins another one.
  Runnable end() {
    return end;
  }
}
