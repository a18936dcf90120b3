package io.quorate.simulate;

import io.quorate.cli.process.Quorate;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Totals;
import io.quorate.simulator.recording.TraceFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/// Runs seeds on several threads until one fails, all have run, or the time limit is reached. Each
/// run uses one thread and shares nothing with the others.
final class Campaign {
  /// Two runs of a seed with different hashes.
  record Mismatch(long seed, String first, String second) {}

  /// The elapsed time and the processor time of this program.
  record Elapsed(Duration real, Duration core) {}

  private final LongFunction<Scenario> scenarios;
  private final OptionText.Seeds seeds;
  private final boolean verify;
  private final Function<Scenario, SimulationResult> runner;
  private final AtomicLong next;
  private final long begun = System.nanoTime();
  private final Duration coreBegun = Quorate.processorTime();
  private final long deadlineNanos;
  private final Totals totals = new Totals();
  private final AtomicReference<Optional<SimulationResult>> failed =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<Optional<Mismatch>> mismatch =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<Optional<SimulationResult>> last =
      new AtomicReference<>(Optional.empty());
  private volatile Optional<Elapsed> took = Optional.empty();

  /// @param scenarios returns the scenario of a seed
  /// @param budget the time after which no further seed starts
  /// @param verify whether to run each scenario twice and to compare the hashes
  Campaign(
      LongFunction<Scenario> scenarios,
      OptionText.Seeds seeds,
      Optional<Duration> budget,
      boolean verify,
      Function<Scenario, SimulationResult> runner) {
    this.scenarios = scenarios;
    this.seeds = seeds;
    this.verify = verify;
    this.runner = runner;
    this.next = new AtomicLong(seeds.first());
    this.deadlineNanos = budget.map(time -> begun + time.toNanos()).orElse(Long.MAX_VALUE);
  }

  OptionText.Seeds seeds() {
    return seeds;
  }

  Totals totals() {
    return totals;
  }

  /// The time from the start to the end, or until now.
  Elapsed took() {
    return took.orElseGet(() ->
        new Elapsed(
            Duration.ofNanos(System.nanoTime() - begun), Quorate.processorTime().minus(coreBegun)));
  }

  /// The run that failed, if one did.
  Optional<SimulationResult> failed() {
    return failed.get();
  }

  Optional<Mismatch> mismatch() {
    return mismatch.get();
  }

  /// The run that ended last.
  Optional<SimulationResult> last() {
    return last.get();
  }

  /// Runs all seeds.
  ///
  /// @param display is called several times per second
  /// @param alarm is called with a failed run at once, while others may still run
  void run(int threads, Runnable display, Consumer<SimulationResult> alarm)
      throws InterruptedException {
    try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
      List<Future<?>> workers = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        workers.add(executor.submit(() -> work(alarm)));
      }
      while (!workers.stream().allMatch(Future::isDone)) {
        Thread.sleep(100);
        display.run();
      }
      workers.forEach(Campaign::requireSuccess);
    }
    took = Optional.of(took());
  }

  private static void requireSuccess(Future<?> worker) {
    try {
      worker.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException | CancellationException e) {
      throw new IllegalStateException(e);
    }
  }

  private void work(Consumer<SimulationResult> alarm) {
    for (long seed = next.getAndIncrement();
        seed <= seeds.last() && goesOn();
        seed = next.getAndIncrement()) {
      SimulationResult run = runner.apply(scenarios.apply(seed));
      totals.add(run);
      last.set(Optional.of(run));
      if (run.failure().isPresent() && failed.compareAndSet(Optional.empty(), Optional.of(run))) {
        alarm.accept(run);
      }
      if (verify) {
        verify(seed, run);
      }
    }
  }

  private void verify(long seed, SimulationResult run) {
    SimulationResult second = runner.apply(run.scenario());
    if (second.hash() != run.hash()) {
      mismatch.set(Optional.of(new Mismatch(seed, TraceFile.hash(run), TraceFile.hash(second))));
    }
  }

  private boolean goesOn() {
    return failed.get().isEmpty()
        && mismatch.get().isEmpty()
        && System.nanoTime() - deadlineNanos < 0;
  }
}
