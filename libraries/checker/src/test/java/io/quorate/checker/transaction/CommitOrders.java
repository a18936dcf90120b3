package io.quorate.checker.transaction;

import io.quorate.checker.Nil;
import io.quorate.checker.transaction.Step.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The weak levels by their axioms (Biswas and Enea): there is an order of all transactions so that
/// each one read the latest version of which it had to know. All orders are tried.
///
/// Values are written once. Each list that was read is a prefix of the list of all appends. An
/// unknown transaction is part of the order if somebody read from it.
final class CommitOrders {
  private final Isolation level;
  private final List<SmallTransaction> all;
  private final List<SmallTransaction> counted;

  /// A read that another transaction answered.
  ///
  /// @param from the transaction that wrote the version, none for the initial one
  private record Read(
      SmallTransaction by, int index, Object key, Object value, Optional<SmallTransaction> from) {}

  CommitOrders(Isolation level, List<SmallTransaction> all) {
    this.level = level;
    this.all = all;
    counted = all.stream().filter(each -> each.committed() || isRead(each)).toList();
  }

  boolean exist() {
    if (!areCompatible()) {
      return false;
    }
    List<Read> reads = new ArrayList<>();
    for (SmallTransaction each : counted) {
      if (each.committed() && !addReads(each, reads)) {
        return false;
      }
    }
    return permute(new ArrayList<>(), counted, reads);
  }

  /// Of two lists that were read from a key, one begins with the other one.
  private boolean areCompatible() {
    List<Step> lists =
        all.stream()
            .filter(SmallTransaction::committed)
            .flatMap(each -> each.steps().stream())
            .filter(each -> each.kind() == Kind.READ && each.value() instanceof List<?>)
            .toList();
    return lists.stream()
        .allMatch(one ->
            lists.stream()
                .filter(other -> other.key().equals(one.key()))
                .allMatch(other -> areCompatible((List<?>) one.value(), (List<?>) other.value())));
  }

  private static boolean areCompatible(List<?> one, List<?> other) {
    int common = Math.min(one.size(), other.size());
    return one.subList(0, common).equals(other.subList(0, common));
  }

  private boolean isRead(SmallTransaction one) {
    return SmallTransaction.writes(List.of(one)).stream()
        .anyMatch(each -> SmallTransaction.isRead(each, all));
  }

  /// False if a read is wrong in every order.
  private boolean addReads(SmallTransaction by, List<Read> reads) {
    for (int i = 0; i < by.steps().size(); i++) {
      Step step = by.steps().get(i);
      if (step.kind() != Kind.READ) {
        continue;
      }
      List<Step> own =
          by.steps().subList(0, i).stream()
              .filter(each -> each.kind() != Kind.READ && each.key().equals(step.key()))
              .toList();
      Object value = BruteForce.value(step.value());
      if (!own.isEmpty() && own.get(0).kind() == Kind.WRITE) {
        if (level != Isolation.READ_UNCOMMITTED && !value.equals(own.get(own.size() - 1).value())) {
          return false;
        }
        continue;
      }
      if (!own.isEmpty()) {
        List<?> list = value instanceof List<?> some ? some : List.of();
        int rest = list.size() - own.size();
        if (rest < 0
            || !list.subList(rest, list.size()).equals(own.stream().map(Step::value).toList())) {
          if (level != Isolation.READ_UNCOMMITTED) {
            return false;
          }
          continue;
        }
        value = BruteForce.value(list.subList(0, rest));
      }
      Optional<SmallTransaction> from = writer(step.key(), value);
      boolean known = value == Nil.NIL || from.filter(each -> each != by).isPresent();
      if (!known && level != Isolation.READ_UNCOMMITTED) {
        return false;
      }
      reads.add(new Read(by, i, step.key(), value, from));
    }
    return true;
  }

