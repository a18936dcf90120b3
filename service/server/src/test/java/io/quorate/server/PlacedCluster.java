package io.quorate.server;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.client.Credentials;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.call.forward.KeyspaceRoutes;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.Quota;
import io.quorate.server.cluster.TaggedSettings;
import io.quorate.testsupport.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Servers in this JVM whose keyspaces are where the test puts them.
final class PlacedCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final List<TestServer> servers = new ArrayList<>();
  private final IntFunction<TestServer> starter;
  private final Set<TestServer> killed = new HashSet<>();

  PlacedCluster(int size, Path folder) {
    this(size, folder, _ -> List.of());
  }

  PlacedCluster(int size, Path folder, IntFunction<List<String>> flagsOfMember) {
    this(FreePorts.find(size), folder, flagsOfMember);
  }

  /// @param ports the peer port of each member
  PlacedCluster(List<Integer> ports, Path folder) {
    this(ports, folder, _ -> List.of());
  }

  private PlacedCluster(List<Integer> ports, Path folder, IntFunction<List<String>> flagsOfMember) {
    starter =
        i ->
            TestServer.member(
                i,
                ports,
                folder.resolve("m" + i),
                Stream.concat(
                        Stream.of(
                            "--heartbeat-interval=50",
                            "--election-timeout=1000",
                            "--bcrypt-cost=4"),
                        flagsOfMember.apply(i).stream())
                    .toArray(String[]::new));
    for (int i = 0; i < ports.size(); i++) {
      servers.add(starter.apply(i));
    }
    servers.forEach(each -> each.await("the registration", each.server().ready()::isDone));
    submit(
        new PlacementCommand.Configure(
            Optional.empty(), Optional.of(true), Optional.empty(), Optional.empty()));
  }

  TestServer server(int index) {
    return servers.get(index);
  }

  /// Creates a keyspace, and waits until its replicas know a leader and have its first revision.
  void create(String name, int... replicas) {
    SortedSet<NodeId> ids = ids(replicas);
    submit(
        new KeyspaceCommand.Create(
            name,
            KeyspaceEntry.Kind.KEYS,
            Configuration.of(List.copyOf(ids)),
            EngineName.RAFT,
            TaggedSettings.of(Quota.DEFAULT),
            100,
            true,
            Placement.of(ids.size(), ids)));
    for (int replica : replicas) {
      KeyspaceRoutes routes = server(replica).server().core().calls().routes();
      server(replica)
          .await(
              "a leader",
              () ->
                  routes
                      .served(name)
                      .filter(found -> found.keys().floor().isReached())
                      .flatMap(found -> found.status().engine().leader())
                      .isPresent());
    }
  }

  /// Enables users: root, and one who is bound to the keyspace of the same name. Each password is
  /// the user's name.
  void bindUser(String keyspace) {
    var auth = AuthGrpc.newBlockingStub(server(0).channel());
    for (String name : List.of("root", keyspace)) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
    }
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    Credentials root = new Credentials("root", "root");
    try (EtcdClient client = EtcdClient.of(endpoint(0).withCredentials(root), TIMEOUT)) {
      client.keyspaceAdmin().bindUser(keyspace, keyspace);
    }
  }

  /// Logs in a user of [#bindUser].
  String token(int member, String user) {
    return AuthGrpc.newBlockingStub(server(member).channel())
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(user).build())
        .getToken();
  }

  void submit(ClusterCommand command) {
    var _ = server(0).server().core().cluster().submit(command.encode()).join().orElseThrow();
  }

  SortedSet<NodeId> ids(int... indexes) {
    SortedSet<NodeId> ids = new TreeSet<>();
    for (int index : indexes) {
      ids.add(server(index).server().core().context().calls().self());
    }
    return ids;
  }

  /// The connection to a member, for calls of a keyspace.
  ///
  /// @param metadata further names and values
  Channel channel(int member, String keyspace, String... metadata) {
    Metadata headers = new Metadata();
    headers.put(key("quorate-keyspace"), keyspace);
    for (int i = 0; i < metadata.length; i += 2) {
      headers.put(key(metadata[i]), metadata[i + 1]);
    }
    return ClientInterceptors.intercept(
        server(member).channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  KVGrpc.KVBlockingStub kv(int member, String keyspace, String... metadata) {
    return KVGrpc.newBlockingStub(channel(member, keyspace, metadata)).withDeadlineAfter(TIMEOUT);
  }

  Endpoint endpoint(int member) {
    return new Endpoint("127.0.0.1", server(member).port());
  }

  static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /// Starts a killed member. Returns when it has rebuilt a damaged disk, and is registered.
  void restart(int member) {
    servers.set(member, starter.apply(member));
    server(member).await("the registration", server(member).server().ready()::isDone);
  }

  void stop(int member) {
    killed.add(server(member));
    server(member).close();
  }

  void kill(int member) {
    killed.add(server(member));
    server(member).server().kill();
    var _ = server(member).channel().shutdownNow();
  }

  @Override
  public void close() {
    for (int member = 0; member < servers.size(); member++) {
      if (!killed.contains(server(member))) {
        kill(member);
      }
    }
  }
}
