package io.quorate.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.bytes.system.Age;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.protocol.EngineName;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.port.extension.ProtocolPort;
import io.quorate.testsupport.AgeSeed;
import io.quorate.testsupport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A server in this JVM on free loopback ports, with a gRPC client. Most begin old ([OldFounder]).
public final class TestServer implements AutoCloseable {
  /// Limits that tests reach quickly and with little data.
  public static final ServerLimits TIGHT = tight(Duration.ofSeconds(15));

  /// As [#TIGHT], but slow clients are soon disconnected. On a busy machine that can be any client.
  static final ServerLimits IMPATIENT = tight(Duration.ofMillis(1500));

  private static ServerLimits tight(Duration timeout) {
    return new ServerLimits(
        timeout,
        timeout,
        1000,
        800,
        800,
        Long.MAX_VALUE,
        MemoryTable.ofHeap(8L << 30)
            .with(Share.CLIENTS, 24 << 20)
            .with(Share.COMMANDS, 16 << 20)
            .with(Share.RESPONSES, 16 << 20)
            .with(Share.CACHES, 32 << 20));
  }

  /// Stands for the server's client URL in a flag.
  static final String OWN_URL = "{url}";

  /// Hides gRPC's log messages about broken connections.
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  static {
    GRPC.setLevel(Level.OFF);
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final long ageSeed = AgeSeed.ofCaller();
  private final EtcdServer server;
  private final int port;
  private final int monitoringPort;
  private final ManagedChannel channel;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT).build();

  private TestServer(Path folder, ServerLimits bounds, List<String> moreFlags) {
    List<Integer> ports = FreePorts.find(3);
    this.port = ports.get(0);
    this.monitoringPort = ports.get(2);
    List<String> flags = new ArrayList<>();
    flags.add("--name=a");
    flags.add("--data-dir=" + folder);
    flags.add("--listen-client-urls=" + url(port));
    flags.add("--advertise-client-urls=" + url(port));
    flags.add("--listen-peer-urls=" + url(ports.get(1)));
    flags.add("--initial-advertise-peer-urls=" + url(ports.get(1)));
    flags.add("--listen-metrics-urls=" + url(monitoringPort));
    flags.add("--heartbeat-interval=10");
    flags.add("--election-timeout=100");
    flags.add("--initial-cluster=a=" + url(ports.get(1)));
    moreFlags.forEach(flag -> flags.add(flag.replace(OWN_URL, url(port))));
    OldFounder.prepare(flags, ageSeed);
    this.server = EtcdServer.start(ServerOptions.parse(flags), bounds);
    this.channel = newChannel();
  }

  /// Starts a cluster with a single member, which becomes the leader.
  public static TestServer alone(Path folder, ServerLimits bounds, String... moreFlags) {
    TestServer server = new TestServer(folder, bounds, List.of(moreFlags));
    server.await("a leader and its registration", server.server.ready()::isDone);
    return server;
  }

  /// Starts one of three members. The others never start, so there is no leader.
  static TestServer withoutQuorum(Path folder, ServerLimits bounds) {
    List<Integer> others = FreePorts.find(2);
    int self = FreePorts.find(1).getFirst();
    return new TestServer(
        folder,
        bounds,
        List.of(
            "--listen-peer-urls=" + url(self),
            "--initial-advertise-peer-urls=" + url(self),
            "--initial-cluster=a=%s,b=%s,c=%s"
                .formatted(url(self), url(others.get(0)), url(others.get(1)))));
  }

  /// Starts `a` or `b` of a cluster of these two. Waits for nothing.
  ///
  /// @param peerPorts of `a` and `b`
  static TestServer ofTwo(String name, List<Integer> peerPorts, EngineName engine, Path folder) {
    return member(name.equals("a") ? 0 : 1, peerPorts, folder, "--engine=" + engine.word());
  }

