package io.quorate.histories;

import io.quorate.checker.History;
import io.quorate.checker.MalformedHistoryException;
import io.quorate.checker.Operation;
import io.quorate.checker.session.Eventual;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.Keyed;
import io.quorate.checker.specification.NilResult;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.specification.Specification;
import io.quorate.checker.specification.VersionedRegister;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// Builds a history of single operations on an object. The history of registers can also say when
/// they had time to settle.
final class OperationBuilder extends HistoryBuilder {
  private final ObjectKind object;
  private final Optional<Object> initial;
  private final NilResult nil;
  private final History.Builder builder;
  private final InitialValue inferred = new InitialValue();

  /// Whether an operation appends to a list, also if it failed.
  private boolean appends;

  /// @param initial the value that registers hold at first, if it is known
  OperationBuilder(
      ObjectKind object, Optional<Object> initial, NilResult nil, AtomicInteger operations) {
    super(operations);
    this.object = object;
    this.initial = initial;
    this.nil = nil;
    Specification<?> specification = object.specification(initial.orElse(0L), nil);
    builder =
        new History.Builder(operation -> {
          if (!(object.isRegisters() && operation.name().equals(Eventual.SETTLED))) {
            specification
                .objection(operation)
                .ifPresent(reason -> {
                  throw new MalformedHistoryException(reason);
                });
            if (initial.isEmpty()
                && operation.pending()
                && specification instanceof Registers<?> registers) {
              inferred.called(operation, registers);
            }
          }
        });
  }

  @Override
  void add(HistoryEvent event) {
    long process = process(event);
    switch (event.type()) {
      case "invoke" -> {
        appends |= event.function().equals("append");
        builder.call(process, event.function(), event.value());
        count();
      }
      case "ok" -> builder.ok(process, event.function(), event.value());
      case "fail" -> builder.failed(process, event.function());
      case "info" -> builder.unknown(process, event.function());
      default -> throw unknownType(event.type());
    }
  }

  @Override
  LoadedHistory build() {
    History all = builder.build();
    List<Operation> operations =
        all.operations().stream().filter(each -> !each.name().equals(Eventual.SETTLED)).toList();
    boolean settles = operations.size() < all.operations().size();
    return new LoadedHistory.Operations(
        settles ? new History(operations) : all,
        settles ? Optional.of(all) : Optional.empty(),
        object,
        specification(operations));
  }

  private Specification<?> specification(List<Operation> operations) {
    Specification<?> specification = object.specification(initial.orElse(0L), nil);
    return switch (specification) {
      case KeyValue map when appends -> map.withLists();
      case Registers<?> registers when initial.isEmpty() ->
          object.specification(inferred.of(operations, registers).orElse(0L), nil);
      case Registers<?> registers -> registers;
      case VersionedRegister register ->
          operations.stream().anyMatch(VersionedRegister::isVersioned)
              ? register
              : new Keyed<>(register);
      default -> Keyed.isKeyed(operations) ? new Keyed<>(specification) : specification;
    };
  }
}
