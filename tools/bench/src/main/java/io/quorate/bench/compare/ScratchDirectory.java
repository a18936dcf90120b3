package io.quorate.bench.compare;

import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The directory for the servers of a benchmark. At each exit of this process, also after Ctrl-C,
/// its children are killed and the directory is deleted.
final class ScratchDirectory {
  private ScratchDirectory() {}

  static Path createIn(Path parent) throws IOException {
    Path folder = Files.createTempDirectory(parent, "quorate-bench-");
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> clear(folder)));
    return folder;
  }

  private static void clear(Path folder) {
    var children = ProcessHandle.current().descendants().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    children.forEach(child -> child.onExit().join());
    LocalCluster.delete(folder);
  }
}
