package io.quorate.check;

import io.quorate.checker.Model;
import io.quorate.checker.specification.NilResult;
import io.quorate.histories.HistoryFile;
import io.quorate.histories.HistoryTooLargeException;
import io.quorate.histories.Level;
import io.quorate.histories.LoadedHistory;
import io.quorate.histories.MalformedInputException;
import io.quorate.histories.ObjectKind;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The smallest history that has a level, but not the next stronger one. The build searches all
/// small histories for it.
record ExampleHistory(Level allowed, Level forbidden) {
  private static final String FOLDER = "example-histories/";

  /// An example for each pair of neighbours, the strongest levels first.
  static List<ExampleHistory> all() {
    return Stream.of(Level.values())
        .flatMap(level -> level.next().stream().map(next -> new ExampleHistory(next, level)))
        .toList();
  }

  String fileName() {
    return "%s-not-%s.edn".formatted(allowed.word(), forbidden.word());
  }

  ObjectKind object() {
    return forbidden.isolation().isPresent() ? ObjectKind.TXN : ObjectKind.KV;
  }

  /// The file is a resource of the checker.
  LoadedHistory load() {
    InputStream resource = Model.class.getResourceAsStream(FOLDER + fileName());
    if (resource == null) {
      throw new IllegalStateException("no resource " + fileName());
    }
    try (HistoryFile file = HistoryFile.of(resource)) {
      return file.read(object(), Optional.empty(), NilResult.ABSENT);
    } catch (IOException | MalformedInputException | HistoryTooLargeException e) {
      throw new IllegalStateException(fileName(), e);
    }
  }
}
