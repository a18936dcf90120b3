package io.quorate.console;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.bytes.Bytes;
import io.quorate.cli.route.Answer;
import io.quorate.cli.route.RefusedException;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the pages of the console and answers their requests, to browsers on this machine only.
///
/// Requests for data need the key that [#address] contains. The address keeps it behind `#`, so
/// browsers send it to no server by themselves and do not tell it to other pages.
public final class ConsoleServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int TOO_LARGE = 413;
  private static final int INVALID = 400;
  private static final int INTERNAL_ERROR = 500;

  /// What the address of the console shows first.
  public enum StartPage {
    SIMULATION,
    CLUSTER
  }

  private final HttpServer server;
  private final StartPage startPage;
  private final Guard guard = new Guard();
  private final Turns turns = new Turns(Runtime.getRuntime().availableProcessors());
  private final Map<String, Route> recordings = Route.byPath(ownRoutes());
  private final Function<String, Optional<Route>> routes;

  /// A path that leads to [#address] once; afterwards empty.
  private final AtomicReference<String> invitation = new AtomicReference<>("");

  private final String policy =
      "default-src 'none'; script-src 'self' %s; style-src 'self'; img-src 'self' data:; "
              .formatted(PageFiles.scriptHashes(PageFiles.index()))
          + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private ConsoleServer(
      HttpServer server, StartPage startPage, Function<String, Optional<Route>> routes) {
    this.server = server;
    this.startPage = startPage;
    this.routes = routes;
  }

  /// Starts a server.
  ///
  /// @param port 0 for any that is free
  /// @param routes finds the route of a path below `/api/`, in addition to those about recordings
  /// @throws IOException if the port cannot be used
  public static ConsoleServer start(
      int port, StartPage startPage, Function<String, Optional<Route>> routes) throws IOException {
    // Without it, an answer waits for an acknowledgement between its headers and its body.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 0);
    ConsoleServer console = new ConsoleServer(server, startPage, routes);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", console::serve);
    server.start();
    return console;
  }

  /// The address of the start page, with the key.
  public URI address() {
    String query = startPage == StartPage.CLUSTER ? "?cluster" : "";
    return URI.create(
        "http://127.0.0.1:%d/%s#key=%s"
            .formatted(server.getAddress().getPort(), query, guard.key()));
  }

  /// An address that leads to the start page once. Other users of the machine can see the arguments
  /// of a browser, so they must not contain the key.
  public URI invitation() {
    invitation.set("/open/" + Guard.randomText());
    return address().resolve(invitation.get());
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer = answer(exchange);
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", answer.contentType());
      headers.set("Content-Security-Policy", policy);
      headers.set("Cache-Control", "no-store");
      headers.set("Cross-Origin-Opener-Policy", "same-origin");
      headers.set("Cross-Origin-Resource-Policy", "same-origin");
      headers.set("Referrer-Policy", "no-referrer");
      headers.set("X-Content-Type-Options", "nosniff");
      exchange.sendResponseHeaders(answer.status(), answer.body().length());
      exchange.getResponseBody().write(answer.body().toArray());
    }
  }

  private Answer answer(HttpExchange exchange) {
    String path = exchange.getRequestURI().getPath();
    try {
      Optional<String> refusal = guard.refusal(exchange.getRequestHeaders());
      if (refusal.isPresent()) {
        return Answer.error(FORBIDDEN, refusal.get());
      }
      return path.startsWith("/api/") ? data(exchange) : file(exchange);
    } catch (RefusedException e) {
      return Answer.error(e.status(), String.valueOf(e.getMessage()));
    } catch (IllegalArgumentException e) {
      return Answer.error(INVALID, String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Answer.error(INTERNAL_ERROR, "the console ends");
    } catch (IOException | RuntimeException e) {
      LOG.warn("The request for {} has failed", path, e);
      return Answer.error(INTERNAL_ERROR, "internal error: " + e);
    }
  }

  private Answer data(HttpExchange exchange) throws IOException, InterruptedException {
    if (!guard.hasKey(exchange.getRequestHeaders())) {
      return Answer.error(
          FORBIDDEN,
          "the key is missing or old: open the address that 'quorate console' has printed");
    }
    String path = exchange.getRequestURI().getPath();
    Optional<Route> route =
        Optional.ofNullable(recordings.get(path))
            .or(() -> routes.apply(path))
            .filter(each -> each.method().equals(exchange.getRequestMethod()));
    if (route.isEmpty()) {
      return nothingAt(path);
    } else if (!Guard.hasType(exchange.getRequestHeaders(), route.get())) {
      return Answer.error(FORBIDDEN, "the content type is not " + route.get().bodyType());
    }
    return answer(route.get(), exchange);
  }

  private Answer answer(Route route, HttpExchange exchange)
      throws IOException, InterruptedException {
    byte[] body;
    try (InputStream in = exchange.getRequestBody()) {
      body = in.readNBytes(route.bodyMax() + 1);
    }
    if (body.length > route.bodyMax()) {
      return Answer.error(
          TOO_LARGE, "the request is larger than %,d bytes".formatted(route.bodyMax()));
    }
    Route.Handler handler = route.calculates() ? turns.limit(route.handler()) : route.handler();
    return handler.answer(Request.of(exchange.getRequestURI().getRawQuery(), Bytes.wrap(body)));
  }

  private Answer file(HttpExchange exchange) {
    String path = exchange.getRequestURI().getPath();
    if (!exchange.getRequestMethod().equals("GET")) {
      return nothingAt(path);
    } else if (invitation.getAndUpdate(open -> open.equals(path) ? "" : open).equals(path)) {
      return Answer.html(
          "<meta http-equiv=\"refresh\" content=\"0; url=%s\">".formatted(address()));
    }
    return PageFiles.find(path).orElseGet(() -> nothingAt(path));
  }

  private static Answer nothingAt(String path) {
    return Answer.error(NOT_FOUND, "there is nothing at " + path);
  }

  /// Ends all connections.
  @Override
  public void close() {
    server.stop(0);
  }

  /// The routes that need no cluster.
  static List<Route> ownRoutes() {
    return Stream.concat(RecordingRoutes.all().stream(), IdeaRoutes.all().stream()).toList();
  }
}
