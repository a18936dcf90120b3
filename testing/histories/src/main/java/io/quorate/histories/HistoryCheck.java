package io.quorate.histories;

import io.quorate.checker.Limit;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.NilResult;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Checks files against a model.
///
/// @param initial the initial value of registers, if the user has specified one
/// @param nil what a read of `nil` means
/// @param order whether to report an order that proves that a history holds
public record HistoryCheck(
    ModelName model, Optional<Object> initial, NilResult nil, Limit limit, boolean order) {
  /// @param name the name of the file in the report
  public CheckReport run(String name, HistoryFile file)
      throws IOException, MalformedInputException {
    ObjectKind object = object(file);
    String fullName = fullName(object);
    long start = System.nanoTime();
    try {
      LoadedHistory history = file.read(object, initial, nil);
      long read = System.nanoTime();
      Optional<String> objection =
          model.isStrongest() ? Optional.empty() : history.objection(model.levels(object));
      if (objection.isPresent()) {
        throw new MalformedInputException(objection.get());
      }
      Findings findings = findings(history, object);
      long end = System.nanoTime();
      return new CheckReport(
          name,
          fullName,
          model.object().isEmpty(),
          initial.isPresent() ? Optional.empty() : history.shownInitialValue(),
          file.processNames(),
          history.size(),
          (read - start) / 1e9,
          (end - read) / 1e9,
          findings);
    } catch (HistoryTooLargeException e) {
      return new CheckReport(
          name,
          fullName,
          false,
          Optional.empty(),
          Map.of(),
          e.operations(),
          0,
          0,
          outOfMemory(e.operations()));
    }
  }

  private ObjectKind object(HistoryFile file) throws IOException, MalformedInputException {
    Optional<ObjectKind> named = model.object();
    ObjectKind object =
        (named.isPresent() ? named : file.object())
            .orElseThrow(() ->
                new MalformedInputException(
                    "its operations do not show the object: name it, as in --model %s:kv"
                        .formatted(model.isStrongest() ? ModelName.STRONGEST : "linearizable")));
    Optional<String> objection = objection(object);
    if (objection.isPresent()) {
      throw new MalformedInputException(objection.get());
    }
    return object;
  }

  /// The reason why an object does not fit the options.
  public Optional<String> objection(ObjectKind object) {
    return initial.isPresent() && !object.hasInitialValue()
        ? Optional.of("--initial is not valid for a " + object.word())
        : Optional.empty();
  }

  private String fullName(ObjectKind object) throws MalformedInputException {
    try {
      return model.text(object);
    } catch (IllegalArgumentException e) {
      throw new MalformedInputException(String.valueOf(e.getMessage()));
    }
  }

  /// A search only estimates its memory, so the heap can be exhausted before its limit.
  private Findings findings(LoadedHistory history, ObjectKind object) {
    try {
      if (model.isStrongest()) {
        return LevelSurvey.of(history, limit);
      }
      Set<Level> levels = model.levels(object);
      Verdict verdict = history.check(levels, limit);
      return new Findings.OfModel(
          verdict,
          order && verdict instanceof Verdict.Holds
              ? history.order(levels, limit)
              : Optional.empty());
    } catch (OutOfMemoryError _) {
      return outOfMemory(history.size());
    }
  }

  /// The memory is free again.
  private static Findings outOfMemory(int operations) {
    String limit =
        "the JVM's maximum heap of %,d MB, which %,d operations have filled; increase it with QUORATE_JAVA_OPTS=-Xmx..."
            .formatted(Runtime.getRuntime().maxMemory() >> 20, operations);
    return new Findings.OfModel(new Verdict.Undecided(limit, 0, operations), Optional.empty());
  }
}
