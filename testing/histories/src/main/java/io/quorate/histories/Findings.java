package io.quorate.histories;

import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import java.util.List;
import java.util.Optional;

/// What a check has found out.
public sealed interface Findings permits Findings.OfModel, LevelSurvey {
  /// The verdict that decides the exit code.
  Verdict verdict();

  /// The result for one model.
  ///
  /// @param order an order that proves that the history holds, if there is one and it was asked for
  record OfModel(Verdict verdict, Optional<List<Operation>> order) implements Findings {}
}
