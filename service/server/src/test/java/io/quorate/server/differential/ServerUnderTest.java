package io.quorate.server.differential;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.SnapshotResponse;
import io.quorate.bytes.system.Child;
import io.quorate.server.EtcdServer;
import io.quorate.server.flags.FlagParser;
import io.quorate.server.flags.Invocation;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// An etcd or Quorate server with a single member, and a connection to it.
final class ServerUnderTest implements AutoCloseable {
  static final Path ETCD = Path.of("/usr/bin/etcd");

  private static final int ANSWER_SECONDS = 30;
  private static final int START_SECONDS = 60;

  /// Larger than the server's limit, so that the server and not the client refuses the request.
  private static final int MESSAGE_BYTES_MAX = 64 << 20;

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final String name;
  private final Runnable end;
  private final ManagedChannel channel;

  private ServerUnderTest(String name, Runnable end, int port) {
    this.name = name;
    this.end = end;
    this.channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
            .build();
  }

  static void requireEtcd() {
    Programs.require(ETCD, "etcd-server");
  }

  /// Starts etcd. Its log is written to the directory.
  static ServerUnderTest etcd(Path folder, String... flags) throws IOException {
    return etcd(folder, Process::destroy, flags);
  }

  /// An etcd that [#close] kills. Its database has no changes since the start, except those before
  /// a compaction.
  static ServerUnderTest crashingEtcd(Path folder) throws IOException {
    return etcd(
        folder,
        Process::destroyForcibly,
        "--backend-batch-interval=1h",
        "--backend-batch-limit=1000000");
  }

  private static ServerUnderTest etcd(Path folder, Consumer<Process> end, String... flags)
      throws IOException {
    List<Integer> ports = FreePorts.find(2);
    List<String> command = new ArrayList<>(List.of(ETCD.toString()));
    command.addAll(flags(folder, ports, flags));
    Process process = Child.of(command).log(folder.resolve("etcd.log")).start();
    return new ServerUnderTest(
        "etcd",
        () -> {
          end.accept(process);
          process.onExit().join();
        },
        ports.getFirst());
  }

  /// Starts Quorate in this process, and waits until it is ready.
  static ServerUnderTest quorate(Path folder, String... flags) throws IOException {
    List<Integer> ports = FreePorts.find(2);
    Invocation invocation = FlagParser.parse(flags(folder, ports, flags), Map.of());
    if (!(invocation instanceof Invocation.Serve serve)) {
      throw new IllegalArgumentException("flags that start no server");
    }
    EtcdServer server = EtcdServer.start(ServerOptions.from(serve.flags()));
    server.ready().orTimeout(START_SECONDS, TimeUnit.SECONDS).join();
    return new ServerUnderTest("quorate", server::close, ports.getFirst());
  }

  private static List<String> flags(Path folder, List<Integer> ports, String... more) {
    String clients = "http://127.0.0.1:" + ports.getFirst();
    String peers = "http://127.0.0.1:" + ports.getLast();
    List<String> flags = new ArrayList<>(List.of("--name=one", "--data-dir=" + folder));
    flags.addAll(List.of("--listen-client-urls=" + clients, "--advertise-client-urls=" + clients));
    flags.addAll(List.of("--listen-peer-urls=" + peers, "--initial-advertise-peer-urls=" + peers));
    flags.add("--initial-cluster=one=" + peers);
    flags.addAll(List.of(more));
    return flags;
  }

  /// The token of a user.
  String login(String name, String password) {
    return AuthGrpc.newBlockingStub(channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
        .getToken();
  }

  /// Sends a request with a token, and waits for the answer.
  <Q, A> Answer answer(MethodDescriptor<Q, A> method, Q question, String token) {
    return await(ask(withToken(token), method, question));
  }

  private Channel withToken(String token) {
    Metadata headers = new Metadata();
    headers.put(TOKEN, token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Sends a request without waiting for the answer.
  <Q, A> ListenableFuture<Answer> ask(MethodDescriptor<Q, A> method, Q question) {
    return ask(channel, method, question);
  }

  private static <Q, A> ListenableFuture<Answer> ask(
      Channel channel, MethodDescriptor<Q, A> method, Q question) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS).withWaitForReady();
    ListenableFuture<Answer> done =
        Futures.transform(
            ClientCalls.futureUnaryCall(channel.newCall(method, options), question),
            Answer::of,
            Runnable::run);
    return Futures.catching(
        done,
        StatusRuntimeException.class,
        failure -> Answer.of(failure.getStatus()),
        Runnable::run);
  }

  /// Sends a request and waits for the answer.
  <Q, A> Answer answer(MethodDescriptor<Q, A> method, Q question) {
    return await(ask(method, question));
  }

  static Answer await(ListenableFuture<Answer> answer) {
    try {
      return answer.get(2L * ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  /// Saves a backup, as `etcdctl snapshot save` does.
  void save(Path file) throws IOException {
    save(file, channel);
  }

  /// As [#save(Path)], with a token.
  void save(Path file, String token) throws IOException {
    save(file, withToken(token));
  }

  private static void save(Path file, Channel channel) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      Iterator<SnapshotResponse> parts =
          MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
  }

  /// Waits until the server has a leader.
  <Q, A> void awaitReady(MethodDescriptor<Q, A> method, Q question) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (answer(method, question) instanceof Answer.Failed failed) {
      boolean mayCome = failed.code() == Status.Code.UNAVAILABLE;
      if (!mayCome || System.nanoTime() - deadline > 0) {
        throw new AssertionError("%s does not start: %s".formatted(name, failed));
      }
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    end.run();
  }
}
