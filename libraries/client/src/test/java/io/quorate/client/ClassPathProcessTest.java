package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.quorate.bytes.system.Child;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.SelfSigned;
import io.quorate.testsupport.SystemTest;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client in programs that have other libraries than this build, or package them differently.
/// All reach their server by a name with an underscore, and have no native library.
@SystemTest
class ClassPathProcessTest {
  private static final String HOST = "shop_etcd_1";

  /// Maven copies them before this test.
  private static final Path OLDEST = Path.of("target/oldest-libraries");

  @TempDir private Path folder;
  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(Server::shutdownNow);
  }

  @Test
  void it_works_with_the_oldest_supported_libraries() throws Exception {
    List<Path> path = libraries();
    assertThat(path.removeIf(jar -> name(jar).matches("(netty|grpc|protobuf)-.*"))).isTrue();
    try (Stream<Path> oldest = Files.list(OLDEST)) {
      oldest.forEach(path::add);
    }
    assertThat(run(path, true)).endsWith("stored");
  }

  @Test
  void it_works_with_the_libraries_of_this_build() throws Exception {
    assertThat(run(libraries(), true)).endsWith("stored");
  }

  /// A shaded jar has only one of the files with the same name.
  @Test
  void it_works_without_the_service_files_of_grpc() throws Exception {
    List<Path> path =
        without(
            "grpc-core",
            "META-INF/services/io.grpc.NameResolverProvider",
            "META-INF/services/io.grpc.LoadBalancerProvider");
    assertThat(run(path, false)).endsWith("stored");
  }

  @Test
  void a_protobuf_that_is_too_old_is_named_as_the_cause() throws Exception {
    List<Path> path =
        without("protobuf-java", "com/google/protobuf/MapFieldReflectionAccessor.class");
    assertThat(run(path, false))
        .contains("IllegalStateException", "needs com.google.protobuf:protobuf-java 3.25");
  }

  /// The class path of this test without the optional libraries.
  private static List<Path> libraries() {
    return Stream.of("jdk.module.path", "java.class.path")
        .flatMap(name -> Arrays.stream(System.getProperty(name, "").split(File.pathSeparator)))
        .map(Path::of)
        .filter(jar -> !name(jar).matches("|.*(micrometer|HdrHistogram|tcnative|native-epoll).*"))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static String name(Path jar) {
    return jar.getFileName().toString();
  }

  private List<Path> without(String artifact, String... entries) throws IOException {
    List<Path> path = libraries();
    Path jar =
        path.stream()
            .filter(each -> name(each).matches(artifact + "-\\d.*"))
            .findFirst()
            .orElseThrow();
    Path copy = Files.copy(jar, folder.resolve("changed.jar"));
    try (FileSystem zip = FileSystems.newFileSystem(copy)) {
      for (String entry : entries) {
        Files.delete(zip.getPath(entry));
      }
    }
    path.replaceAll(each -> each.equals(jar) ? copy : each);
    return path;
  }

  /// Returns the output of [PutAndGet].
  private String run(List<Path> path, boolean withTls) throws Exception {
    path.add(Path.of(PutAndGet.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
    path.add(Path.of("target/test-classes"));
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file="
                    + Files.writeString(folder.resolve("hosts"), "127.0.0.1 " + HOST),
                "-cp",
                path.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                PutAndGet.class.getName()));
    try (FakeNode node = new FakeNode()) {
      command.addAll(serve(node, withTls));
      return Child.of(command).within(Duration.ofMinutes(1)).run().output().strip();
    }
  }

  /// Returns the arguments for [PutAndGet].
  private List<String> serve(FakeNode node, boolean withTls) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)).addService(node);
    List<String> arguments = new ArrayList<>();
    if (withTls) {
      KeyPairFiles files = SelfSigned.in(folder, List.of(HOST), 1);
      builder.sslContext(
          GrpcSslContexts.forServer(files.certificate().toFile(), files.key().toFile())
              .trustManager(files.certificate().toFile())
              .clientAuth(ClientAuth.REQUIRE)
              .build());
      arguments.addAll(List.of(files.certificate().toString(), files.key().toString()));
    }
    Server server = builder.build().start();
    servers.add(server);
    arguments.add(0, HOST + ":" + server.getPort());
    return arguments;
  }
}
