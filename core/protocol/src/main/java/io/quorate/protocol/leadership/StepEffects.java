package io.quorate.protocol.leadership;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Collects the effects of a step and puts them in a safe order.
///
/// - Every message speaks in a term or a ballot, and leaves only when that is durable here. A node
///   that forgot it after a crash could vote twice in one term, or accept what it has promised to
///   reject. Nearly always it is durable already and the message leaves at once; so a leader's
///   entries travel while its own disk writes them.
/// - A message that acknowledges entries ([#sendWhenWritten]) leaves after everything that was
///   written so far.
/// - One step makes at most one write.
///
/// @param <S> what an election must not forget: Raft's term and vote, or the promised ballot
public abstract class StepEffects<S> {
  private final List<Effect> first = new ArrayList<>();
  private final List<Effect> immediate = new ArrayList<>();
  private final List<Effect> afterState = new ArrayList<>();
  private final List<Effect> afterWrite = new ArrayList<>();
  private final List<Effect> last = new ArrayList<>();
  private S state;
  private boolean stateChanged;
  private long stateWrite;
  private long number;
  private long persisted;

  /// @param durable as the node's disk holds it
  protected StepEffects(S durable) {
    this.state = durable;
  }

  // ---- what the protocol adds

  /// The snapshot after which the log has started anew in this step.
  protected abstract Optional<SnapshotHead> restarted();

  /// Whether there is anything to write besides a changed state.
  protected abstract boolean hasUnwritten();

  /// Hands out what this step writes.
  ///
  /// @param changed the state, if it has changed
  /// @param writeNumber of this write
  protected abstract Write write(Optional<S> changed, long writeNumber);

  /// Hands out, once, the entries that were committed since the last call.
  protected abstract Optional<Event.Committed> committed();

  // ---- state and writes

  protected final S state() {
    return state;
  }

  protected final void changeState(S next) {
    state = next;
    stateChanged = true;
  }

  protected final boolean isStateDurable() {
    return !stateChanged && stateWrite <= persisted;
  }

  /// The number of the last write that was begun.
  public final long lastWrite() {
    return number;
  }

  public final boolean isPersisted(long write) {
    return write <= persisted;
  }

  public final void persisted(long upTo) {
    persisted = Math.max(persisted, upTo);
  }

  // ---- effects

  public final void send(NodeId to, Message message) {
    (isStateDurable() ? immediate : afterState).add(new Effect.Send(to, message));
  }

  public final void sendWhenWritten(NodeId to, Message message) {
    afterWrite.add(new Effect.Send(to, message));
  }

  public final void emit(Event event) {
    last.add(new Effect.Emit(event));
  }

  /// Before anything is sent.
  public final void emitFirst(Event event) {
    first.add(new Effect.Emit(event));
  }

  /// Starts or stops a timer.
  public final void timer(Effect effect) {
    last.add(effect);
  }

  /// The effects of the step that ends here.
  public final List<Effect> drain() {
    List<Effect> effects = new ArrayList<>(first.size() + immediate.size() + last.size() + 3);
    effects.addAll(first);
    effects.addAll(immediate);
    Optional<SnapshotHead> installed = restarted();
    persist().ifPresent(effects::add);
    installed.map(Event.SnapshotInstalled::new).map(Effect.Emit::new).ifPresent(effects::add);
    committed().map(Effect.Emit::new).ifPresent(effects::add);
    effects.addAll(last);
    first.clear();
    immediate.clear();
    last.clear();
    return effects;
  }

  private Optional<Effect> persist() {
    if (!stateChanged && !hasUnwritten() && afterState.isEmpty() && afterWrite.isEmpty()) {
      return Optional.empty();
    }
    List<Effect> then = new ArrayList<>(afterState.size() + afterWrite.size());
    then.addAll(afterState);
    then.addAll(afterWrite);
    number++;
    if (stateChanged) {
      stateWrite = number;
    }
    Write write = write(stateChanged ? Optional.of(state) : Optional.empty(), number);
    stateChanged = false;
    afterState.clear();
    afterWrite.clear();
    return Optional.of(new Effect.Persist(write, number, then));
  }
}
