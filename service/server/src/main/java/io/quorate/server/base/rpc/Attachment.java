package io.quorate.server.base.rpc;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The time that a lasting call spends at one replica. The steps and the handler learn here where
/// the call continues, and report [Checkpoint]s to the client's member.
///
/// Thread-safe.
public final class Attachment {
  /// Of a call that ends with its replica.
  public static final Attachment NONE =
      new Attachment(Origin.NONE, Checkpoint.INITIAL, Bytes.EMPTY, _ -> {});

  /// The member that keeps the call open.
  public enum Origin {
    NONE,
    THIS_MEMBER,
    OTHER_MEMBER,
    /// Another member, which has found no healthy replica.
    LAST_RESORT
  }

  private final Origin origin;
  private final Checkpoint start;
  private final Consumer<Checkpoint> reports;
  private final CompletableFuture<Boolean> givenUp = new CompletableFuture<>();
  private Bytes position;
  private Checkpoint latest;
  private volatile boolean isEstablished;
  private volatile boolean isBroken;

  /// @param position of a stream, in the encoding of its method
  /// @param reports must not block
  public Attachment(Origin origin, Checkpoint start, Bytes position, Consumer<Checkpoint> reports) {
    this.origin = origin;
    this.start = start;
    this.position = position;
    this.reports = reports;
    this.latest = start;
  }

  public Origin origin() {
    return origin;
  }

  public boolean isLasting() {
    return origin != Origin.NONE;
  }

  /// What the earlier replicas have decided.
  public Checkpoint start() {
    return start;
  }

  public boolean isResumed() {
    return start.isEstablished();
  }

  /// Returns the position only once, since it may be long.
  public synchronized Bytes takePosition() {
    Bytes taken = position;
    position = Bytes.EMPTY;
    return taken;
  }

  /// This replica serves the call. To be called before the first response.
  public void establish(long group) {
    establish(group, 0, 0);
  }

  /// As [#establish(long)], for a call that waits for a lock.
  public void establish(long group, long lease, long keyRevision) {
    if (isLasting() && !isEstablished) {
      synchronized (this) {
        report(new Checkpoint(group, latest.user(), latest.unconfirmedUsers(), lease, keyRevision));
      }
    }
  }

  public boolean isEstablished() {
    return isEstablished;
  }

  /// Passes on a checkpoint of the replica that serves the call.
  public synchronized void report(Checkpoint next) {
    latest = next;
    reports.accept(next);
    isEstablished = true;
  }

  /// See [Checkpoint#user].
  public void noteUser(String user) {
    update(known ->
        new Checkpoint(
            known.group(),
            Optional.of(user),
            known.unconfirmedUsers(),
            known.lease(),
            known.keyRevision()));
  }

  /// See [Checkpoint#unconfirmedUsers].
  public void noteUnconfirmedUsers(OptionalLong version) {
    update(known ->
        version.isPresent() && known.unconfirmedUsers().isPresent()
            ? known
            : new Checkpoint(
                known.group(), known.user(), version, known.lease(), known.keyRevision()));
  }

  private void update(UnaryOperator<Checkpoint> change) {
    if (isLasting()) {
      synchronized (this) {
        Checkpoint next = change.apply(latest);
        if (isEstablished && !next.equals(latest)) {
          reports.accept(next);
        }
        latest = next;
      }
    }
  }

  /// Notes the error with which the call ends at this replica.
  public void noteFailure(Status error) {
    boolean endsWithMember = origin == Origin.THIS_MEMBER && Errors.isStopped(error);
    if (isLasting()
        && !endsWithMember
        && (Errors.isReplicaGone(error) || Errors.isLackOfLeader(error))) {
      isBroken = true;
    }
  }

  /// Whether this replica has lost the call, and another one may have it.
  public boolean isBroken() {
    return isBroken;
  }

  /// Whether the call has ended here, but probably continues at another replica.
  public boolean continuesElsewhere() {
    return isBroken && (isEstablished || isResumed());
  }

  /// No other replica is expected to continue the call any more.
  public void giveUp() {
    givenUp.complete(true);
  }

  /// Runs the action once, after [#giveUp]. Only for a lasting call.
  public void onGiveUp(Runnable action) {
    var _ = givenUp.thenRun(action);
  }
}
