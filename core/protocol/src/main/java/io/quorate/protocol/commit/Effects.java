package io.quorate.protocol.commit;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Collects the effects of a step, in order.
public final class Effects {
  private final List<CommitEffect> effects = new ArrayList<>();

  public Effects() {}

  public void send(NodeId to, CommitMessage message) {
    effects.add(new CommitEffect.Send(to, message));
  }

  public void send(Iterable<NodeId> all, CommitMessage message) {
    for (NodeId to : all) {
      send(to, message);
    }
  }

  public void force(LogRecord record) {
    effects.add(new CommitEffect.Force(record));
  }

  public void write(LogRecord record) {
    effects.add(new CommitEffect.Write(record));
  }

  public void call(ResourceCall call) {
    effects.add(new CommitEffect.Call(call));
  }

  public void submit(DecisionLogCommand command) {
    effects.add(new CommitEffect.Submit(command));
  }

  public void emit(CommitEvent event) {
    effects.add(new CommitEffect.Emit(event));
  }

  public void arm(Duration delay) {
    arm(delay, delay);
  }

  public void arm(Duration atLeast, Duration atMost) {
    effects.add(new CommitEffect.Arm(atLeast, atMost));
  }

  /// Up to twice the delay, so that two competing processes rarely act at the same time.
  public void armAbout(Duration delay) {
    arm(delay, delay.multipliedBy(2));
  }

  public void disarm() {
    effects.add(new CommitEffect.Disarm());
  }

  /// Removes and returns the effects.
  public List<CommitEffect> drain() {
    List<CommitEffect> drained = List.copyOf(effects);
    effects.clear();
    return drained;
  }
}
