package io.quorate.server.base.rpc;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.quorate.kv.KvError;
import io.quorate.protocol.Event.TransferRefused;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.session.SessionResult;
import java.util.Objects;

/// The errors that clients receive. Those of etcd have its exact code and text, because clients
/// compare both. Others begin with `quorate:`.
public final class Errors {
  public static final Status NO_LEADER = etcd(Code.UNAVAILABLE, "etcdserver: no leader");
  public static final Status LOCKED =
      Status.UNAVAILABLE.withDescription(
          "quorate: the keys are locked by an unfinished transaction; nothing was changed, try"
              + " again");
  public static final Status TOO_MUCH_TO_READ =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "quorate: not enough memory to read a request that has so many parts");

  private static final Status OVERLOADED =
      Status.UNAVAILABLE.withDescription(
          "quorate: this member has too many requests; ask another one, or try again");

  /// The client library recognizes this error by the beginning of its text.
  public static final Status ANSWER_TOO_LARGE =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "quorate: the request reads too much; ask for less");

  public static final Status READ_ENDED =
      Status.UNAVAILABLE.withDescription(
          "quorate: this member had no memory or disk space for a read that takes so long while"
              + " keys change; try again, unless it is the response to a write, which was executed");

  public static final Status WRITTEN_BUT_ANSWER_TOO_LARGE =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "quorate: the request was executed, but the answer is too large");
  public static final Status NOT_BY_LEARNER =
      etcd(Code.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner");
  public static final Status CORRUPT = etcd(Code.DATA_LOSS, "etcdserver: corrupt cluster");
  public static final Status AUTH_NOT_ENABLED =
      etcd(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled");
  public static final Status AUTH_FAILED =
      etcd(Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password");
  public static final Status LOCAL_LOGIN_FAILED =
      Status.UNAVAILABLE.withDescription(
          "quorate: this member has no leader, and has stored another password for this user; ask another member, or use the earlier password");
  public static final Status USER_NAME_EMPTY =
      etcd(Code.INVALID_ARGUMENT, "etcdserver: user name is empty");
  public static final Status ROLE_NAME_EMPTY =
      etcd(Code.INVALID_ARGUMENT, "etcdserver: role name is empty");
  public static final Status PERMISSION_NOT_GIVEN =
      etcd(Code.INVALID_ARGUMENT, "etcdserver: permission not given");
  public static final Status PERMISSION_DENIED =
      etcd(Code.PERMISSION_DENIED, "etcdserver: permission denied");

  /// See [io.quorate.server.cluster.AuthState#needsSecret]. The client library recognizes this
  /// error and the next two by the beginning of their texts.
  public static final Status NO_TOKENS_YET =
      Status.UNAVAILABLE.withDescription(
          "quorate: this cluster was restored and is still starting; try again");

  public static final Status AWAITS_AUTH =
      Status.UNAVAILABLE.withDescription(
          "quorate: this member is still starting, and has not enabled authentication yet; try again");

  public static final Status AWAITS_USERS =
      Status.UNAVAILABLE.withDescription(
          "quorate: this member is still starting, and has not received the users yet; try again");

  public static final Status INVALID_AUTH_TOKEN =
      etcd(Code.UNAUTHENTICATED, "etcdserver: invalid auth token");
  public static final Status INVALID_AUTH_MANAGEMENT =
      etcd(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management");
  public static final Status OLD_AUTH_REVISION =
      etcd(Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old");

  public static final Status STOPPED = of(Reason.STOPPED);

  public static final String MOVED = "quorate: the keyspace has left this member; try again";

  /// Ends the calls of a keyspace that was dropped, or replaced by a restore.
  public static final Status DROPPED =
      Status.UNAVAILABLE.withDescription("quorate: the keyspace was dropped");

  /// The replica has moved. The client's member, or else the client, turns to another one.
  public static final Status NOT_SERVED_HERE = Status.UNAVAILABLE.withDescription(MOVED);

  /// As [#NOT_SERVED_HERE], for a replica that makes no progress.
  public static final Status REPLICA_STUCK =
      Status.UNAVAILABLE.withDescription(
          "quorate: the replica that served this call makes no progress; try again");

  /// Clients of etcd repeat a read at another member then.
  public static final Status VALUE_UNAVAILABLE =
      Status.UNAVAILABLE.withDescription(
          "quorate: a value that the request needs is damaged on the disk of this member, and is"
              + " being fetched from another one; try again");

  public static final Status OTHER_SESSION =
      Status.NOT_FOUND.withDescription(
          "quorate: quorate-session is of another keyspace or cluster, or the keyspace was created"
              + " again; begin a new session without it");

  /// The cause of errors that [#withoutEffect] returns.
  private static final class NotExecutedException extends Exception {
    private static final long serialVersionUID = 1;

    NotExecutedException() {
      super("the request was not executed", null, false, false);
    }
  }

  private Errors() {}

  /// The same error for a write that has certainly had no effect, and never will. Its client is
  /// told so, since etcd's errors do not distinguish that.
  public static Status withoutEffect(Status error) {
    return error.withCause(new NotExecutedException());
  }

  /// Whether [#withoutEffect] has returned this error.
  public static boolean isWithoutEffect(Status error) {
    return error.getCause() instanceof NotExecutedException;
  }

  /// Whether the server stops, or the keyspace was dropped.
  public static boolean isStopped(Status error) {
    return Objects.equals(error.getDescription(), STOPPED.getDescription());
  }

  /// Whether a replica has stopped, moved or is stuck, so that another one may execute the call.
  public static boolean isReplicaGone(Status error) {
    return isStopped(error)
        || Objects.equals(error.getDescription(), REPLICA_STUCK.getDescription())
        || Objects.equals(error.getDescription(), NOT_SERVED_HERE.getDescription());
  }

  /// Whether a replica has not got the response of a leader.
  public static boolean isLackOfLeader(Status error) {
    return isSame(error, NO_LEADER)
        || isSame(error, of(Reason.NO_LEADER))
        || isSame(error, of(Reason.LEADER_CHANGED));
  }

  /// No replica has taken a forwarded call in time.
  public static Status noReplica(String keyspace) {
    return Status.UNAVAILABLE.withDescription(
        "quorate: this member reaches no replica of keyspace '%s'; ask another member, or see 'quorate status'"
            .formatted(keyspace));
  }

  public static Status of(KvError error) {
    return switch (error) {
      case EMPTY_KEY -> etcd(Code.INVALID_ARGUMENT, "etcdserver: key is not provided");
      case KEY_NOT_FOUND -> etcd(Code.INVALID_ARGUMENT, "etcdserver: key not found");
      case VALUE_PROVIDED -> etcd(Code.INVALID_ARGUMENT, "etcdserver: value is provided");
      case LEASE_PROVIDED -> etcd(Code.INVALID_ARGUMENT, "etcdserver: lease is provided");
      case TOO_MANY_OPS ->
          etcd(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request");
      case DUPLICATE_KEY ->
          etcd(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request");
      case INVALID_SORT_OPTION -> etcd(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option");
      case REQUEST_TOO_LARGE -> etcd(Code.INVALID_ARGUMENT, "etcdserver: request is too large");
      case COMPACTED ->
          etcd(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
      case FUTURE_REVISION ->
          etcd(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision");
      case LEASE_NOT_FOUND -> etcd(Code.NOT_FOUND, "etcdserver: requested lease not found");
      case LEASE_EXISTS -> etcd(Code.FAILED_PRECONDITION, "etcdserver: lease already exists");
      case LEASES_TAKEN_OVER -> of(Reason.LEADER_CHANGED);
      case NO_SPACE -> etcd(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
      case VALUE_LOST ->
          Status.DATA_LOSS.withDescription(
              "quorate: a value that the request needs is damaged on the disk of this member, and"
                  + " no other member has it");
      case ANSWER_LOST ->
          Status.DATA_LOSS.withDescription(
              "quorate: the request was executed, but a value of its answer is damaged on the disk"
                  + " of this member, and no other member has it");
      case HAS_TREE, TREE_SESSION_ENDED ->
          Status.FAILED_PRECONDITION.withDescription(
              "quorate: the keyspace contains znodes; change them with a ZooKeeper client");
      case HAS_OTHER_KEYS ->
          Status.FAILED_PRECONDITION.withDescription(
              "quorate: the keyspace has keys that are not znodes");
      case RESERVED_KEY ->
          Status.INVALID_ARGUMENT.withDescription(
              "quorate: the key is reserved, because it marks keyspaces with znodes");
    };
  }

  /// An unexpected exception while executing the request or building its answer.
  public static Status unanswered(Throwable cause) {
    return Status.INTERNAL.withDescription("quorate: the request could not be answered: " + cause);
  }

  /// Errors for requests that clients of etcd repeat at another member, such as reads. They do that
  /// only if this one is unavailable. For a text of etcd, they go by the code that it has there:
  /// "too many requests" would end the call.
  public static Status ofRepeatable(Reason reason) {
    return reason == Reason.OVERLOADED ? OVERLOADED : of(reason);
  }

  /// Errors for requests that were certainly not executed.
  public static Status of(Reason reason) {
    return switch (reason) {
      case OVERLOADED -> etcd(Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
      case NO_LEADER -> etcd(Code.UNAVAILABLE, "etcdserver: request timed out");
      case LEADER_CHANGED -> etcd(Code.UNAVAILABLE, "etcdserver: leader changed");
      case LOG_FULL -> of(KvError.NO_SPACE);
      case STOPPED -> etcd(Code.UNAVAILABLE, "etcdserver: server stopped");
      case SESSION_ENDED -> Status.NOT_FOUND.withDescription("quorate: the session has ended");
      case STATE_NOT_REACHED ->
          Status.UNAVAILABLE.withDescription(
              "quorate: this member did not reach the revision of quorate-min-revision in time");
    };
  }

  /// This member does not have what the session must see.
  public static Status sessionNotReached(long revision) {
    return Status.UNAVAILABLE.withDescription(
        ("quorate: the session depends on revision %d, which this member did not reach in time; ask"
                + " another member")
            .formatted(revision));
  }

  /// Errors for a refused transfer of leadership. A second request during a transfer fails at once
  /// with the text that etcd returns after waiting for it.
  public static Status of(TransferRefused.Reason reason) {
    return switch (reason) {
      case NOT_LEADER -> etcd(Code.FAILED_PRECONDITION, "etcdserver: not leader");
      case NO_OTHER_VOTER -> etcd(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee");
      case TRANSFER_UNDER_WAY, TIMED_OUT ->
          etcd(Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long");
    };
  }

  /// The session refused to execute the command.
  ///
  /// @param inDoubt whether an earlier attempt may have executed it
  public static Status of(SessionResult.Reason reason, boolean inDoubt) {
    return switch (reason) {
      case SESSION_ENDED -> inDoubt ? of(Doubt.SESSION_ENDED) : of(Reason.SESSION_ENDED);
      case ACKNOWLEDGED ->
          Status.FAILED_PRECONDITION.withDescription(
              "quorate: the client has already acknowledged the answer to this command number");
      case TOO_MANY_OPEN ->
          Status.RESOURCE_EXHAUSTED.withDescription(
              "quorate: the session has too many unacknowledged commands");
    };
  }

  /// Errors for requests that may or may not have been executed. etcd uses the same text for
  /// timeouts where the request was certainly not executed, so clients must not repeat a write
  /// after either.
  public static Status of(Doubt doubt) {
    return switch (doubt) {
      case TIMED_OUT, SKIPPED -> etcd(Code.UNAVAILABLE, "etcdserver: request timed out");
      case STOPPED -> etcd(Code.UNAVAILABLE, "etcdserver: server stopped");
      case SESSION_ENDED ->
          Status.ABORTED.withDescription(
              "quorate: the session ended; it is unknown whether the command was executed");
    };
  }

  /// An error of etcd, with its exact code and text.
  public static Status etcd(Code code, String text) {
    return Status.fromCode(code).withDescription(text);
  }

  /// Whether a read has failed because its queue or the memory for views was full.
  public static boolean isLackOfRoom(Status status) {
    return isSame(status, OVERLOADED) || isSame(status, READ_ENDED);
  }

  /// Whether two statuses are the same error, whatever their causes.
  public static boolean isSame(Status one, Status other) {
    return Objects.equals(one.getDescription(), other.getDescription());
  }
}
