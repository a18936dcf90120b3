package io.quorate.checker.specification;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// A register that counts its changes, as in Jepsen's tests of etcd: `read`, `write` and `cas` of
/// `[version value]`. The version of a change is the one that results from it. A version or value
/// of `nil` is not known. The first version is 0.
@API(status = STABLE)
public record VersionedRegister() implements Specification<VersionedRegister.Versioned> {
  /// What the register holds.
  public record Versioned(long version, Object value) {
    @Override
    public String toString() {
      return "[%d %s]".formatted(version, value);
    }
  }

  /// Whether a value of a call is one of such a register: `[nil nil]` for a read, `[nil value]` for
  /// others.
  public static boolean isVersioned(Operation operation) {
    return Values.pair(operation.argument())
        .filter(pair -> pair.get(0) == Nil.NIL)
        .filter(pair -> pair.get(1) == Nil.NIL || !operation.name().equals("read"))
        .isPresent();
  }

  @Override
  public Versioned initial() {
    return new Versioned(0, Nil.NIL);
  }

  @Override
  public Optional<Versioned> apply(Versioned state, Operation operation) {
    Object argument = Values.pair(operation.argument()).orElseThrow().get(1);
    List<?> result = Values.pair(operation.result()).orElse(List.of(Nil.NIL, Nil.NIL));
    if (operation.name().equals("read")) {
      return fits(result.get(0), state.version) && fits(result.get(1), state.value)
          ? Optional.of(state)
          : Optional.empty();
    }
    Object written = argument;
    if (operation.name().equals("cas")) {
      List<?> swap = Values.pair(argument).orElseThrow();
      if (!swap.get(0).equals(state.value)) {
        return Optional.empty();
      }
      written = swap.get(1);
    }
    long version = state.version + 1;
    return fits(result.get(0), version)
        ? Optional.of(new Versioned(version, written))
        : Optional.empty();
  }

  private static boolean fits(Object known, Object actual) {
    return known == Nil.NIL || known.equals(actual);
  }

  @Override
  public boolean readsOnly(Operation operation) {
    return operation.name().equals("read");
  }

  @Override
  public Optional<String> objection(Operation operation) {
    return switch (operation.name()) {
      case "read", "write" ->
          Values.objectionToPair(operation.argument(), operation.name(), "[version value]");
      case "cas" ->
          Values.objectionToPair(operation.argument(), "cas", "[version [expected new]]")
              .or(() ->
                  Values.objectionToPair(
                      ((List<?>) operation.argument()).get(1), "cas", "[expected new]"));
      default -> Values.unknown(operation, "read, write, cas");
    };
  }

  @Override
  public String describe(Versioned state) {
    return "holds " + state;
  }
}
