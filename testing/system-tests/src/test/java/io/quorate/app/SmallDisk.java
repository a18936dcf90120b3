package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.bytes.system.Child;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// A file system of its own that something else can fill. Only root can make one.
record SmallDisk(Path folder) implements AutoCloseable {
  private static final int CHUNK = 64 << 10;

  /// Mounts one over a folder, which is made.
  static SmallDisk mount(Path folder, int megabytes) throws IOException {
    requireMountable();
    Files.createDirectories(folder);
    require("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "none", folder.toString());
    return new SmallDisk(folder);
  }

  /// Mounts one that can stall: a file beside the folder is its device.
  static SmallDisk mountDevice(Path folder, int megabytes) throws IOException {
    requireMountable();
    Files.createDirectories(folder);
    Path device = folder.resolveSibling(folder.getFileName() + ".device");
    require("truncate", "-s", megabytes + "m", device.toString());
    require("mkfs.ext4", "-q", "-m", "0", device.toString());
    require("mount", "-o", "loop", device.toString(), folder.toString());
    Files.delete(folder.resolve("lost+found"));
    return new SmallDisk(folder);
  }

  private static void requireMountable() {
    assertTrue(
        "root".equals(System.getProperty("user.name")) && Files.isDirectory(Path.of("/proc")),
        "only root on Linux can mount a small file system");
  }

  private static void require(String... command) throws IOException {
    String refusal = run(command);
    assertTrue(refusal.isEmpty(), "" + refusal);
  }

  /// Blocks all writes to the disk. A process that writes cannot even be killed.
  void stall() throws IOException {
    assertThat(run("fsfreeze", "--freeze", folder.toString())).isEmpty();
  }

  void resume() throws IOException {
    assertThat(run("fsfreeze", "--unfreeze", folder.toString())).isEmpty();
  }

  /// Something else takes all the space that is left.
  void fill() throws IOException {
    try (OutputStream ballast = Files.newOutputStream(ballast())) {
      byte[] chunk = new byte[CHUNK];
      while (folder.toFile().getUsableSpace() > 0) {
        ballast.write(chunk, 0, (int) Math.min(CHUNK, folder.toFile().getUsableSpace()));
      }
    }
  }

  /// What filled it is deleted.
  void free() throws IOException {
    Files.deleteIfExists(ballast());
  }

  private Path ballast() {
    return folder.resolve("ballast");
  }

  @Override
  public void close() throws IOException {
    assertThat(run("umount", folder.toString())).isEmpty();
  }

  /// Runs a command, and returns its output only if it fails.
  private static String run(String... command) {
    try {
      Child.Result result = Child.of(command).run();
      return result.exitCode() == 0 ? "" : result.output().strip();
    } catch (IOException e) {
      return String.valueOf(e.getMessage()); // there is no such command here
    }
  }
}
