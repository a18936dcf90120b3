package io.quorate.histories;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.order.Sequential;
import io.quorate.checker.session.CausalModel;
import io.quorate.checker.session.Eventual;
import io.quorate.checker.session.SessionGuarantee;
import io.quorate.checker.session.SessionModel;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.specification.Specification;
import io.quorate.checker.transaction.TransactionHistory;
import io.quorate.checker.transaction.Transactional;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The history of a file, in the form that its levels need.
public sealed interface LoadedHistory {
  /// The number of operations or transactions, without failed ones.
  int size();

  /// The operations, without failed ones, in the order of their calls.
  List<Operation> operations();

  ObjectKind object();

  /// Why the history cannot show whether it has some levels, if it cannot.
  Optional<String> objection(Set<Level> levels);

  /// What registers held at first, if that is not the usual 0.
  default Optional<Object> shownInitialValue() {
    return Optional.empty();
  }

  /// The levels that can be checked, the strongest first.
  default List<Level> levels() {
    return Level.of(object()).stream().filter(level -> objection(Set.of(level)).isEmpty()).toList();
  }

  /// @param levels one level, or several session guarantees
  Verdict check(Set<Level> levels, Limit limit);

  /// An order of the operations that proves that the history has a level, if the checker finds one.
  Optional<List<Operation>> order(Set<Level> levels, Limit limit);

  /// Single operations on an object.
  ///
  /// @param settling the history with the moments at which replicas had settled, if it names them
  record Operations(
      History history,
      Optional<History> settling,
      ObjectKind object,
      Specification<?> specification)
      implements LoadedHistory {
    @Override
    public Optional<String> objection(Set<Level> levels) {
      if (levels.contains(Level.EVENTUAL) && settling.isEmpty()) {
        return Optional.of(
            "%s needs an operation %s where replicas had time to agree, and reads after it"
                .formatted(Level.EVENTUAL.word(), Eventual.SETTLED));
      }
      Model model = model(levels);
      return history.operations().stream()
          .flatMap(each -> model.objection(each).stream())
          .findFirst();
    }

    @Override
    public Optional<Object> shownInitialValue() {
      return specification instanceof Registers<?> registers && object != ObjectKind.TXN
          ? Optional.of(registers.initialValue()).filter(value -> !value.equals(0L))
          : Optional.empty();
    }

    @Override
    public int size() {
      return history.operations().size();
    }

    @Override
    public List<Operation> operations() {
      return history.operations();
    }

    @Override
    public Verdict check(Set<Level> levels, Limit limit) {
      return model(levels)
          .check(levels.contains(Level.EVENTUAL) ? settling.orElse(history) : history, limit);
    }

    @Override
    public Optional<List<Operation>> order(Set<Level> levels, Limit limit) {
      return model(levels).order(history, limit);
    }

    private Model model(Set<Level> levels) {
      if (levels.contains(Level.LINEARIZABLE)) {
        return new Linearizable(specification);
      }
      if (levels.contains(Level.SEQUENTIAL)) {
        return new Sequential(specification);
      }
      if (!(specification instanceof Registers<?> registers)) {
        throw new IllegalArgumentException(levels + " is for registers");
      }
      if (levels.contains(Level.EVENTUAL)) {
        return new Eventual(registers);
      }
      if (levels.contains(Level.CAUSAL_MEMORY)) {
        return new CausalModel(CausalModel.Kind.MEMORY, registers);
      }
      if (levels.contains(Level.PRAM)) {
        return new CausalModel(CausalModel.Kind.PRAM, registers);
      }
      return levels.contains(Level.CAUSAL_WEAK)
          ? new CausalModel(CausalModel.Kind.WEAK, registers)
          : new SessionModel(guarantees(levels), registers);
    }

    private static Set<SessionGuarantee> guarantees(Set<Level> levels) {
      Set<SessionGuarantee> guarantees = EnumSet.noneOf(SessionGuarantee.class);
      for (SessionGuarantee each : SessionGuarantee.values()) {
        Level level = Level.valueOf(each.name());
        if (levels.stream().anyMatch(given -> given.implies(level))) {
          guarantees.add(each);
        }
      }
      return guarantees;
    }
  }

  /// Transactions.
  record Transactions(TransactionHistory history) implements LoadedHistory {
    @Override
    public ObjectKind object() {
      return ObjectKind.TXN;
    }

    @Override
    public Optional<String> objection(Set<Level> levels) {
      return levels.stream()
          .filter(level -> !history.hasTimes() && level.isolation().orElseThrow().needsRealTime())
          .map(level ->
              "%s needs the calls of the transactions, but the file has only their answers"
                  .formatted(level.word()))
          .findFirst();
    }

    @Override
    public int size() {
      return history.size();
    }

    @Override
    public List<Operation> operations() {
      return history.operations();
    }

    @Override
    public Verdict check(Set<Level> levels, Limit limit) {
      return model(levels).check(history, limit);
    }

    @Override
    public Optional<List<Operation>> order(Set<Level> levels, Limit limit) {
      return model(levels).order(history, limit);
    }

    private static Transactional model(Set<Level> levels) {
      return new Transactional(
          levels.stream().flatMap(each -> each.isolation().stream()).findFirst().orElseThrow());
    }
  }
}
