package io.quorate.transaction;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import java.util.function.Consumer;

/// What the classes that coordinate, recover and inspect transactions share.
///
/// @param self this node
/// @param decisions the group that replicates the decision log
/// @param log the commits of classic two-phase commit that this node has decided
record CoordinatorContext(
    NodeId self,
    Group<DecisionLogMachine, DecisionLogAnswer> decisions,
    Participants keyspaces,
    CoordinatorLog log,
    Scheduler scheduler,
    TransactionOptions options) {

  /// Submits a command to the decision log. All its commands are idempotent.
  void submit(DecisionLogCommand command, Consumer<Outcome<DecisionLogAnswer>> reply) {
    submit(new DecisionCommand.Plain(command), reply);
  }

  void submit(DecisionCommand command, Consumer<Outcome<DecisionLogAnswer>> reply) {
    decisions.submitIdempotent(command.encode(), attempts -> reply.accept(attempts.last()));
  }
}
