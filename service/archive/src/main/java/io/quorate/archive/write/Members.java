package io.quorate.archive.write;

import io.grpc.MethodDescriptor;
import io.quorate.api.archive.ArchivePage;
import io.quorate.api.archive.ArchiveStatus;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.ClusterDescription;
import io.quorate.api.archive.ClusterSettings;
import io.quorate.api.archive.DescribeClusterRequest;
import io.quorate.api.archive.KeyspacePosition;
import io.quorate.api.archive.ListArchivesRequest;
import io.quorate.api.archive.ReadPositionRequest;
import io.quorate.api.archive.ReadSettingsRequest;
import io.quorate.api.archive.ReportArchiveResponse;
import io.quorate.archive.format.Entry;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.ReadLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The calls of an archiver. Each keyspace is read at the same member until a call fails there,
/// because only the replica that was read keeps its changes across compactions. If that member has
/// no replica, its client turns to one, and stays there. Thread-safe.
final class Members {
  /// Receives the pages of a stream.
  interface Reader {
    void read(ArchivePage page) throws IOException;
  }

  /// @param member the one that has answered; see [Members#memberOf]
  record Answer<R>(int member, R value) {}

  /// Stands for the calls that concern no keyspace.
  private static final long CLUSTER = 0;

  private final List<EtcdClient> clients;

  /// By group. Keyspaces that are not listed use the member of the [#CLUSTER].
  private final Map<Long, Integer> chosen = new ConcurrentHashMap<>();

  /// @param clients one for each endpoint
  Members(List<EtcdClient> clients) {
    this.clients = List.copyOf(clients);
  }

  /// The index of the member at which a keyspace is read next.
  int memberOf(long group) {
    return chosen.getOrDefault(group, chosen.getOrDefault(CLUSTER, 0));
  }

  private void leave(long group, int member) {
    if (group == CLUSTER) {
      chosen.clear();
    }
    chosen.put(group, (member + 1) % clients.size());
  }

  private <R> R askCluster(Function<EtcdClient, R> call) {
    return ask(CLUSTER, call).value();
  }

  /// Tries each member once.
  private <R> Answer<R> ask(long group, Function<EtcdClient, R> call) {
    for (int attempt = 1; ; attempt++) {
      int member = memberOf(group);
      try {
        return new Answer<>(member, call.apply(clients.get(member)));
      } catch (EtcdException e) {
        leave(group, member);
        if (attempt == clients.size()) {
          throw e;
        }
      }
    }
  }

  ClusterDescription describe() {
    return describe(DescribeClusterRequest.getDefaultInstance());
  }

  ClusterDescription describe(DescribeClusterRequest request) {
    return askCluster(client -> client.call(ArchivesGrpc.getDescribeMethod(), request));
  }

  ClusterSettings settings() {
    return askCluster(client ->
        client
            .readAll(ArchivesGrpc.getReadSettingsMethod(), ReadSettingsRequest.getDefaultInstance())
            .getLast());
  }

  /// The last report of an archive.
  Optional<ArchiveStatus> statusOf(String location) {
    return askCluster(client ->
            client.call(ArchivesGrpc.getListMethod(), ListArchivesRequest.getDefaultInstance()))
        .getArchivesList()
        .stream()
        .filter(each -> each.getLocation().equals(location))
        .findFirst();
  }

  ReportArchiveResponse report(ArchiveStatus status) {
    return clients.get(memberOf(CLUSTER)).call(ArchivesGrpc.getReportMethod(), status);
  }

  Answer<KeyspacePosition> position(Entry keyspace, ReadPositionRequest request) {
    return ask(
        keyspace.group(),
        client ->
            client
                .inKeyspace(keyspace.name())
                .read(ArchivesGrpc.getReadPositionMethod(), request, ReadLevel.LINEARIZABLE));
  }

  /// Reads a stream once, and returns its last page.
  <Q> ArchivePage stream(
      Entry keyspace, MethodDescriptor<Q, ArchivePage> method, Q request, Reader reader)
      throws IOException {
    int member = memberOf(keyspace.group());
    long[] pages = new long[1];
    try {
      return clients
          .get(member)
          .inKeyspace(keyspace.name())
          .readWithProgress(
              method,
              request,
              page -> {
                if (page.getNumber() != pages[0]++) {
                  throw new RestartedException();
                }
                try {
                  reader.read(page);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (EtcdException e) {
      if (e.isTemporary()) {
        leave(keyspace.group(), member);
      }
      throw e;
    }
  }

  /// The client has begun a stream again, because a replica that it had called directly has failed.
  static final class RestartedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    RestartedException() {
      super("a replica has failed during a read");
    }
  }
}
