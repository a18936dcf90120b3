package io.quorate.runtime.group;

import io.quorate.protocol.Content;
import io.quorate.protocol.Input;
import java.util.ArrayList;
import java.util.List;

/// The inputs of a replica's next step, and whether that step is due. A mailbox is open while the
/// node hosts the group.
///
/// Owned by the node's thread.
public final class Mailbox {
  private final Runnable onActivation;
  private final List<Input> inputs = new ArrayList<>();
  private boolean isOpen;
  private boolean isStepDue = true;
  private boolean hasProposals;

  /// The engine's numbers of its last write with commands that were proposed here, and of its last
  /// durable write.
  private long lastProposalWrite;

  private long lastDurableWrite;

  /// @param onActivation is called by [#activate]
  public Mailbox(Runnable onActivation) {
    this.onActivation = onActivation;
  }

  public void open() {
    isOpen = true;
  }

  public void close() {
    isOpen = false;
  }

  public boolean isOpen() {
    return isOpen;
  }

  /// The replica has work or a new deadline. A run of the node looks at no others.
  public void activate() {
    onActivation.run();
  }

  /// Has the replica make a step in this run of the node.
  public void requestStep() {
    isStepDue = true;
    activate();
  }

  public boolean isStepDue() {
    return isStepDue;
  }

  /// Adds an input, and requests a step.
  public void add(Input input) {
    inputs.add(input);
    requestStep();
  }

  /// Adds commands without requesting a step.
  public void propose(List<Content> commands) {
    inputs.add(new Input.Propose(commands));
    hasProposals = true;
  }

  /// Adds the completion of a write without requesting a step.
  public void persisted(long write) {
    lastDurableWrite = write;
    inputs.add(new Input.Persisted(write));
  }

  /// Whether commands that were proposed here are not durable here yet.
  public boolean awaitsDisk() {
    return hasProposals || lastProposalWrite > lastDurableWrite;
  }

  // ---- during a step, in this order

  public void beginStep() {
    isStepDue = false;
  }

  public boolean hasProposals() {
    return hasProposals;
  }

  /// Puts the group's time in front of the proposals.
  public void stamp(Content.Clock time) {
    inputs.addFirst(new Input.Propose(List.of(time)));
  }

  /// Adds a batch of reads to this step.
  public void read(long batch) {
    inputs.add(new Input.Read(batch));
  }

  public List<Input> takeInputs() {
    List<Input> batch = List.copyOf(inputs);
    inputs.clear();
    hasProposals = false;
    return batch;
  }

  /// The proposals of this step are durable with this write of the engine.
  public void proposalsWritten(long write) {
    lastProposalWrite = write;
  }
}
