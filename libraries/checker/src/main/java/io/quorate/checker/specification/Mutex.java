package io.quorate.checker.specification;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apiguardian.api.API;

/// A lock with one holder at a time: `acquire` and `release`. A process may release a lock that
/// another one has acquired.
@API(status = STABLE)
public record Mutex() implements Specification<Boolean> {
  @Override
  public Boolean initial() {
    return false;
  }

  @Override
  public Optional<Boolean> apply(Boolean held, Operation operation) {
    boolean acquires = operation.name().equals("acquire");
    return held == acquires ? Optional.empty() : Optional.of(acquires);
  }

  @Override
  public boolean needsInitialState(Operation operation) {
    return operation.name().equals("acquire");
  }

  /// If each process releases only what it has acquired, an `acquire` and its `release` are
  /// neighbours in each legal order: another holder between them would need a `release` that no
  /// process calls. So both can be removed together. The last `acquire` of a process without a
  /// `release` can be removed, too, because nothing comes after it.
  @Override
  public Optional<List<Operation>> without(List<Operation> all, Set<Operation> gone) {
    Map<Long, Operation> held = new HashMap<>();
    Map<Operation, Operation> partners = new HashMap<>();
    for (Operation each : all) {
      if (each.name().equals("acquire")) {
        if (held.putIfAbsent(each.process(), each) != null) {
          return Optional.empty();
        }
      } else {
        Operation acquire = held.remove(each.process());
        if (acquire == null) {
          return Optional.empty();
        }
        partners.put(acquire, each);
        partners.put(each, acquire);
      }
    }
    return Optional.of(
        all.stream()
            .filter(each -> !gone.contains(each))
            .filter(each -> !gone.contains(partners.getOrDefault(each, each)))
            .toList());
  }

  @Override
  public Optional<String> objection(Operation operation) {
    return switch (operation.name()) {
      case "acquire", "release" -> Optional.empty();
      default -> Values.unknown(operation, "acquire, release");
    };
  }

  @Override
  public String describe(Boolean held) {
    return held ? "is held" : "is free";
  }
}
