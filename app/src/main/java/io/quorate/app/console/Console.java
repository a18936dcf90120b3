package io.quorate.app.console;

import io.quorate.check.UploadedHistory;
import io.quorate.cli.JsonRoutes;
import io.quorate.cli.process.Quorate;
import io.quorate.cli.route.Answer;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import io.quorate.client.Endpoint;
import io.quorate.console.ConsoleServer;
import io.quorate.console.ConsoleServer.StartPage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// The server of the console, and its connections to a cluster.
final class Console implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int DEFAULT_PORT = 8379;

  /// A history takes several times its length in memory.
  private static final int HISTORY_MAX = 64 << 20;

  /// What the page has to know first.
  ///
  /// @param endpoints of the cluster
  /// @param writes whether the console may change the cluster
  record ConsoleInfo(String version, List<String> endpoints, boolean writes) {}

  private final List<Endpoint> members;
  private final boolean allowsWrites;
  private final Duration timeout;
  private final Map<String, Route> routes;
  private final ConsoleServer server;

  /// Null until a page asks for it: the connections would take half of the console's start.
  private @Nullable ClusterRoutes cluster;

  /// @param members of a cluster, which need not run
  /// @param port if absent, the default port, or any if that is taken
  /// @param allowsWrites whether the console may change the cluster
  /// @throws BindException if the port is taken
  Console(List<Endpoint> members, OptionalInt port, boolean allowsWrites) throws IOException {
    this(members, port, allowsWrites, TIMEOUT, StartPage.SIMULATION);
  }

  /// @param timeout of each request to the cluster
  Console(
      List<Endpoint> members,
      OptionalInt port,
      boolean allowsWrites,
      Duration timeout,
      StartPage page)
      throws IOException {
    this.timeout = timeout;
    this.members = members;
    this.allowsWrites = allowsWrites;
    this.routes = Route.byPath(List.of(JsonRoutes.get("/api/console", _ -> info()), checkRoute()));
    this.server = start(port, page);
  }

  private ConsoleServer start(OptionalInt port, StartPage page) throws IOException {
    try {
      return ConsoleServer.start(port.orElse(DEFAULT_PORT), page, this::route);
    } catch (BindException e) {
      if (port.isPresent()) {
        throw e;
      }
      return ConsoleServer.start(0, page, this::route);
    }
  }

  private Optional<Route> route(String path) {
    return Optional.ofNullable(routes.get(path)).or(() -> cluster().find(path));
  }

  private synchronized ClusterRoutes cluster() {
    if (cluster == null) {
      cluster = new ClusterRoutes(members, allowsWrites, timeout);
    }
    return cluster;
  }

  private ConsoleInfo info() {
    return new ConsoleInfo(
        Quorate.version(), members.stream().map(Endpoint::toString).toList(), allowsWrites);
  }

  static Route checkRoute() {
    return Route.upload("/api/check", HISTORY_MAX, Console::check).asCalculation();
  }

  private static Answer check(Request request) throws IOException {
    return Answer.json(
        UploadedHistory.check(
            new ByteArrayInputStream(request.body().toArray()),
            request.required("model"),
            request.parameter("initial").orElse("")));
  }

  URI address() {
    return server.address();
  }

  /// See [ConsoleServer#invitation].
  URI invitation() {
    return server.invitation();
  }

  @Override
  public synchronized void close() {
    server.close();
    if (cluster != null) {
      cluster.close();
    }
  }
}
