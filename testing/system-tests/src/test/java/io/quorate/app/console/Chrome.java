package io.quorate.app.console;

import io.quorate.bytes.system.Child;
import io.quorate.testsupport.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A browser without a window, driven by the WebDriver protocol. The test says in JavaScript what
/// it does and waits for, so it needs no library for that.
final class Chrome implements AutoCloseable {
  static final String ENTER = "\uE007";
  static final String ESCAPE = "\uE00C";

  private static final Pattern PORT = Pattern.compile("started successfully on port (\\d+)");
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /// What the tests need, and nothing that asks another host.
  private static final List<String> FLAGS =
      List.of(
          "--headless=new",
          "--no-sandbox", // does not work for root
          "--disable-gpu",
          "--disable-dev-shm-usage",
          "--disable-background-networking",
          "--disable-component-update",
          "--disable-sync",
          "--no-first-run",
          "--lang=en-US",
          "--window-size=1300,900");

  private static final String UNTIL =
      """
      const done = arguments[arguments.length - 1];
      const until = Date.now() + 20000;
      const look = () => {
        let found;
        try {
          found = (() => { %s })();
        } catch (error) {
          found = undefined;
        }
        if (found || Date.now() > until) {
          done(found ?? null);
        } else {
          setTimeout(look, 10);
        }
      };
      look();
      """;

  private final HttpClient client = HttpClient.newHttpClient();
  private final Process driver;
  private final URI session;

  private Chrome(Process driver, int port) throws IOException, InterruptedException {
    this.driver = driver;
    URI sessions = URI.create("http://127.0.0.1:%d/session".formatted(port));
    JsonNode opened =
        send(
            "POST",
            sessions,
            Map.of(
                "capabilities",
                Map.of(
                    "alwaysMatch",
                    Map.of(
                        "goog:chromeOptions",
                        Map.of("binary", program("chromium").toString(), "args", FLAGS)))));
    this.session = URI.create(sessions + "/" + opened.get("sessionId").asString());
    send("POST", "/timeouts", Map.of("script", 60_000));
  }

  /// Starts a browser. If there is none on this machine, the tests are skipped.
  static Chrome start() throws IOException, InterruptedException {
    Process driver = Child.of(program("chromedriver").toString(), "--port=0").start();
    BufferedReader lines = driver.inputReader(StandardCharsets.UTF_8);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Matcher port = PORT.matcher(line);
      if (port.find()) {
        return new Chrome(driver, Integer.parseInt(port.group(1)));
      }
    }
    throw new IllegalStateException("chromedriver ends with " + driver.waitFor());
  }

  private static Path program(String name) {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .map(folder -> Path.of(folder, name))
        .filter(file -> file.toFile().canExecute())
        .findFirst()
        .orElseThrow(() -> Programs.missing(name, "chromium-driver"));
  }

  void open(URI address) throws IOException, InterruptedException {
    send("POST", "/url", Map.of("url", address.toString()));
  }

  /// Runs a function body in the page, and returns its result.
  JsonNode run(String script, Object... arguments) throws IOException, InterruptedException {
    return send("POST", "/execute/sync", Map.of("script", script, "args", arguments));
  }

  /// Runs the body of an asynchronous function.
  JsonNode runAsync(String script, Object... arguments) throws IOException, InterruptedException {
    String call =
        """
        const done = arguments[arguments.length - 1];
        (async (...arguments) => { %s })(...arguments).then(done, (error) => done("failed: " + error));
        """
            .formatted(script);
    return send("POST", "/execute/async", Map.of("script", call, "args", arguments));
  }

  /// Waits until a function body returns something, for 20 seconds at most.
  JsonNode await(String script) throws IOException, InterruptedException {
    JsonNode found =
        send(
            "POST", "/execute/async", Map.of("script", UNTIL.formatted(script), "args", List.of()));
    if (found.isNull()) {
      throw new AssertionError(
          "the page never has: %s%n%s"
              .formatted(script, run("return document.body.innerText").asString()));
    }
    return found;
  }

  /// Clicks with the mouse. Unlike a script's click, it fails if the element is covered.
  void click(String selector) throws IOException, InterruptedException {
    JsonNode element = send("POST", "/element", Map.of("using", "css selector", "value", selector));
    send("POST", "/element/%s/click".formatted(element.iterator().next().asString()), Map.of());
  }

  /// Presses and releases a key: a character, [#ENTER] or [#ESCAPE].
  void press(String key) throws IOException, InterruptedException {
    var strokes =
        List.of(Map.of("type", "keyDown", "value", key), Map.of("type", "keyUp", "value", key));
    send(
        "POST",
        "/actions",
        Map.of("actions", List.of(Map.of("type", "key", "id", "keyboard", "actions", strokes))));
  }

  /// A picture of the page, as a WebP file.
  byte[] picture() throws IOException, InterruptedException {
    JsonNode picture =
        send(
            "POST",
            "/goog/cdp/execute",
            Map.of(
                "cmd",
                "Page.captureScreenshot",
                "params",
                Map.of("format", "webp", "quality", 80)));
    return Base64.getDecoder().decode(picture.get("data").asString());
  }

  private JsonNode send(String method, String path, Object body)
      throws IOException, InterruptedException {
    return send(method, URI.create(session + path), body);
  }

  private JsonNode send(String method, URI address, Object body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(address)
            .method(method, HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
            .build();
    HttpResponse<String> response =
        client.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    JsonNode value = JSON.readTree(response.body()).get("value");
    if (response.statusCode() != 200) {
      throw new AssertionError(value.get("message").asString());
    }
    return value;
  }

  @Override
  public void close() {
    List<ProcessHandle> browser = driver.descendants().toList(); // which may outlive the driver
    driver.destroy();
    browser.forEach(ProcessHandle::destroyForcibly);
    driver.onExit().join();
    client.close();
  }
}
