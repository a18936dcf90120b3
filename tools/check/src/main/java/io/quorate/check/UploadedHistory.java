package io.quorate.check;

import io.quorate.checker.Limit;
import io.quorate.checker.specification.NilResult;
import io.quorate.histories.EdnReader;
import io.quorate.histories.HistoryCheck;
import io.quorate.histories.HistoryFile;
import io.quorate.histories.MalformedInputException;
import io.quorate.histories.ModelName;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;

/// Checks a history that a user has given to the console.
public final class UploadedHistory {
  private static final Duration TIME = Duration.ofSeconds(20);

  private UploadedHistory() {}

  /// Checks a history as `quorate check --json` does.
  ///
  /// @param model as in `--model`
  /// @param initial as in `--initial`; empty for what the file shows
  /// @return an object in JSON
  /// @throws IllegalArgumentException if the model or the file is not valid; the message is for
  ///   users
  public static String check(InputStream file, String model, String initial) throws IOException {
    try (HistoryFile history = HistoryFile.of(file)) {
      HistoryCheck check =
          new HistoryCheck(
              ModelName.parse(model),
              initial.isBlank() ? Optional.empty() : Optional.of(EdnReader.parse(initial)),
              NilResult.ABSENT,
              new Limit(TIME, Limit.ordinary().bytes()),
              true);
      return JsonReport.of(check.run("", history));
    } catch (MalformedInputException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
