package io.quorate.app.backup;

import io.quorate.backup.DatabaseStatus;
import io.quorate.cli.OutputForm;
import io.quorate.cli.Program;
import io.quorate.cli.operate.Answer;
import io.quorate.cli.operate.AnswerPrinter;
import io.quorate.cli.operate.GoSize;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/// `snapshot status` with the columns and fields of etcdctl or etcdutl.
final class EtcdStatusOutput {
  private EtcdStatusOutput() {}

  static void print(DatabaseStatus status, Program program, OutputForm form, PrintWriter out) {
    boolean hasVersion = program == Program.ETCDUTL;
    long keys = hasVersion ? status.keys() : status.entries();
    List<Figure> figures = new ArrayList<>();
    figures.add(new Figure("Hash", "hash", "Hash", status.hash(), Long.toHexString(status.hash())));
    figures.add(new Figure("Revision", "revision", "Revision", status.revision()));
    figures.add(new Figure("Total Keys", "totalKey", "Keys", keys));
    figures.add(
        new Figure("Total Size", "totalSize", "Size", status.bytes(), GoSize.of(status.bytes())));
    if (hasVersion) {
      figures.add(new Figure("Version", "version", "Version", status.storageVersion()));
    }
    if (form == OutputForm.FIELDS) {
      figures.forEach(each -> out.println("\"%s\" : %s".formatted(each.field, each.value)));
    } else {
      AnswerPrinter.print(answer(figures), form, out, false);
    }
  }

  /// A value, and its names in a table, in JSON and in the form "fields".
  private record Figure(String column, String property, String field, Object value, String cell) {
    Figure(String column, String property, String field, Object value) {
      this(column, property, field, value, value.toString());
    }
  }

  private static Answer answer(List<Figure> figures) {
    Map<String, Object> properties = new LinkedHashMap<>();
    figures.forEach(each -> properties.put(each.property, each.value));
    return new Answer(
        JsonMapper.shared().valueToTree(properties),
        figures.stream().map(Figure::column).toList(),
        List.of(figures.stream().map(Figure::cell).toList()));
  }
}
