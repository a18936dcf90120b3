package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.Locale;
import org.apiguardian.api.API;

/// The consistency of a read: what it must see. The levels between the first and the last one need
/// a session ([EtcdClient#inSession], [Session]) and are answered by any node that has what the
/// session depends on. etcd answers them with a linearizable read.
@API(status = STABLE)
public enum ReadLevel {
  /// Every write that was acknowledged before the read began. Needs a majority.
  LINEARIZABLE,

  /// All sessions agree on one order of all reads and writes. For that, a read waits for the
  /// session's own writes, even of other keys.
  SEQUENTIAL,

  /// Everything that the session's reads and its own writes of these keys depend on. The same as
  /// [#READ_YOUR_WRITES] and [#MONOTONIC_READS] together.
  CAUSAL,

  /// Nothing older than what the session has read.
  MONOTONIC_READS,

  /// The session's own writes.
  READ_YOUR_WRITES,

  /// The state of the node that is asked, which may be stale. Needs that node only.
  SERIALIZABLE;

  boolean isOfSession() {
    return this != LINEARIZABLE && this != SERIALIZABLE;
  }

  /// The name in metadata and commands, such as `read-your-writes`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
