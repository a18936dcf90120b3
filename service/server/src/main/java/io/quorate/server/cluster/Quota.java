package io.quorate.server.cluster;

/// Limit for the bytes that all versions of a keyspace's keys take.
///
/// The server that receives a request checks the quota against its own replica before it submits
/// the request. Requests already in flight are still applied, so the limit is soft. Replicas never
/// check it when they apply the log, so members with different quotas still have the same state.
public record Quota(long bytes) {
  /// etcd's default: 2 GiB.
  public static final Quota DEFAULT = new Quota(2L << 30);

  public static final Quota NONE = new Quota(Long.MAX_VALUE);

  /// etcd's default limit for requests: 1.5 MiB.
  private static final long ORDINARY_REQUEST_MAX = 3 << 19;

  public Quota {
    if (bytes < 1) {
      throw new IllegalArgumentException("invalid quota: %d bytes".formatted(bytes));
    }
  }

  /// The quota for a value of etcd's flag: 0 for the default, a negative number for no limit.
  public static Quota of(long number) {
    return number == 0 ? DEFAULT : number < 0 ? NONE : new Quota(number);
  }

  /// The value for etcd's flag; -1 for no limit.
  public long number() {
    return equals(NONE) ? -1 : bytes;
  }

  /// Whether requests of ordinary size are refused now, or will be soon.
  public boolean isReached(long inUse) {
    return bytes - inUse < Math.min(ORDINARY_REQUEST_MAX, bytes / 4);
  }

  /// Whether a request may add `growth` bytes to those in use. Requests that add nothing are always
  /// allowed.
  public boolean allows(long growth, long inUse) {
    return growth == 0 || growth <= bytes - inUse;
  }
}
