package io.quorate.checker.session;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.Locale;
import org.apiguardian.api.API;

/// What a client may rely on when its requests reach different replicas (Terry et al., "Session
/// guarantees for weakly consistent replicated data").
@API(status = STABLE)
public enum SessionGuarantee {
  /// A read sees all earlier writes of its client.
  READ_YOUR_WRITES,
  /// A read sees all writes that an earlier read of its client has seen.
  MONOTONIC_READS,
  /// The writes of a client take effect in their order. A read that sees one also sees the earlier
  /// ones.
  MONOTONIC_WRITES,
  /// A write comes after the writes that its client had read. A read that sees it also sees those.
  WRITES_FOLLOW_READS;

  /// The name, such as `read-your-writes`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
