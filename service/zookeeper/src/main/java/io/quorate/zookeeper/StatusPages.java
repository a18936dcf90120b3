package io.quorate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.server.flags.ZooKeeperOptions;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Answers commands of four letters with text, and then closes the connection. The form of each
/// text is that of ZooKeeper, because programs parse it.
@ChannelHandler.Sharable
final class StatusPages extends ChannelInboundHandlerAdapter {
  /// The release of ZooKeeper whose clients find all that they know.
  static final String VERSION = "3.9.5";

  private final ZooKeeperOptions options;
  private final Supplier<Optional<TreeClients>> clients;
  private final PortCounters counters;
  private final PortFigures figures;

  StatusPages(
      ZooKeeperOptions options,
      Supplier<Optional<TreeClients>> clients,
      PortCounters counters,
      PortFigures figures) {
    this.options = options;
    this.clients = clients;
    this.counters = counters;
    this.figures = figures;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof StatusCommand command)) {
      context.fireChannelRead(message);
    } else if (!isAllowed(command)) {
      send(refusal(command), context.channel());
    } else if (command == StatusCommand.CONS
        || command == StatusCommand.DUMP
        || command == StatusCommand.STAT) {
      clients
          .get()
          .ifPresentOrElse(
              known -> known.list(all -> send(page(command, all), context.channel())),
              () -> send(page(command, List.of()), context.channel()));
    } else {
      send(page(command, List.of()), context.channel());
    }
  }

  private static void send(String text, Channel channel) {
    var _ =
        channel
            .writeAndFlush(Unpooled.wrappedBuffer(text.getBytes(UTF_8)))
            .addListener(ChannelFutureListener.CLOSE);
  }

  private boolean isAllowed(StatusCommand command) {
    return options.statusCommands().contains("*")
        || options.statusCommands().contains(command.word());
  }

  private static String refusal(StatusCommand command) {
    return "%s is not executed because it is not in the whitelist.\n".formatted(command.word());
  }

  private String page(StatusCommand command, Collection<AttachedClient> all) {
    PortFigures.Tree tree = figures.tree();
    return switch (command) {
      case RUOK -> "imok";
      case ISRO -> "rw";
      case SRVR -> version() + server(tree);
      case STAT -> "%sClients:\n%s\n\n%s".formatted(version(), addresses(all), server(tree));
      case MNTR -> figures.monitoringPage();
      case CONF -> configuration();
      case CONS -> connections(all) + "\n\n";
      case DUMP -> sessions(all);
      case ENVI -> environment();
      case WCHS ->
          "%d connections watching %d paths\nTotal watches:%d\n"
              .formatted(tree.watching(), tree.watchedPaths(), tree.watches());
      case CRST, DIRS, GTMK, HASH, SRST, STMK, WCHC, WCHP -> refusal(command);
    };
  }

  private static String version() {
    return "Zookeeper version: %s-quorate\n".formatted(VERSION);
  }

  private String server(PortFigures.Tree tree) {
    return """
    Latency min/avg/max: %d/%.4f/%d
    Received: %d
    Sent: %d
    Connections: %d
    Outstanding: %d
    Zxid: 0x%x
    Mode: %s
    Node count: %d
    """
        .formatted(
            counters.millisMin(),
            counters.averageMillis(),
            counters.millisMax(),
            counters.receivedCount(),
            counters.answeredCount(),
            tree.connections(),
            counters.outstanding(),
            tree.zxid(),
            tree.mode(),
            tree.nodes());
  }

  /// Clients read the version from it.
  private static String environment() {
    return Stream.of("java.version", "java.vendor", "os.name", "os.arch", "os.version")
        .map(name -> "%s=%s\n".formatted(name, System.getProperty(name)))
        .collect(
            Collectors.joining(
                "", "Environment:\nzookeeper.version=%s-quorate\n".formatted(VERSION), ""));
  }

  private String configuration() {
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
        minSessionTimeout=%d
        maxSessionTimeout=%d
        jute.maxbuffer=%d
        """
            .formatted(
                PortLimits.SESSION_MILLIS_MIN,
                PortLimits.SESSION_MILLIS_MAX,
                options.frameBytesMax());
  }

  private static String addresses(Collection<AttachedClient> all) {
    return all.stream()
        .map(client -> " %s[1]".formatted(client.connection()))
        .collect(Collectors.joining("\n"));
  }

  private static String connections(Collection<AttachedClient> all) {
    return all.stream()
        .map(client ->
            " %s[1](sid=0x%x,to=%d)"
                .formatted(
                    client.connection(), client.session().id(), client.session().timeoutMillis()))
        .collect(Collectors.joining("\n"));
  }

  private static String sessions(Collection<AttachedClient> all) {
    return "Connections dump:\nConnections Sets (%d)\n%s\n"
        .formatted(
            all.size(),
            all.stream()
                .map(client -> "0x%x".formatted(client.session().id()))
                .collect(Collectors.joining("\n")));
  }
}
