package io.quorate.zookeeper.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.kv.state.KvStore;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.zookeeper.session.ClientConnection;
import io.quorate.zookeeper.session.OpenConnections;
import io.quorate.zookeeper.session.PortContext;
import io.quorate.zookeeper.session.PortCounters;
import io.quorate.zookeeper.session.TreeClients;
import io.quorate.zookeeper.session.TreeFigures;
import io.quorate.zookeeper.wire.StatusCommand;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Answers four-letter words with text, and then closes the connection. The form of each text is
/// that of ZooKeeper, because programs parse it.
@ChannelHandler.Sharable
public final class StatusPages extends ChannelInboundHandlerAdapter {
  /// The release of ZooKeeper whose clients find all that they know.
  static final String VERSION = "3.9.5";

  public static final String NOT_SERVING =
      "This ZooKeeper instance is not currently serving requests";

  private final PortContext port;
  private final ServerOptions server;
  private final OpenConnections connections;
  private final PortFigures figures;

  public StatusPages(
      PortContext port, ServerOptions server, OpenConnections connections, PortFigures figures) {
    this.port = port;
    this.server = server;
    this.connections = connections;
    this.figures = figures;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof StatusCommand command) {
      context.pipeline().get(ClientConnection.class).awaitStatusPage();
      answer(command, text -> send(text, context));
    } else {
      context.fireChannelRead(message);
    }
  }

  private static void send(String text, ChannelHandlerContext context) {
    ClientConnection connection = context.pipeline().get(ClientConnection.class);
    if (connection != null) {
      connection.addMemory(text.length());
      var _ =
          context
              .writeAndFlush(Unpooled.wrappedBuffer(text.getBytes(UTF_8)))
              .addListener(ChannelFutureListener.CLOSE);
    }
  }

  private void answer(StatusCommand command, Consumer<String> reply) {
    if (!isAllowed(command)) {
      reply.accept(
          "%s is not executed because it is not in the whitelist.\n".formatted(command.word()));
      return;
    }
    switch (command) {
      case RUOK -> reply.accept("imok");
      case ENVI -> reply.accept(environment());
      case GTMK, STMK, HASH ->
          reply.accept("%s is not implemented by Quorate.\n".formatted(command.word()));
      case DIRS -> port.scheduler().runInBackground(() -> reply.accept(directories()));
      case ISRO -> inspect((_, tree, _) -> tree.access(), "null", reply);
      case SRVR -> inspect((_, tree, _) -> version(tree) + server(tree), reply);
      case STAT ->
          inspect(
              (_, tree, _) ->
                  "%sClients:\n%s\n%s".formatted(version(tree), connections(false), server(tree)),
              reply);
      case MNTR -> inspect((_, tree, _) -> figures.monitoringPage(tree), reply);
      case CONF -> inspect((clients, _, _) -> configuration(clients), reply);
      case CONS -> inspect((_, _, _) -> connections(true) + "\n", reply);
      case DUMP ->
          inspect((_, _, store) -> lists().dump(store, connections.all(), port.scheduler()), reply);
      case WCHS ->
          inspect(
              (_, tree, _) ->
                  "%d connections watching %d paths\nTotal watches:%d\n"
                      .formatted(tree.watching(), tree.watchedPaths(), tree.watches()),
              reply);
      case WCHC -> inspect((clients, _, _) -> lists().watchesBySession(clients.watches()), reply);
      case WCHP -> inspect((clients, _, _) -> lists().watchesByPath(clients.watches()), reply);
      case SRST -> {
        port.counters().reset();
        reply.accept("Server stats reset.\n");
      }
      case CRST -> {
        connections.all().forEach(each -> each.counters().reset());
        reply.accept("Connection stats reset.\n");
      }
    }
  }

  /// Clients of a read-only server use `isro` to look for a better one.
  private boolean isAllowed(StatusCommand command) {
    List<String> allowed = port.options().statusCommands();
    return allowed.contains("*")
        || allowed.contains(command.word())
        || (command == StatusCommand.ISRO && port.options().hasReadOnlyMode());
  }

  /// A text that is written on the node's thread.
  private interface Page {
    String text(TreeClients clients, TreeFigures tree, KvStore store);
  }

  private void inspect(Page page, Consumer<String> reply) {
    inspect(page, NOT_SERVING + "\n", reply);
  }

  private void inspect(Page page, String notServing, Consumer<String> reply) {
    port.clients()
        .get()
        .ifPresentOrElse(
            clients ->
                clients.inspect(
                    (tree, store) ->
                        tree.mode() == TreeFigures.Mode.LOOKING
                            ? notServing
                            : page.text(clients, tree, store),
                    text -> reply.accept(text.orElse(notServing))),
            () -> reply.accept(notServing));
  }

  private StatusLists lists() {
    return new StatusLists(port.answerBytesMax());
  }

  private static String version(TreeFigures tree) {
    return "Zookeeper version: %s-quorate\n%s"
        .formatted(
            VERSION,
            tree.mode() == TreeFigures.Mode.READ_ONLY
                ? "READ-ONLY mode; serving only read-only clients\n"
                : "");
  }

  private String server(TreeFigures tree) {
    PortCounters counters = port.counters();
    return String.format(
        Locale.ROOT,
        """
        Latency min/avg/max: %d/%.4f/%d
        Received: %d
        Sent: %d
        Connections: %d
        Outstanding: %d
        Zxid: 0x%x
        Mode: %s
        Node count: %d
        """,
        counters.millisMin(),
        counters.averageMillis(),
        counters.millisMax(),
        counters.receivedCount(),
        counters.answeredCount(),
        connections.count(),
        counters.outstanding(),
        tree.zxid(),
        tree.mode().serverState(),
        tree.nodes());
  }

  private String connections(boolean isFull) {
    return connections.all().stream()
        .map(each -> each.describe(isFull) + "\n")
        .collect(Collectors.joining());
  }

  /// Clients read the version from it.
  private static String environment() {
    return Stream.of("java.version", "java.vendor", "os.name", "os.arch", "os.version")
        .map(name -> "%s=%s\n".formatted(name, System.getProperty(name)))
        .collect(
            Collectors.joining(
                "", "Environment:\nzookeeper.version=%s-quorate\n".formatted(VERSION), ""));
  }

  private String configuration(TreeClients clients) {
    ZooKeeperOptions options = port.options();
    String addresses =
        options.listen().stream()
            .map(address ->
                (address.tls()
                        ? "secureClientPort=%d\nsecureClientPortAddress=%s\n"
                        : "clientPort=%d\nclientPortAddress=%s\n")
                    .formatted(address.port(), address.host()))
            .collect(Collectors.joining());
    return addresses
        + """
        dataDir=%s
        dataLogDir=%s
        maxClientCnxns=%d
        minSessionTimeout=%d
        maxSessionTimeout=%d
        jute.maxbuffer=%d
        serverId=%d
        """
            .formatted(
                server.dataFolder().toAbsolutePath(),
                logFolder().toAbsolutePath(),
                options.connectionsPerHostMax(),
                options.sessionTimeoutMin().toMillis(),
                options.sessionTimeoutMax().toMillis(),
                options.frameBytesMax(),
                clients.keyspace().status().engine().self().value() & Long.MAX_VALUE);
  }

  private Path logFolder() {
    return server.walFolder().orElse(server.dataFolder());
  }

  private String directories() {
    return "datadir_size: %d\nlogdir_size: %d\n"
        .formatted(size(server.dataFolder().toFile()), size(logFolder().toFile()));
  }

  /// Files that are deleted meanwhile count as empty.
  private static long size(File file) {
    File[] content = file.listFiles();
    return content == null
        ? file.length()
        : Arrays.stream(content).mapToLong(StatusPages::size).sum();
  }
}