  /// The transaction whose last write made this value.
  private Optional<SmallTransaction> writer(Object key, Object value) {
    Object last =
        value instanceof List<?> list && !list.isEmpty() ? list.get(list.size() - 1) : value;
    return all.stream()
        .filter(each -> lastWrite(each, key).filter(last::equals).isPresent())
        .findFirst();
  }

  private static Optional<Object> lastWrite(SmallTransaction transaction, Object key) {
    return transaction.steps().stream()
        .filter(each -> each.kind() != Kind.READ && each.key().equals(key))
        .map(Step::value)
        .reduce((one, other) -> other);
  }

  private boolean permute(
      List<SmallTransaction> order, List<SmallTransaction> rest, List<Read> reads) {
    if (rest.isEmpty()) {
      return fits(order, reads);
    }
    for (SmallTransaction next : rest) {
      if (level.needsSessions() && rest.stream().anyMatch(each -> each.precedesInSession(next))) {
        continue;
      }
      order.add(next);
      boolean found = permute(order, BruteForce.without(rest, next), reads);
      order.remove(order.size() - 1);
      if (found) {
        return true;
      }
    }
    return false;
  }

  private boolean fits(List<SmallTransaction> order, List<Read> reads) {
    return order.stream()
            .filter(SmallTransaction::committed)
            .allMatch(each -> hasPrefixes(each, order))
        && reads.stream().allMatch(read -> fits(order, read, reads));
  }

  private boolean hasPrefixes(SmallTransaction transaction, List<SmallTransaction> order) {
    return transaction.steps().stream()
        .filter(each -> each.kind() == Kind.READ && each.value() instanceof List<?>)
        .allMatch(each -> isPrefix((List<?>) each.value(), order, each.key()));
  }

  private boolean fits(List<SmallTransaction> order, Read read, List<Read> reads) {
    if (level == Isolation.READ_UNCOMMITTED) {
      return true;
    }
    int from = read.from().map(order::indexOf).orElse(-1);
    if (from > order.indexOf(read.by())) {
      return false;
    }
    Set<SmallTransaction> seen = seen(read, reads);
    return order.stream()
        .filter(seen::contains)
        .filter(each -> lastWrite(each, read.key()).isPresent())
        .filter(each -> each != read.by())
        .allMatch(each -> order.indexOf(each) <= from);
  }

  private boolean isPrefix(List<?> read, List<SmallTransaction> order, Object key) {
    List<Object> appended =
        order.stream()
            .flatMap(each -> each.steps().stream())
            .filter(each -> each.kind() == Kind.APPEND && each.key().equals(key))
            .map(Step::value)
            .toList();
    List<?> list =
        level == Isolation.READ_UNCOMMITTED
            ? read.stream().filter(appended::contains).toList()
            : read;
    return list.size() <= appended.size() && appended.subList(0, list.size()).equals(list);
  }

  /// The transactions whose writes the reader must know.
  private Set<SmallTransaction> seen(Read read, List<Read> reads) {
    Set<SmallTransaction> seen = new HashSet<>();
    for (Read each : reads) {
      boolean counts =
          switch (level) {
            case READ_UNCOMMITTED, READ_COMMITTED -> false;
            case MONOTONIC_ATOMIC_VIEW -> each.index() < read.index();
            default -> true;
          };
      if (counts && each.by() == read.by()) {
        each.from().ifPresent(seen::add);
      }
    }
    if (level.needsSessions()) {
      all.stream().filter(each -> each.precedesInSession(read.by())).forEach(seen::add);
    }
    if (level == Isolation.CAUSAL_CONVERGENT) {
      while (seen.addAll(before(seen, reads))) {}
    }
    return seen;
  }

  private Set<SmallTransaction> before(Set<SmallTransaction> some, List<Read> reads) {
    Set<SmallTransaction> before = new HashSet<>();
    for (SmallTransaction one : some) {
      all.stream().filter(each -> each.precedesInSession(one)).forEach(before::add);
      reads.stream()
          .filter(each -> Objects.equals(each.by(), one))
          .forEach(each -> each.from().ifPresent(before::add));
    }
    return before;
  }
}
