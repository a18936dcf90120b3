package io.quorate.simulate;

import io.quorate.cli.process.Quorate;
import io.quorate.console.HtmlExport;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.recording.Recording;
import io.quorate.simulator.recording.Source;
import io.quorate.simulator.recording.TraceFile;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// A file that a user has asked for. If it cannot be written, the reason is printed.
///
/// @param err where errors are printed
record RunFile(Path path, PrintWriter err) {
  private interface Content {
    void write() throws IOException;
  }

  /// Writes a run that has its complete trace. Returns whether that was possible.
  boolean writeTrace(SimulationResult run) {
    return write(() -> TraceFile.write(path, run, Quorate.version()));
  }

  /// Writes a page that plays a run in any browser. Returns whether that was possible.
  boolean writePage(Source source) {
    Recording recording = Recording.of(source);
    return write(() -> {
      try (BufferedWriter out = Files.newBufferedWriter(path)) {
        HtmlExport.write(out, HtmlExport.Kind.RECORDING, recording::writeTo);
      }
    });
  }

  private boolean write(Content content) {
    try {
      content.write();
      return true;
    } catch (IOException e) {
      err.printf("cannot write %s: %s%n", path, reason(e));
      return false;
    }
  }

  static String reason(IOException e) {
    return switch (e) {
      case NoSuchFileException _ -> "no such file or directory";
      case AccessDeniedException _ -> "permission denied";
      default -> String.valueOf(e.getMessage());
    };
  }
}
