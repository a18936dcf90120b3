package io.quorate.workloads;

import io.quorate.checker.Verdict;
import io.quorate.histories.FileVerdict;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A workload whose promise is a consistency model: the checker judges its history.
public abstract class Histories implements Workload {
  private final String name;
  private final String model;
  private final @Nullable Object initial;
  protected final HistoryWriter history;

  /// @param model as for `quorate check --model`
  /// @param initial the initial value of registers, or null if it has none
  protected Histories(String name, String model, @Nullable Object initial, HistoryWriter history) {
    this.name = name;
    this.model = model;
    this.initial = initial;
    this.history = history;
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final String promise() {
    return model;
  }

  @Override
  public final long answers() {
    return history.answers();
  }

  /// Sends last requests when the clients have ended.
  void finish() {}

  @Override
  public final Judgement judge() {
    finish();
    history.close();
    FileVerdict found = history.check(model, Optional.ofNullable(initial));
    Judgement.Verdict verdict =
        switch (found.verdict()) {
          case Verdict.Holds _ -> Judgement.Verdict.KEPT;
          case Verdict.Violated _ -> Judgement.Verdict.BROKEN;
          case Verdict.Undecided _ -> Judgement.Verdict.UNDECIDED;
        };
    String explanation = verdict == Judgement.Verdict.KEPT ? "" : found.report();
    return new Judgement(name, model, verdict, history.answers(), history.unknown(), explanation);
  }

  @Override
  public void close() {
    history.close();
  }
}
