package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.ChildOutput;
import io.quorate.testsupport.SystemTest;
import java.io.BufferedReader;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A process that is paused for longer than its lease.
@SystemTest
@Timeout(60)
class InvoicesProcessTest {
  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start();

  private final Process process = start();

  InvoicesProcessTest() throws IOException {}

  private static Process start() throws IOException {
    Process process =
        Child.java(
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "--enable-native-access=ALL-UNNAMED",
                Invoices.class.getName(),
                SERVER.uri().toString())
            .separateErrors()
            .start();
    ChildOutput.log(process.getErrorStream());
    return process;
  }

  @AfterEach
  void end() {
    process.destroyForcibly();
  }

  @Test
  void it_can_no_longer_write_and_learns_that_it_has_lost_the_lock() throws Exception {
    try (BufferedReader paused = process.inputReader()) {
      assertThat(next(paused)).isEqualTo("writing");
      Child.signal(process, "STOP");
      assertThat(Invoices.write(SERVER.client(), () -> {})).isEqualTo("wrote invoice 1");
      Child.signal(process, "CONT");
      assertThat(next(paused)).isEqualTo("lost the lock");
      process.outputWriter().append('\n').flush();
      assertThat(next(paused)).startsWith("did not write invoice 1: FAILED_PRECONDITION");
    }
    assertThat(Invoices.write(SERVER.client(), () -> {})).isEqualTo("wrote invoice 2");
  }

  /// Skips the log.
  private static String next(BufferedReader lines) throws IOException {
    String line = lines.readLine();
    while (line != null && line.contains(" -- ")) {
      line = lines.readLine();
    }
    return String.valueOf(line);
  }
}
