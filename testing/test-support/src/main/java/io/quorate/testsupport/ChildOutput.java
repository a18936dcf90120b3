package io.quorate.testsupport;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/// Adds the output of a child process to the log of the test, which [OutputOnFailure] shows.
///
/// A child that inherits a stream writes to the console even if its test passes. On standard
/// output, it also corrupts the channel between Maven and the JVM of the tests.
public final class ChildOutput {
  private ChildOutput() {}

  /// Copies the lines in the background, until the stream ends.
  public static void log(InputStream output) {
    Thread thread = new Thread(() -> copy(output), "child-output");
    thread.setDaemon(true);
    thread.start();
  }

  private static void copy(InputStream output) {
    try (var lines = new BufferedReader(new InputStreamReader(output, StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.err.println(line);
      }
    } catch (IOException closed) {
      // Process.destroy closes the streams of the child.
    }
  }
}
