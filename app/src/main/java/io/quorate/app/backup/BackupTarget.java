package io.quorate.app.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.system.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// Where a command saves a backup: a file, a pipe, a device, or `-` for standard output.
public record BackupTarget(Path file) {
  /// Writes a backup, either to the path or to the stream of the same empty file.
  public interface Content {
    void writeTo(Path temporary, OutputStream out) throws IOException;
  }

  /// Writes a backup to a reader, and returns the exit code.
  interface Sender {
    int send(OutputStream out) throws IOException;
  }

  public boolean isStream() {
    return isStandardOutput() || (Files.exists(file) && !Files.isRegularFile(file));
  }

  private boolean isStandardOutput() {
    return file.toString().equals("-");
  }

  int withStream(Supplier<OutputStream> standardOutput, Sender sender) throws IOException {
    if (isStandardOutput()) {
      return sender.send(standardOutput.get());
    }
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
      return sender.send(out);
    }
  }

  /// The file that is replaced. A link to it stays.
  Path replaced() throws IOException {
    return Files.exists(file) ? file.toRealPath() : file;
  }

  /// Replaces the file only with a backup that opens. Only the owner may read it, because it has
  /// all values and the hashes of passwords.
  public BackupReport replace(Content content) throws IOException {
    Path target = replaced();
    Path temporary = DurableFiles.temporaryOf(target);
    AtomicReference<BackupReport> report = new AtomicReference<>();
    DurableFiles.replace(
        target,
        temporary,
        out -> {
          content.writeTo(temporary, out);
          try (EtcdBackup backup = EtcdBackup.open(temporary)) {
            report.set(BackupReport.of(file, backup));
          }
        },
        DurableFiles.permissions(target, "rw-------"));
    return Objects.requireNonNull(report.get());
  }
}
