package io.quorate.console;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.JsonText;
import io.quorate.cli.route.Answer;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import io.quorate.simulator.playground.Playgrounds;
import io.quorate.simulator.recording.Library;
import io.quorate.simulator.recording.LibraryRequests;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Writes the console as static files for any web host: the files of the page as they are, and the
/// answers of the server's own routes to the requests that the library, the course and the
/// playgrounds lead to.
///
/// The start page names a list of these requests, and `site.js` looks each request up in it. All
/// addresses are relative. The start page is written last, so an export that fails has none.
public final class SiteExport {
  private static final String LIST = "answers/index.json";

  /// A request of the page.
  ///
  /// @param query as in an address; may be empty
  /// @param body empty for a GET
  private record Call(Route route, String query, String body) {
    Answer answer() throws IOException, InterruptedException {
      return route.handler().answer(Request.of(query, Bytes.utf8(body)));
    }

    /// The entry of the list.
    JsonText json(String file) {
      JsonText entry =
          JsonText.object()
              .with("file", file)
              .with("path", route.path() + (query.isEmpty() ? "" : "?" + query));
      boolean isJson = route.bodyType().equals("application/json");
      return body.isEmpty() ? entry : entry.with("body", isJson ? new JsonText.Raw(body) : body);
    }
  }

  private SiteExport() {}

  /// Writes the site.
  ///
  /// @param folder is created if it does not exist
  /// @param check the route that checks a history
  /// @throws DirectoryNotEmptyException if the folder has any file; nothing is written then
  /// @throws NotDirectoryException if it is a file
  public static void write(Path folder, Route check) throws IOException, InterruptedException {
    requireEmpty(folder);
    Files.createDirectories(folder);
    for (String name : PageFiles.names()) {
      if (!name.equals(PageFiles.INDEX)) {
        write(folder, name, PageFiles.read(name));
      }
    }
    List<JsonText> list = new ArrayList<>();
    for (Call call : calls(check)) {
      // Web hosts know and compress text files, but not lines of JSON.
      String file = "answers/%d.txt".formatted(list.size());
      write(folder, file, call.answer().body().toArray());
      list.add(call.json(file));
    }
    Files.writeString(folder.resolve(LIST), JsonText.of(list) + "\n");
    Files.writeString(folder.resolve(PageFiles.INDEX), startPage());
  }

  private static void requireEmpty(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        if (files.findAny().isPresent()) {
          throw new DirectoryNotEmptyException(folder.toString());
        }
      }
    }
  }

  private static List<Call> calls(Route check) {
    List<Route> all = ConsoleServer.ownRoutes();
    Map<String, Route> routes = Route.byPath(all);
    Route run = Objects.requireNonNull(routes.get("/api/run"));
    Route playground = Objects.requireNonNull(routes.get("/api/playground"));
    Route crashes = Objects.requireNonNull(routes.get("/api/crashes"));
    List<Call> calls = new ArrayList<>();
    all.stream()
        .filter(route -> route.method().equals("GET") && !route.calculates())
        .forEach(constant -> calls.add(new Call(constant, "", "")));
    LibraryRequests.all().forEach(body -> calls.add(new Call(run, "", body)));
    for (Playgrounds.Table table : Playgrounds.tables()) {
      String query = "id=%s&level=%s".formatted(table.playground(), table.level());
      calls.add(new Call(playground, query, ""));
    }
    Library.histories()
        .forEach(text -> calls.add(new Call(check, "model=strongest&initial=", text)));
    calls.add(new Call(crashes, "votes=yes,yes,yes", ""));
    return calls;
  }

  /// A web host sends no content security policy, so the page contains it.
  private static String startPage() {
    String page = PageFiles.index();
    String charset = "<meta charset=\"utf-8\">";
    String policy =
        "default-src 'none'; script-src 'self' %s; style-src 'self'; img-src 'self' data:; "
                .formatted(PageFiles.scriptHashes(page))
            + "connect-src 'self'; base-uri 'none'; form-action 'none'";
    return page.replace(
        charset,
        String.join(
            "\n    ",
            charset,
            "<meta http-equiv=\"Content-Security-Policy\" content=\"%s\">".formatted(policy),
            "<meta name=\"recorded-answers\" content=\"%s\">".formatted(LIST)));
  }

  private static void write(Path folder, String name, byte[] content) throws IOException {
    Path file = folder.toAbsolutePath().resolve(name);
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Files.write(file, content);
  }
}
