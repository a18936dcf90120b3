package io.quorate.protocol.leadership;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// What the shared roles need of the engine that they belong to.
///
/// @param clock the time of the current step in nanoseconds, as in
///   [io.quorate.protocol.Engine#step]
/// @param members the configuration in force
public record NodeContext(
    NodeId self,
    EngineOptions options,
    Timeouts timeouts,
    LongSupplier clock,
    Supplier<Configuration> members,
    StepEffects<?> effects) {
  public long now() {
    return clock.getAsLong();
  }

  /// The configuration in force.
  public Configuration configuration() {
    return members.get();
  }

  /// Sends to every other voter.
  public void broadcast(Message message) {
    for (NodeId voter : configuration().allVoters()) {
      if (!voter.equals(self)) {
        effects.send(voter, message);
      }
    }
  }
}
