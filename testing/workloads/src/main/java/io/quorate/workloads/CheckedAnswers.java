package io.quorate.workloads;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/// A workload without a history: its clients check each answer when it arrives.
public abstract class CheckedAnswers implements Workload {
  protected final AtomicLong answers = new AtomicLong();

  /// Why the promise is broken; empty as long as it is kept.
  protected final AtomicReference<String> broken = new AtomicReference<>("");

  private final String name;
  private final String promise;

  protected CheckedAnswers(String name, String promise) {
    this.name = name;
    this.promise = promise;
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final String promise() {
    return promise;
  }

  @Override
  public final long answers() {
    return answers.get();
  }

  @Override
  public Judgement judge() {
    return Judgement.of(this, 0, broken.get());
  }

  @Override
  public void close() {}
}
