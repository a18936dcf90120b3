package io.quorate.runtime.register;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.paxos.Learners;
import io.quorate.protocol.paxos.PaxosMessage;
import io.quorate.protocol.paxos.PaxosMessage.Accept;
import io.quorate.protocol.paxos.PaxosMessage.Chosen;
import io.quorate.protocol.paxos.PaxosMessage.Prepare;
import io.quorate.protocol.paxos.PaxosProcess;
import io.quorate.protocol.paxos.PaxosWrite;
import io.quorate.protocol.paxos.ProposerOptions;
import io.quorate.runtime.register.RegisterOutcome.Reason;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A group of write-once registers on one node. Each register is an instance of Basic Paxos in
/// which the node is proposer, acceptor and learner.
///
/// Once this node knows a register's value, it answers clients and other nodes' proposers without
/// Paxos and discards the instance.
///
/// Used by the node's thread only.
public final class RegisterReplica {
  /// The services that a group of registers needs.
  public interface Environment {
    /// Sends a message to another node; it arrives at most once.
    void send(NodeId to, Bytes register, PaxosMessage message);

    /// Makes the write durable and then runs `then`.
    void persist(Bytes register, PaxosWrite write, Runnable then);

    boolean logIsFull();
  }

  private record Received(NodeId from, Bytes name, PaxosMessage message) {}

  private final NodeId self;
  private final RegisterStates states;
  private final RegisterLimits limits;
  private final ProposerOptions options;
  private final Learners learners;
  private final RandomGenerator random;
  private final Environment environment;

  /// The values known to be chosen.
  private final Map<Bytes, Bytes> chosenValues = new TreeMap<>();

  /// The other registers, as far as they were used since the node started.
  private final Map<Bytes, Register> registers = new TreeMap<>();

  /// Those of [#registers] with pending requests or a timer.
  private final Set<Register> waiting = new LinkedHashSet<>();

  /// The names of all registers.
  private final Set<Bytes> names = new TreeSet<>();

  /// Messages from other nodes and from this node itself.
  private final ArrayDeque<Received> inbox = new ArrayDeque<>();

  private long now;

  public RegisterReplica(
      NodeId self,
      RegisterStates states,
      RegisterLimits limits,
      ProposerOptions options,
      RandomGenerator random,
      Environment environment) {
    this.self = self;
    this.states = states;
    this.limits = limits;
    this.options = options;
    this.names.addAll(states.all().keySet());
    this.learners = Learners.allToAll(states.acceptors().voters());
    this.random = random;
    this.environment = environment;
  }

  public RegisterLimits limits() {
    return limits;
  }

  public RegisterStates states() {
    return states;
  }

  // ---- requests and messages

  /// @param time monotonic, in nanoseconds, as in [#run]
  /// @param deadline when the request fails
  public void write(
      Bytes name, Bytes value, long time, long deadline, Consumer<RegisterOutcome> reply) {
    now = time;
    ask(name, reply, register -> register.write(value, deadline, reply));
  }

  /// As [#write].
  public void read(Bytes name, long time, long deadline, Consumer<RegisterOutcome> reply) {
    now = time;
    ask(name, reply, register -> register.read(deadline, reply));
  }

  private void ask(
      Bytes name, Consumer<RegisterOutcome> reply, Function<Register, List<Effect>> question) {
    Bytes value = chosenValues.get(name);
    if (value != null) {
      reply.accept(new RegisterOutcome.Holds(value));
      return;
    }
    Register register = register(name);
    if (register == null) {
      reply.accept(new RegisterOutcome.Refused(Reason.TOO_MANY_REGISTERS));
    } else if (environment.logIsFull()) {
      reply.accept(new RegisterOutcome.Refused(Reason.LOG_FULL));
    } else {
      waiting.add(register);
      execute(register, question.apply(register));
    }
  }

  /// Accepts a message from another node. The next [#run] handles it.
  public void receive(NodeId from, Bytes name, PaxosMessage message) {
    inbox.add(new Received(from, name, message));
  }

  /// A node with a full table or log does not respond; to the others it looks like a node that is
  /// down.
  private void handle(NodeId from, Bytes name, PaxosMessage message) {
    Bytes value = chosenValues.get(name);
    if (value != null) {
      sendChosen(from, name, message, value);
      return;
    }
    Register register = environment.logIsFull() ? null : register(name);
    if (register != null) {
      execute(register, register.receive(from, message));
    }
  }

  /// A node that knows the chosen value no longer needs to promise or accept anything.
  private void sendChosen(NodeId proposer, Bytes name, PaxosMessage message, Bytes value) {
    if (message instanceof Prepare || message instanceof Accept) {
      send(proposer, name, new Chosen(value));
    } else if (message instanceof Chosen(var other)) {
      InvariantViolation.unless(
          other.equals(value),
          "two values are chosen for register %s: %s and %s",
          name,
          value,
          other);
    }
  }

  private @Nullable Register register(Bytes name) {
    Register known = registers.get(name);
    if (known != null) {
      return known;
    }
    if (!names.contains(name) && names.size() >= limits.registersMax()) {
      return null;
    }
    names.add(name);
    Register register =
        new Register(
            name, new PaxosProcess(self, states.acceptors(), learners, options, states.of(name)));
    registers.put(name, register);
    return register;
  }

  // ---- time

  /// Handles expired timers and deadlines, and then the received messages.
  public void run(long time) {
    now = time;
    for (Register register : List.copyOf(waiting)) {
      execute(register, register.expire(now));
    }
    while (!inbox.isEmpty()) {
      Received arrival = inbox.remove();
      handle(arrival.from, arrival.name, arrival.message);
    }
    waiting.removeIf(register -> register.nextDeadline() == Long.MAX_VALUE);
  }

  /// The time at which [#run] must be called at the latest; [Long#MAX_VALUE] for never.
  public long nextDeadline() {
    long earliest = Long.MAX_VALUE;
    for (Register register : waiting) {
      earliest = Math.min(earliest, register.nextDeadline());
    }
    return earliest;
  }

  /// Ends all pending requests.
  public void stop() {
    waiting.forEach(register -> register.answerAll(new RegisterOutcome.Unknown()));
  }

  // ---- effects

  private void execute(Register register, List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send(var to, PaxosMessage message) -> send(to, register.name(), message);
        case Effect.Persist(PaxosWrite write, _, var then) -> {
          states.add(register.name(), write);
          environment.persist(register.name(), write, () -> execute(register, then));
        }
        case Effect.Emit(Event.Chosen(var value)) -> {
          chosenValues.put(register.name(), value);
          registers.remove(register.name());
          register.disarm();
          register.chosen(value);
        }
        case Effect.Emit(Event.NothingChosen _) -> execute(register, register.foundEmpty());
        case Effect.Arm(_, var atLeast, var atMost) ->
            register.arm(now + random.nextLong(atLeast.toNanos(), atMost.toNanos() + 1));
        case Effect.Disarm _ -> register.disarm();
        case Effect.Send _, Effect.Persist _, Effect.Emit _ ->
            throw new IllegalArgumentException("not an effect of Basic Paxos: " + effect);
      }
    }
  }

  private void send(NodeId to, Bytes name, PaxosMessage message) {
    if (to.equals(self)) {
      receive(self, name, message);
    } else {
      environment.send(to, name, message);
    }
  }
}
