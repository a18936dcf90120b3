package io.quorate.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Base64;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class HtmlExportTest {
  private static String export(String content) throws IOException {
    StringBuilder file = new StringBuilder();
    HtmlExport.write(file, HtmlExport.Kind.RECORDING, out -> out.append(content));
    return file.toString();
  }

  @Test
  void the_file_contains_all_modules_that_need_no_cluster_and_loads_nothing() throws IOException {
    String file = export("{}");
    assertThat(file).doesNotContainPattern("(src|href)=\"(?!data:)").contains("default-src 'none'");
    assertThat(
            Pattern.compile("\":\"data:text/javascript;charset=utf-8;base64,([^\"]+)\"")
                .matcher(file)
                .results()
                .map((MatchResult module) ->
                    new String(Base64.getDecoder().decode(module.group(1)))))
        .hasSameSizeAs(
            PageFiles.modules().values().stream()
                .filter(name -> !PageFiles.isClusterModule(name))
                .toList())
        .contains(new String(PageFiles.read("preact.js")));
  }

  @Test
  void content_cannot_become_markup() throws IOException {
    String evil = "{\"value\":\"</script><script>alert(1)</script><!--\"}\n";
    assertThat(export(evil))
        .contains(
            "<script type=\"application/json\" id=\"exported\" data-kind=\"recording\">\n"
                + evil.replace("<", "\\u003c")
                + "</script>");
  }
}
