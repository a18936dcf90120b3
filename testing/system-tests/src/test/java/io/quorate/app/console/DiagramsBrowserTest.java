package io.quorate.app.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Mermaid can draw each diagram of the documents.
@SystemTest
class DiagramsBrowserTest {
  private static final Pattern DIAGRAM = Pattern.compile("```mermaid\\n(.*?)```", Pattern.DOTALL);
  private static final String DRAW = "return (await mermaid.render('diagram', arguments[0])).svg";

  @Test
  void each_diagram_is_drawn(@TempDir Path folder) throws IOException, InterruptedException {
    copyMermaid(folder.resolve("mermaid.js"));
    Path page =
        Files.writeString(
            folder.resolve("page.html"), "<meta charset=utf-8><script src=mermaid.js></script>");
    List<String> diagrams = diagrams();
    assertThat(diagrams).isNotEmpty();

    try (Chrome chrome = Chrome.start()) {
      chrome.open(page.toUri());
      for (String diagram : diagrams) {
        assertThat(chrome.runAsync(DRAW, diagram).asString()).as(diagram).startsWith("<svg");
      }
      assertThat(
              chrome.runAsync(DRAW, "sequenceDiagram\nNote over A: paused; it ends\n").asString())
          .as("a semicolon ends the statement")
          .contains("Parse error");
    }
  }

  private static List<String> diagrams() throws IOException {
    List<String> diagrams = new ArrayList<>();
    try (Stream<Path> files =
        Stream.concat(Files.list(Checkout.ROOT), Files.walk(Checkout.ROOT.resolve("docs")))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        DIAGRAM
            .matcher(Files.readString(page))
            .results()
            .forEach(found -> diagrams.add(found.group(1)));
      }
    }
    return diagrams;
  }

  private static void copyMermaid(Path target) throws IOException {
    Properties artifact = new Properties();
    try (InputStream in = resource("maven/org.webjars.npm/mermaid/pom.properties")) {
      artifact.load(in);
    }
    try (InputStream in =
        resource(
            "resources/webjars/mermaid/%s/dist/mermaid.min.js"
                .formatted(artifact.get("version")))) {
      Files.copy(in, target);
    }
  }

  private static InputStream resource(String name) {
    InputStream in = DiagramsBrowserTest.class.getResourceAsStream("/META-INF/" + name);
    assertThat(in).as(name).isNotNull();
    return in;
  }
}
