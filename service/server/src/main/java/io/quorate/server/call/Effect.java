package io.quorate.server.call;

import io.quorate.server.base.rpc.RequestKeys;
import java.util.List;

/// What a request does.
///
/// | effect | limits of the keyspace | refused by | without a leader |
/// | --- | --- | --- | --- |
/// | [#LOCAL_REPORT] | | | known users decide |
/// | [#REPORT], [#ADMINISTER] | | | |
/// | [#INSPECT], [#FOLLOW] | | | known users decide, if no leader answers |
/// | [#LOCAL_READ] | rate, window | | known users decide |
/// | [#READ], [#SESSION] | rate, window | | |
/// | [#FREE] | window | `CORRUPT` | |
/// | [#ADD] | rate, window | both alarms | |
/// | [#WAIT] | rate | both alarms | |
public enum Effect {
  /// Tells what this member knows of itself, the cluster or a replica.
  LOCAL_REPORT,

  /// Tells the current state of members, users or keyspaces.
  REPORT,

  /// Shows much of a keyspace to an operator, who needs it most in an outage.
  INSPECT,

  /// Gets changes for as long as the client wants, also such that come later.
  FOLLOW,

  /// A read that the replica answers alone.
  LOCAL_READ,

  /// A read that needs the leader's confirmation.
  READ,

  /// Changes members, users or keyspaces, or renews or ends what a client holds.
  ADMINISTER,

  /// Opens a session, or reads in one through the log. It works on a full keyspace, too, since a
  /// client needs a session to delete keys.
  SESSION,

  /// A write that only frees room or a lock.
  FREE,

  /// A write that may need room.
  ADD,

  /// As [#ADD], and then waits for other clients.
  WAIT;

  /// A request with this effect that names no key.
  public Work work() {
    return on(RequestKeys.NONE);
  }

  /// A request with this effect that names these keys first.
  public Work on(RequestKeys keys) {
    return new Work(this, keys, List.of());
  }

  /// A request with this effect that names a keyspace in a field.
  ///
  /// @param keyspace empty if it names none
  public Work in(String keyspace) {
    return keyspace.isEmpty()
        ? work()
        : new Work(this, RequestKeys.NONE, List.of(new Work.Part(keyspace, this, 0)));
  }

  public boolean isChange() {
    return switch (this) {
      case LOCAL_REPORT, REPORT, INSPECT, FOLLOW, LOCAL_READ, READ -> false;
      case ADMINISTER, SESSION, FREE, ADD, WAIT -> true;
    };
  }

  /// Whether the member answers from its own state.
  public boolean isLocal() {
    return this == LOCAL_REPORT || this == LOCAL_READ;
  }

  public boolean worksWithoutLeader() {
    return isLocal() || this == INSPECT || this == FOLLOW;
  }

  /// Whether the request counts as a use of its keyspace.
  public boolean usesKeyspace() {
    return switch (this) {
      case LOCAL_REPORT, REPORT, INSPECT, FOLLOW, ADMINISTER -> false;
      case LOCAL_READ, READ, SESSION, FREE, ADD, WAIT -> true;
    };
  }

  public boolean isRateLimited() {
    return usesKeyspace() && this != FREE;
  }

  public boolean needsRoom() {
    return this == ADD || this == WAIT;
  }

  public boolean changesKeys() {
    return needsRoom() || this == FREE;
  }
}
