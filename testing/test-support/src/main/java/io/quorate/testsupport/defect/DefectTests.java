package io.quorate.testsupport.defect;

import io.quorate.testsupport.Effort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// Runs a [DefectSearch] for each variant of the selected defects, with a [WorkerJvm] for each
/// processor. `-Dquorate.defects.only=a,b` selects defects by name.
public final class DefectTests {
  private static final List<String> ONLY =
      Stream.of(System.getProperty("quorate.defects.only", "").split(",", -1))
          .filter(name -> !name.isEmpty())
          .toList();

  private static final int WORKERS =
      Integer.getInteger("quorate.defects.workers", Runtime.getRuntime().availableProcessors());

  private final Class<? extends DefectSimulation> simulation;
  private final Path folder;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(Effort.isFull() ? WORKERS : 1);
  private final Queue<WorkerJvm> started = new ConcurrentLinkedQueue<>();
  private final Queue<WorkerJvm> idle = new ConcurrentLinkedQueue<>();

  private DefectTests(Class<? extends DefectSimulation> simulation, Path folder) {
    this.simulation = simulation;
    this.folder = folder;
  }

  /// The tests of the defects that the simulation has variants for. A quick build runs the first
  /// defect of the sample, CI the sample, and the campaign all. Closing the stream ends the
  /// workers.
  ///
  /// @param folder for compiled classes
  public static Stream<DynamicTest> of(
      DefectSimulation simulation, List<String> sample, Path folder) {
    Stream.concat(sample.stream(), ONLY.stream()).forEach(PlantedDefect::named);
    DefectTests runner = new DefectTests(simulation.getClass(), folder);
    List<DynamicTest> tests = new ArrayList<>();
    for (PlantedDefect defect : PlantedDefect.all()) {
      if (isSelected(defect.name(), sample)) {
        for (String variant : simulation.variants(defect)) {
          tests.add(runner.start(new DefectSearch(defect, variant)));
        }
      }
    }
    return tests.stream().onClose(runner::stop);
  }

  private static boolean isSelected(String name, List<String> sample) {
    if (!ONLY.isEmpty()) {
      return ONLY.contains(name);
    }
    return switch (Effort.current()) {
      case QUICK -> sample.get(0).equals(name);
      case CI -> sample.contains(name);
      case FULL, NIGHTLY -> true;
    };
  }

  private DynamicTest start(DefectSearch search) {
    Future<String> report = threads.submit(() -> run(search));
    return DynamicTest.dynamicTest(
        search.name(),
        () -> {
          try {
            System.out.println(report.get());
          } catch (ExecutionException e) {
            throw new AssertionError(e.getMessage(), e);
          }
        });
  }

  private String run(DefectSearch search) throws IOException {
    WorkerJvm worker = idle.poll();
    if (worker == null) {
      worker = new WorkerJvm(simulation, folder);
      started.add(worker);
    }
    try {
      return search.runOn(worker, folder);
    } finally {
      if (worker.isAlive()) {
        idle.add(worker);
      }
    }
  }

  private void stop() {
    threads.shutdownNow();
    started.forEach(WorkerJvm::close);
  }
}
