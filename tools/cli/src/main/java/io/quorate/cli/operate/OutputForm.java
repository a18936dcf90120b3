package io.quorate.cli.operate;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The forms in which a command prints an [Answer], with etcdctl's names.
public enum OutputForm {
  /// Sentences, or the cells of a row with commas between them.
  SIMPLE,
  /// A table, if the answer is one. Otherwise as [#SIMPLE].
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

  /// @param hex whether IDs are hexadecimal; in JSON only those of members
  void print(Answer answer, PrintWriter out, boolean hex) {
    switch (this) {
      case JSON -> out.println(hex ? answer.withHexIds() : answer.response());
      case FIELDS -> new FieldLines(out, hex).print(answer.response());
      case TABLE -> printTable(answer, out);
      case SIMPLE -> answer.rows().forEach(row -> out.println(String.join(", ", row)));
    }
  }

  private static void printTable(Answer answer, PrintWriter out) {
    if (answer.heading().isEmpty()) {
      SIMPLE.print(answer, out, false);
      return;
    }
    List<String> heading =
        answer.heading().stream().map(name -> name.toUpperCase(Locale.ROOT)).toList();
    int[] widths =
        IntStream.range(0, heading.size())
            .map(column ->
                Stream.concat(Stream.of(heading), answer.rows().stream())
                    .mapToInt(row -> row.get(column).length())
                    .max()
                    .orElse(0))
            .toArray();
    String border =
        IntStream.of(widths)
            .mapToObj(width -> "-".repeat(width + 2))
            .collect(Collectors.joining("+", "+", "+"));
    out.println(border);
    out.println(line(heading, widths, 2));
    out.println(border);
    answer.rows().forEach(row -> out.println(line(row, widths, 1)));
    out.println(border);
  }

  /// @param share which part of the free space is left of the text: 1 for all, 2 for half
  private static String line(List<String> row, int[] widths, int share) {
    return IntStream.range(0, widths.length)
        .mapToObj(column -> {
          String text = row.get(column);
          int free = widths[column] - text.length();
          int left = free / share;
          return " " + " ".repeat(left) + text + " ".repeat(free - left) + " ";
        })
        .collect(Collectors.joining("|", "|", "|"));
  }
}
