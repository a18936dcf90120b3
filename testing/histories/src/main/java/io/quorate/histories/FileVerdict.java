package io.quorate.histories;

import io.quorate.checker.Limit;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.NilResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;

/// The result of `quorate check` for a file, for other commands.
///
/// @param report what the command prints
public record FileVerdict(Verdict verdict, String report) {
  /// Checks a file.
  ///
  /// @param file its name in the report
  /// @param model as for `--model`
  /// @param initial as for `--initial`
  public static FileVerdict of(String file, InputStream in, String model, Optional<Object> initial)
      throws IOException {
    try (HistoryFile history = HistoryFile.of(in)) {
      CheckReport report =
          new HistoryCheck(
                  ModelName.parse(model), initial, NilResult.ABSENT, Limit.ordinary(), false)
              .run(file, history);
      StringWriter text = new StringWriter();
      report.print(new PrintWriter(text));
      return new FileVerdict(report.findings().verdict(), text.toString());
    } catch (MalformedInputException e) {
      throw new IllegalStateException("%s: %s".formatted(file, e.getMessage()), e);
    }
  }
}
