package io.quorate.simulator.commit.paxoscommit;

import io.quorate.protocol.Effect;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.Effects;
import io.quorate.protocol.paxos.PaxosMessage;
import io.quorate.protocol.paxos.PaxosWrite;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.InstanceMessage;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.InstanceMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Combines the effects of several Paxos instances into one forced write, followed by one message
/// to each recipient.
final class InstanceBatch {
  private final Effects effects;
  private final NodeId learner;
  private final List<PaxosCommitRecord.Part> writes = new ArrayList<>();
  private final Map<NodeId, List<InstanceMessage>> messages = new TreeMap<>();

  /// @param learner the coordinator that learns what the instances choose
  InstanceBatch(Effects effects, NodeId learner) {
    this.effects = effects;
    this.learner = learner;
  }

  void add(NodeId instance, List<Effect> wanted) {
    for (Effect effect : wanted) {
      switch (effect) {
        case Effect.Send(_, PaxosMessage.Accepted message) -> send(learner, instance, message);
        case Effect.Send(var to, PaxosMessage message) -> send(to, instance, message);
        case Effect.Persist(PaxosWrite write, _, var then) -> {
          writes.add(new PaxosCommitRecord.Part(instance, write));
          add(instance, then);
        }
        case Effect.Arm(_, var atLeast, var atMost) -> effects.arm(atLeast, atMost);
        case Effect.Disarm _, Effect.Emit _ -> {} // one timer serves all instances
        case Effect.Send _, Effect.Persist _ ->
            throw new IllegalArgumentException("not of an instance of Paxos: " + effect);
      }
    }
  }

  private void send(NodeId to, NodeId instance, PaxosMessage message) {
    messages
        .computeIfAbsent(to, _ -> new ArrayList<>())
        .add(new InstanceMessage(instance, message));
  }

  void carryOut() {
    if (!writes.isEmpty()) {
      effects.force(new PaxosCommitRecord(writes));
    }
    messages.forEach((to, parts) -> effects.send(to, new InstanceMessages(parts)));
  }
}
