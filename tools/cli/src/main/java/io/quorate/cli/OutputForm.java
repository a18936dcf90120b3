package io.quorate.cli;

import java.util.ArrayList;
import java.util.Locale;
import java.util.stream.Stream;

/// The forms in which a command prints its result, with etcdctl's names.
public enum OutputForm {
  /// Sentences, or the cells of a row with commas between them.
  SIMPLE,
  /// A table, if the result is one. Otherwise as [#SIMPLE].
  TABLE,
  /// The response in one line.
  JSON,
  /// Each field of the response on a line of its own.
  FIELDS;

  /// For completion.
  static final class Names extends ArrayList<String> {
    private static final long serialVersionUID = 1L;

    Names() {
      super(Stream.of(OutputForm.values()).map(OutputForm::word).toList());
    }
  }

  /// Whether it shows the fields of the response.
  public boolean isForPrograms() {
    return this == JSON || this == FIELDS;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
