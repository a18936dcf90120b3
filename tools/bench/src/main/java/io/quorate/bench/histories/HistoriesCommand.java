package io.quorate.bench.histories;

import io.quorate.cli.Subcommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate bench histories`: generates input for `quorate check`.
@Command(
    name = "histories",
    header = "Generates a history for quorate check.",
    description = {
      "",
      "Simulates clients of one object. Each operation takes effect at a random moment between its"
          + " call and its answer. The same options produce the same file."
    })
public final class HistoriesCommand extends Subcommand {
  @Option(
      names = "--object",
      paramLabel = "OBJECT",
      description =
          "Object: register, set, fifo-queue, mutex or txn, as in quorate check --model; txn"
              + " appends to lists, and txn-registers writes registers (default:"
              + " ${DEFAULT-VALUE}).")
  private String object = "register";

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Number of clients (default: ${DEFAULT-VALUE}).")
  private int clients = 5;

  @Option(
      names = "--total",
      paramLabel = "N",
      description = "Number of operations or transactions (default: ${DEFAULT-VALUE}).")
  private int total = 1_000_000;

  @Option(
      names = "--writes",
      paramLabel = "PERCENT",
      description =
          "Share of writes, additions, enqueues or transactions that write; not for a mutex"
              + " (default: ${DEFAULT-VALUE}).")
  private int writes = 20;

  @Option(
      names = "--unknown",
      paramLabel = "PERCENT",
      description =
          "Share of operations with unknown outcome; half of them take effect (default:"
              + " ${DEFAULT-VALUE}).")
  private int unknown = 5;

  @Option(
      names = "--values",
      paramLabel = "N",
      description =
          "Number of different values; 0 means that each value is written once (default:"
              + " ${DEFAULT-VALUE}).")
  private int values = 0;

  @Option(
      names = "--violated",
      description =
          "Let one late read of the register return a value that was overwritten long before.")
  private boolean violated;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed (default: ${DEFAULT-VALUE}).")
  private long seed = 1;

  @Parameters(paramLabel = "FILE", description = "Output file, in EDN.")
  private Path file = Path.of("");

  @Override
  public Integer call() throws IOException {
    requireAtLeast(1, "--clients", clients);
    requireAtLeast(1, "--total", total);
    requireAtLeast(0, "--writes", writes);
    requireAtLeast(0, "--unknown", unknown);
    requireAtLeast(0, "--values", values);
    HistoryGenerator.OperationMix mix =
        new HistoryGenerator.OperationMix(writes, unknown, values, violated);
    SharedRegister register = new SharedRegister(mix, total);
    SharedObject shared = shared(register);
    if (violated && shared != register) {
      throw usageError("--violated is only valid for a register");
    }
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(file, StandardCharsets.UTF_8))) {
      new HistoryGenerator(clients, total, mix, seed).run(shared, out::println);
    }
    if (register.lacksViolation()) {
      throw usageError("--violated needs more operations, or more writes among them");
    }
    return 0;
  }

  private SharedObject shared(SharedRegister register) {
    return switch (object) {
      case "register" -> register;
      case "set" -> new SharedObject.Elements();
      case "fifo-queue" -> new SharedObject.Fifo();
      case "mutex" -> new SharedObject.Lock();
      case "txn" -> new SharedObject.Transactions(false);
      case "txn-registers" -> new SharedObject.Transactions(true);
      default ->
          throw usageError(
              ("--object '%s' is invalid: expected register, set, fifo-queue, mutex, txn or"
                      + " txn-registers")
                  .formatted(object));
    };
  }
}
