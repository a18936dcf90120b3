package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.system.Child;
import io.quorate.testsupport.SystemTest;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileDiskTest {
  @TempDir private Path parent;

  @Test
  void files_can_be_created_written_read_renamed_and_deleted() throws IOException {
    try (FileDisk disk = FileDisk.open(parent)) {
      try (DiskFile file = disk.create("b")) {
        file.write(bytes("hello"), 3);
        file.sync();
        assertThat(file.size()).isEqualTo(8);
      }
      disk.create("a").close();
      disk.rename("b", "c");
      disk.sync();
      assertThat(disk.list()).containsExactly("a", "c", "lock");
      try (DiskFile file = disk.open("c")) {
        assertThat(read(file, 2, 20)).isEqualTo("\0hello");
        assertThat(read(file, 8, 20)).isEmpty();
        file.write(bytes("J"), 3);
        assertThat(read(file, 3, 5)).isEqualTo("Jello");
      }
      disk.delete("a");
      disk.sync();
      assertThat(disk.list()).containsExactly("c", "lock");
      assertThat(disk.path("c")).isEqualTo(parent.resolve("c").toString());
    }
  }

  /// Its space goes step by step.
  @Test
  void a_large_file_can_be_deleted() throws IOException {
    try (FileDisk disk = FileDisk.open(parent)) {
      try (DiskFile file = disk.create("large")) {
        file.write(ByteBuffer.allocate((9 << 20) + 1), 0);
      }
      disk.delete("large");
      assertThat(disk.list()).containsExactly("lock");
    }
  }

  @Test
  void creating_a_file_truncates_it_and_renaming_replaces() throws IOException {
    try (FileDisk disk = FileDisk.open(parent)) {
      try (DiskFile file = disk.create("a")) {
        file.write(bytes("old"), 0);
      }
      try (DiskFile file = disk.create("a")) {
        assertThat(file.size()).isZero();
      }
      try (DiskFile file = disk.create("b")) {
        file.write(bytes("new"), 0);
      }
      disk.rename("b", "a");
      assertThat(Files.readString(parent.resolve("a"))).isEqualTo("new");
      assertThatThrownBy(() -> disk.open("b"))
          .isInstanceOf(NoSuchFileException.class)
          .hasMessageContaining(disk.path("b"));
    }
  }

  /// This includes files of earlier versions.
  @Test
  void only_the_owner_has_access_to_the_directory() throws IOException {
    Path directory = parent.resolve("data");
    Files.createDirectory(directory, permissions("rwxr-xr-x"));
    Files.createFile(directory.resolve("old"), permissions("rw-r--r--"));
    try (FileDisk disk = FileDisk.open(directory)) {
      disk.create("new").close();
      assertThat(Files.getPosixFilePermissions(directory))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
      for (String file : disk.list()) {
        assertThat(Files.getPosixFilePermissions(directory.resolve(file)))
            .as(file)
            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      }
    }
  }

  private static FileAttribute<?> permissions(String text) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
  }

  @Test
  void missing_directories_are_created() throws IOException {
    Path deep = parent.resolve("a/b/c");
    try (FileDisk disk = FileDisk.open(deep)) {
      assertThat(disk.list()).containsExactly("lock");
    }
    assertThat(deep).isDirectory();
  }

  @SystemTest
  @Test
  void a_directory_cannot_be_opened_twice() throws IOException {
    try (FileDisk disk = FileDisk.open(parent)) {
      assertThat(disk.list()).isNotEmpty();
      Path otherName = parent.resolve("x").resolve("..");
      Files.createDirectory(parent.resolve("x"));
      assertThatThrownBy(() -> FileDisk.open(otherName))
          .isInstanceOf(DirectoryInUseException.class)
          .hasMessage(
              "%s is in use: another running node holds its lock. Stop that node or choose another"
                      .formatted(parent)
                  + " directory.");
      assertThat(openInAnotherProcess()).as("after a second try in this one").isEqualTo("in use");
    }
    assertThat(openInAnotherProcess()).isEqualTo("opened");
    FileDisk.open(parent).close();
  }

  /// The lock file looks like a leftover, so an operator may delete it.
  @SystemTest
  @Test
  void a_deleted_lock_file_does_not_unlock_the_log() throws IOException {
    Wal made = Wal.create(FileDisk.open(parent), TestLog.IDENTITY, TestLog.OPTIONS);
    Files.delete(parent.resolve("lock"));
    assertThat(openInAnotherProcess()).isEqualTo("in use");
    made.close();
    FileDisk disk = FileDisk.open(parent);
    assertThat(Wal.identity(disk)).contains(TestLog.IDENTITY);
    Files.delete(parent.resolve("lock"));
    assertThat(openInAnotherProcess()).isEqualTo("in use");
    Wal.replace(disk, TestLog.IDENTITY, TestLog.OPTIONS, List.of());
    assertThat(openInAnotherProcess()).isEqualTo("in use");
    disk.close();
    assertThat(openInAnotherProcess()).isEqualTo("opened");
  }

  @Test
  void a_log_releases_its_directory() throws IOException {
    Wal wal = Wal.create(FileDisk.open(parent), TestLog.IDENTITY, TestLog.OPTIONS);
    for (int i = 0; i < 20; i++) {
      wal.append(List.of(TestLog.record(i, 300)));
    }
    assertThatThrownBy(() -> FileDisk.open(parent)).isInstanceOf(DirectoryInUseException.class);
    wal.close();

    assertThatThrownBy(() -> open(2, new ArrayList<>())).isInstanceOf(ForeignLogException.class);
    List<LogRecord> found = new ArrayList<>();
    open(1, found).wal().close();
    assertThat(found).hasSize(20).last().isEqualTo(TestLog.record(19, 300));
    FileDisk.open(parent).close();
  }

  @Test
  void long_segments_are_created_in_the_background() throws IOException {
    List<Runnable> later = new ArrayList<>();
    Wal wal = Wal.create(FileDisk.open(parent), TestLog.IDENTITY, new WalOptions(later::add));
    assertThat(Files.size(parent.resolve(Segment.name(1)))).isEqualTo(4 << 20);
    assertThat(parent.resolve(Segment.name(2))).doesNotExist();
    later.forEach(Runnable::run);
    assertThat(Files.size(parent.resolve(Segment.name(2)))).isEqualTo(64 << 20);
    wal.close();
  }

  @Test
  void a_file_is_missing_only_if_the_system_says_so() throws IOException {
    try (FileDisk disk = FileDisk.open(parent)) {
      disk.create("file").close();
      assertThat(disk.contains("file")).isTrue();
      assertThatThrownBy(() -> disk.contains("x".repeat(5000))).isInstanceOf(IOException.class);
      disk.delete("file");
      assertThat(disk.contains("file")).isFalse();
    }
  }

  /// As clients may cause it. If their server stopped they would go to the next one.
  @SystemTest
  @Test
  @EnabledOnOs(OS.LINUX)
  void a_log_waits_while_the_process_has_too_many_open_files() throws Exception {
    Child limited =
        java(WithoutFiles.class).under("sh", "-c", "ulimit -n 100 && exec \"$0\" \"$@\"");
    assertThat(limited.run().output()).isEqualTo("full, goes on");
  }

  /// Opens as many files as it can, while its log begins a segment and drops another one.
  static final class WithoutFiles {
    private WithoutFiles() {}

    public static void main(String[] arguments) throws IOException {
      FileDisk disk = FileDisk.open(Path.of(arguments[0]));
      List<InputStream> held = new ArrayList<>();
      AtomicBoolean isExhausted = new AtomicBoolean();
      Executor background =
          task -> {
            if (isExhausted.get()) {
              useUp(held); // also what the log has just closed
            }
            task.run();
          };
      Wal wal =
          Wal.create(
              disk,
              TestLog.IDENTITY,
              new WalOptions(background).withSegmentBytes(TestLog.OPTIONS.segmentBytes()));
      wal.append(List.of(TestLog.record(1, 10)));
      isExhausted.set(true);
      useUp(held);
      disk.sync(); // otherwise a node would have to stop that has just renamed a snapshot
      appendIntoNextSegment(wal);
      wal.dropBefore(2);
      System.out.print(wal.full() ? "full, " : "not full, ");
      isExhausted.set(false);
      for (InputStream each : held) {
        each.close();
      }
      for (int i = 0; i < 100; i++) {
        wal.retrySpare();
      }
      appendIntoNextSegment(wal);
      System.out.print(wal.full() ? "still full" : "goes on");
      wal.close();
    }

    private static void useUp(List<InputStream> held) {
      try {
        while (true) {
          held.add(new FileInputStream("/dev/null"));
        }
      } catch (FileNotFoundException _) {
        // There are no more.
      }
    }

    private static void appendIntoNextSegment(Wal wal) {
      long segment = wal.position().segment();
      while (wal.position().segment() == segment) {
        wal.append(List.of(TestLog.record(2, 400)));
      }
    }
  }

  private OpenedLog open(long node, List<LogRecord> found) throws IOException {
    return Wal.open(
        FileDisk.open(parent),
        TestLog.OPTIONS,
        TestLog.IDENTITY.clusterId(),
        node,
        TestLog.collectInto(found));
  }

  private String openInAnotherProcess() throws IOException {
    Child.Result result = java(AnotherProcess.class).separateErrors().run();
    System.err.print(result.errors());
    return result.output();
  }

  private Child java(Class<?> program) {
    return Child.java(
        "-Xshare:auto", "-XX:TieredStopAtLevel=1", program.getName(), parent.toString());
  }

  static final class AnotherProcess {
    private AnotherProcess() {}

    public static void main(String[] arguments) throws IOException {
      try (FileDisk disk = FileDisk.open(Path.of(arguments[0]))) {
        System.out.print(disk.list().isEmpty() ? "empty" : "opened");
      } catch (DirectoryInUseException _) {
        System.out.print("in use");
      }
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static String read(DiskFile file, long offset, int length) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(length);
    file.read(target, offset);
    return new String(target.array(), 0, target.position(), StandardCharsets.US_ASCII);
  }
}
