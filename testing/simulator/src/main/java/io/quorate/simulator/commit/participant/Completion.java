package io.quorate.simulator.commit.participant;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitMessage;
import io.quorate.protocol.commit.Effects;
import io.quorate.protocol.commit.LogRecord;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Whether a participant has applied the outcome, and which coordinators wait for its
/// acknowledgement. They get it when the outcome is applied, or at once if it has been.
public final class Completion {
  private final Effects effects;
  private final CommitMessage acknowledgement;
  private final Set<NodeId> recipients = new LinkedHashSet<>();
  private boolean complete;

  public Completion(Effects effects, CommitMessage acknowledgement) {
    this.effects = effects;
    this.acknowledgement = acknowledgement;
  }

  public boolean isComplete() {
    return complete;
  }

  /// The log says that the outcome was applied.
  public void restore() {
    complete = true;
  }

  /// Adds coordinators that wait for the acknowledgement.
  public void addRecipients(Collection<NodeId> nodes) {
    recipients.addAll(nodes);
  }

  /// The coordinators without an acknowledgement, in the order in which they were added.
  public List<NodeId> recipients() {
    return List.copyOf(recipients);
  }

  /// The participant has applied the outcome.
  public void complete() {
    if (!complete) {
      complete = true;
      acknowledge();
      effects.write(new LogRecord.Ended());
      effects.emit(new CommitEvent.Finished());
    }
  }

  /// Sends the acknowledgements that are due.
  public void acknowledge() {
    if (complete) {
      effects.send(recipients, acknowledgement);
      recipients.clear();
    }
  }
}
