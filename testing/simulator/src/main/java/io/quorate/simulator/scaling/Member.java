package io.quorate.simulator.scaling;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import java.util.function.Consumer;

/// A replica of a group and the node that hosts it.
record Member(ScalingNode host, Group<CommandCounter, Integer> replica, CommandCounter counter) {
  boolean leads() {
    return replica.status().engine().leads();
  }

  /// Submits a command. The answer is sent when the node has completed the run that produced it.
  void submit(Bytes command, Consumer<Outcome<Integer>> reply) {
    replica.submit(command, outcome -> host.afterRun(() -> reply.accept(outcome)));
  }

  void transferLeadershipTo(NodeId next) {
    var _ = replica.transferLeadership(next);
  }
}
