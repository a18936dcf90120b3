package io.quorate.examples.namespace;

import com.sun.net.httpserver.HttpServer;
import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Attempts;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A node that replicates the [Namespace] and serves it over HTTP. All masters serve, whichever of
/// them leads.
///
/// | request | |
/// | --- | --- |
/// | `POST /` | executes a [Command] |
/// | `GET /files/PATH` | describes a file or a directory |
/// | `GET /leader` | the number of the master that leads |
public final class Master implements AutoCloseable {
  private static final long CLUSTER = 0xf11e5;
  private static final long NAMESPACE = 1;
  static final String FILES = "/files";

  private final LiveNode node;
  private final Group<Namespace, Result> namespace;
  private final HttpServer http;

  /// @param clients where this master listens for clients
  public Master(
      Path folder,
      NodeId self,
      Map<NodeId, HostPort> masters,
      HostPort clients,
      boolean isNewCluster)
      throws IOException {
    LiveNode.Settings settings = LiveNode.Settings.of(folder, CLUSTER, self, masters);
    node = isNewCluster ? LiveNode.found(settings) : LiveNode.reopen(settings);
    namespace = node.host(NAMESPACE, new Namespace());
    node.start();
    http = Http.serve(clients, this::answer);
  }

  private Http.Reply answer(String method, String path, Bytes body) {
    if (method.equals("POST")) {
      return execute(Command.parse(body));
    }
    return path.startsWith(FILES + "/") ? describe(path.substring(FILES.length())) : leader();
  }

  /// Checks a command before it is submitted, so that mistakes do not reach the log.
  private Http.Reply execute(Command command) {
    if (command instanceof Command.Unreadable) {
      return reply(Http.REFUSED, Result.Reason.UNREADABLE.toString());
    }
    CompletableFuture<Attempts<Result>> attempts = new CompletableFuture<>();
    namespace.submitIdempotent(command.encode(), attempts::complete);
    return switch (attempts.join().last()) {
      case Outcome.Done(Result.Refused refused, _) -> reply(Http.REFUSED, refused.text());
      case Outcome.Done(var result, _) -> reply(Http.OK, result.text());
      case Outcome.Refused(var reason) -> reply(Http.UNAVAILABLE, reason.toString());
      case Outcome.Unknown(var doubt) -> reply(Http.UNAVAILABLE, doubt.toString());
    };
  }

  private Http.Reply leader() {
    return namespace
        .status()
        .engine()
        .leader()
        .map(leader -> reply(Http.OK, String.valueOf(leader.value())))
        .orElseGet(() -> reply(Http.UNAVAILABLE, "no leader"));
  }

  private Http.Reply describe(String path) {
    var outcome = namespace.query(Consistency.LINEARIZABLE, state -> describe(state, path)).join();
    return switch (outcome) {
      case Outcome.Done(var lines, _) when lines.isEmpty() ->
          reply(Http.REFUSED, path + " does not exist");
      case Outcome.Done(var lines, _) -> reply(Http.OK, String.join("\n", lines));
      case Outcome.Refused(var reason) -> reply(Http.UNAVAILABLE, reason.toString());
      case Outcome.Unknown(var doubt) -> reply(Http.UNAVAILABLE, doubt.toString());
    };
  }

  /// The number of a directory and its children, or that of a file, its chunks and their servers.
  private static List<String> describe(Namespace state, String path) {
    List<String> lines = new ArrayList<>();
    switch (state.entry(path)) {
      case State.Directory(var id) -> {
        lines.add("directory " + id);
        lines.addAll(state.children(path));
      }
      case State.File(var id, _, var chunks) -> {
        lines.add("file " + id);
        chunks.forEach(chunk -> lines.add(chunk + " " + String.join(" ", state.servers(chunk))));
      }
      case null -> {}
    }
    return lines;
  }

  private static Http.Reply reply(int status, String text) {
    return new Http.Reply(status, Bytes.utf8(text));
  }

  /// Completes if the node stops because of a failure.
  public CompletableFuture<Throwable> failure() {
    return node.failure();
  }

  @Override
  public void close() {
    http.stop(0);
    node.close();
  }
}
