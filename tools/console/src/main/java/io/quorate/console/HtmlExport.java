package io.quorate.console;

import io.quorate.bytes.JsonText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;

/// Makes one file of the pages and one result. It opens in any browser, without a server and
/// without a network.
///
/// Modules cannot be loaded from files, so the import map contains them as `data:` addresses. The
/// content stands in a script of a type that no browser executes. `<` is escaped in it, so it
/// cannot end that script, whatever it contains.
public final class HtmlExport {
  private HtmlExport() {}

  /// What the file shows.
  public enum Kind {
    /// The lines of a recording.
    RECORDING,
    /// The line that `quorate check --json` prints.
    VERDICT
  }

  /// Writes JSON.
  @FunctionalInterface
  public interface Content {
    void writeTo(Appendable out) throws IOException;
  }

  /// Writes the file.
  public static void write(Appendable out, Kind kind, Content content) throws IOException {
    String page = page();
    int body = page.indexOf("</body>");
    out.append(page, 0, body)
        .append("<script type=\"application/json\" id=\"exported\" data-kind=\"")
        .append(
            switch (kind) {
              case RECORDING -> "recording";
              case VERDICT -> "verdict";
            })
        .append("\">\n");
    content.writeTo(new Escaped(out));
    out.append("</script>\n  ").append(page, body, page.length());
  }

  /// `index.html` with all that it loads.
  private static String page() {
    JsonText modules = JsonText.object();
    PageFiles.modules()
        .forEach((name, module) -> {
          if (!PageFiles.isClusterModule(module)) {
            modules.with(name, data(module));
          }
        });
    String imports = JsonText.object().with("imports", modules).toString();
    String linked =
        PageFiles.LINK
            .matcher(PageFiles.index())
            .replaceAll(link ->
                Matcher.quoteReplacement(
                    link.group(1).equals("stylesheet")
                        ? "<style>%s</style>".formatted(text(link.group(2)))
                        : link.group().replace(link.group(2), data(link.group(2)))));
    String page =
        PageFiles.IMPORT_MAP
            .matcher(linked)
            .replaceFirst(
                Matcher.quoteReplacement("<script type=\"importmap\">" + imports + "</script>"));
    String policy =
        "default-src 'none'; script-src data: %s; style-src 'unsafe-inline'; img-src data:"
            .formatted(PageFiles.scriptHashes(page));
    return page.replaceFirst(
        "<meta charset=\"utf-8\">",
        "$0\n    <meta http-equiv=\"Content-Security-Policy\" content=\"%s\">".formatted(policy));
  }

  private static String text(String file) {
    return new String(PageFiles.read(file), StandardCharsets.UTF_8);
  }

  private static String data(String file) {
    return "data:%s;base64,%s"
        .formatted(
            PageFiles.type(file).replace(" ", ""),
            Base64.getEncoder().encodeToString(PageFiles.read(file)));
  }

  /// Replaces `<`, which JSON has only within strings.
  private record Escaped(Appendable out) implements Appendable {
    @Override
    public Appendable append(CharSequence text) throws IOException {
      return append(text, 0, text.length());
    }

    @Override
    public Appendable append(CharSequence text, int start, int end) throws IOException {
      int from = start;
      for (int i = start; i < end; i++) {
        if (text.charAt(i) == '<') {
          out.append(text, from, i).append("\\u003c");
          from = i + 1;
        }
      }
      out.append(text, from, end);
      return this;
    }

    @Override
    public Appendable append(char each) throws IOException {
      return append(String.valueOf(each));
    }
  }
}
