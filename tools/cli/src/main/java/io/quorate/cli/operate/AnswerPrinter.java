package io.quorate.cli.operate;

import io.quorate.cli.OutputForm;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Prints an [Answer] as etcdctl does.
public final class AnswerPrinter {
  private AnswerPrinter() {}

  /// @param hex whether IDs are hexadecimal; in JSON only those of members
  public static void print(Answer answer, OutputForm form, PrintWriter out, boolean hex) {
    switch (form) {
      case JSON -> out.println(hex ? answer.withHexIds() : answer.response());
      case FIELDS -> new FieldLines(out, hex).print(answer.response());
      case TABLE -> printTable(answer, out);
      case SIMPLE -> answer.rows().forEach(row -> out.println(String.join(", ", row)));
    }
  }

  private static void printTable(Answer answer, PrintWriter out) {
    if (answer.heading().isEmpty()) {
      print(answer, OutputForm.SIMPLE, out, false);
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
