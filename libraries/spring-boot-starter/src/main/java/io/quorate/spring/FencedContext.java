package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;
import org.springframework.integration.leader.Context;

/// The context of the leader events: one term as the leader. After it, [#isLeader] is false for
/// ever and [#yield] does nothing.
@API(status = STABLE)
public interface FencedContext extends Context {
  /// Higher than the tokens of all earlier leaders. Pass it to the systems that the leader writes
  /// to, so that they can refuse a leader that was replaced.
  long fencingToken();
}
