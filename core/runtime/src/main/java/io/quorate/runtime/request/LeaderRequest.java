package io.quorate.runtime.request;

import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Event.TransferRefused;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// A request about the group itself, which only its leader can fulfil.
///
/// @param <E> why the leader may object; the result is its objection, or nothing if the request is
///   done
abstract sealed class LeaderRequest<E> extends PendingRequest<Optional<E>> {
  private final LeaderRequests requests;
  private final Consumer<Outcome<Optional<E>>> reply;

  LeaderRequest(LeaderRequests requests, Consumer<Outcome<Optional<E>>> reply) {
    super(0, requests.groupPart());
    this.requests = requests;
    this.reply = reply;
  }

  @Override
  public final void enter(long now) {
    requests.enter(this, now);
  }

  @Override
  final void end(Outcome<Optional<E>> outcome) {
    reply.accept(outcome);
  }

  /// Changes the members.
  static final class Change extends LeaderRequest<ChangeRefused.Reason> {
    final LongFunction<Input.ChangeMembers> input;

    /// The joint configuration is committed. The final one will follow, whichever node leads.
    boolean isJoint;

    /// @param input what the engine is told, given the number of the request
    Change(
        LeaderRequests requests,
        LongFunction<Input.ChangeMembers> input,
        Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
      super(requests, reply);
      this.input = input;
    }
  }

  /// Asks what the leader would object to a change of the members, and changes nothing.
  static final class ChangeCheck extends LeaderRequest<ChangeRefused.Reason> {
    final LongFunction<Input.ChangeMembers> input;

    ChangeCheck(
        LeaderRequests requests,
        LongFunction<Input.ChangeMembers> input,
        Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
      super(requests, reply);
      this.input = input;
    }
  }

  /// Hands the leadership over.
  static final class Transfer extends LeaderRequest<TransferRefused.Reason> {
    final NodeId target;

    Transfer(
        LeaderRequests requests,
        NodeId target,
        Consumer<Outcome<Optional<TransferRefused.Reason>>> reply) {
      super(requests, reply);
      this.target = target;
    }
  }
}