  /// Starts a member of a cluster. Waits for nothing.
  ///
  /// @param index of the member: 0 for `a`, 1 for `b`, and so on
  /// @param peerPorts of all members
  public static TestServer member(
      int index, List<Integer> peerPorts, Path folder, String... moreFlags) {
    String self = url(peerPorts.get(index));
    List<String> flags = new ArrayList<>();
    flags.add("--name=" + name(index));
    flags.add("--listen-peer-urls=" + self);
    flags.add("--initial-advertise-peer-urls=" + self);
    flags.add(
        "--initial-cluster="
            + IntStream.range(0, peerPorts.size())
                .mapToObj(each -> name(each) + "=" + url(peerPorts.get(each)))
                .collect(Collectors.joining(",")));
    flags.addAll(List.of(moreFlags));
    return new TestServer(folder, TIGHT, flags);
  }

  private static String name(int index) {
    return String.valueOf((char) ('a' + index));
  }

  /// The age at which the servers of this test begin.
  public Age age() {
    return Age.of(ageSeed);
  }

  /// The revision of a keyspace of this test after so many writes.
  public long revisionAfter(long writes) {
    return age().revision() + writes;
  }

  public int port() {
    return port;
  }

  /// The table of methods, from a server that has stopped again.
  public static List<ApiMethod<?, ?>> methodTable() {
    try {
      Path folder = Files.createTempDirectory("quorate-methods");
      try (TestServer server = alone(folder, TIGHT)) {
        return server.server().api().methods();
      } finally {
        try (Stream<Path> files = Files.walk(folder)) {
          files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public EtcdServer server() {
    return server;
  }

  public ManagedChannel channel() {
    return channel;
  }

  /// Opens a separate connection.
  public ManagedChannel newChannel() {
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  public void put(String key, int valueBytes) {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    var _ = kv().put(PutRequest.newBuilder().setKey(bytes(key)).setValue(value).build());
  }

  /// Writes and reads a key like a normal client.
  boolean serves() {
    var _ = kv().put(PutRequest.newBuilder().setKey(bytes("k")).setValue(bytes("v")).build());
    return kv().range(RangeRequest.newBuilder().setKey(bytes("k")).build()).getCount() == 1
        && get("/health").statusCode() == 200;
  }

  public HttpResponse<String> get(String path) {
    return send(request(port, path).GET());
  }

  public HttpResponse<String> getFromMonitoring(String path) {
    return send(request(monitoringPort, path).GET());
  }

  HttpResponse<String> post(String path, String body) {
    return send(request(port, path).POST(BodyPublishers.ofString(body, UTF_8)));
  }

  HttpResponse<String> ask(String method, String path) {
    return send(request(port, path).method(method, BodyPublishers.noBody()));
  }

  /// The value of a metric without labels.
  public double metric(String name) {
    return get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no metric " + name));
  }

  private static HttpRequest.Builder request(int port, String path) {
    return HttpRequest.newBuilder(URI.create(url(port) + path)).timeout(TIMEOUT);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return http.send(request.build(), BodyHandlers.ofString(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Lets each read that needs a thread wait until then.
  void occupyReaders(CompletableFuture<?> released) {
    for (int i = 0; i < WorkerThreads.readers(Runtime.getRuntime().availableProcessors()); i++) {
      OpenCall ofAnotherClient = // an object of its own, unlike a lambda expression
          new OpenCall() {
            @Override
            public void fail(Status status) {}
          };
      ofAnotherClient.answerBy(server.workers().reads(), released::join);
    }
  }

  /// Polls until a condition is true.
  public void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("waited in vain for " + what);
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  @Override
  public void close() {
    var _ = channel.shutdownNow();
    http.close();
    server.close();
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  /// From then on, backups have the revisions that keyspaces have used.
  public void awaitTimeline() {
    await("a timeline", () -> server.core().clusterState().timeline() != 0);
  }

  public HostedKeyspaces keyspaces() {
    return server().core().keyspaces();
  }

  /// For a port that the test opens itself.
  public ProtocolPort.Host portHost() {
    return server.core().portHost(TIGHT, server.workers().reads());
  }
}
