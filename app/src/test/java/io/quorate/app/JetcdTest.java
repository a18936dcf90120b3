package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.grpc.stub.StreamObserver;
import io.quorate.testkit.QuorateNode;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.SlowTest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// etcd's Java client, unchanged, with a cluster whose nodes crash in turn.
@Timeout(120)
class JetcdTest {
  private static QuorateServer cluster;
  private static Client client;

  @BeforeAll
  static void start() {
    cluster = QuorateServer.start(3);
    client = Client.builder().endpoints(cluster.uris()).build();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static <T> T get(CompletableFuture<T> answer) throws Exception {
    return answer.get(30, TimeUnit.SECONDS);
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(30, TimeUnit.SECONDS);
    assertThat(next).as("an answer in time").isNotNull();
    return next;
  }

  private static long lease(long seconds) throws Exception {
    return get(client.getLeaseClient().grant(seconds)).getID();
  }

  /// Collects what a stream answers. An error ends up in the queue, where no test expects it.
  private static final class Collector<T> implements StreamObserver<T> {
    final BlockingQueue<Object> answers = new LinkedBlockingQueue<>();

    @Override
    public void onNext(T answer) {
      answers.add(answer);
    }

    @Override
    public void onError(Throwable error) {
      answers.add(error);
    }

    @Override
    public void onCompleted() {}
  }

  @SlowTest
  @Test
  void watchers_and_leases_survive_the_crash_of_each_node() throws Exception {
    long lease = lease(6);
    Collector<LeaseKeepAliveResponse> renewals = new Collector<>();
    var keepAlive = client.getLeaseClient().keepAlive(lease, renewals);
    assertThat(next(renewals.answers)).isInstanceOf(LeaseKeepAliveResponse.class);
    // The client creates the watch in the background. It must not miss the first put.
    long next = get(client.getKVClient().get(bytes("w"))).getHeader().getRevision() + 1;
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    try (Watch.Watcher _ =
        client
            .getWatchClient()
            .watch(
                bytes("w/"),
                WatchOption.builder()
                    .isPrefix(true)
                    .withRequireLeader(true)
                    .withRevision(next)
                    .build(),
                response -> response.getEvents().forEach(event -> seen.add(text(event))),
                _ -> {}, // a lost connection, after which the client resumes
                () -> seen.add("the end"))) {
      put("w/node0", lease);
      assertThat(next(seen)).isEqualTo("PUT w/node0");
      for (QuorateNode node : cluster.nodes()) {
        node.kill();
        put("w/" + node.name(), lease);
        assertThat(next(seen)).isEqualTo("PUT w/" + node.name());
        node.start();
        awaitRenewal(renewals);
      }
      var found =
          get(
              client
                  .getLeaseClient()
                  .timeToLive(lease, LeaseOption.builder().withAttachedKeys().build()));
      assertThat(found.getKeys()).hasSize(4);
      keepAlive.close();
      get(client.getLeaseClient().revoke(lease));
      List<String> deleted = new ArrayList<>();
      while (deleted.size() < 4) {
        deleted.add(next(seen));
      }
      assertThat(deleted)
          .containsExactly("DELETE w/node0", "DELETE w/node1", "DELETE w/node2", "DELETE w/node3");
    }
  }

  /// If two connections break within half a second, the client may stop renewing.
  private static void awaitRenewal(Collector<LeaseKeepAliveResponse> renewals)
      throws InterruptedException {
    renewals.answers.clear();
    while (!(next(renewals.answers) instanceof LeaseKeepAliveResponse)) {}
  }

  private static String text(WatchEvent event) {
    return event.getEventType() + " " + event.getKeyValue().getKey();
  }

  private static void put(String key, long lease) throws Exception {
    get(
        client
            .getKVClient()
            .put(bytes(key), bytes("v"), PutOption.builder().withLeaseId(lease).build()));
  }

  @Test
  void a_lock_has_one_owner() throws Exception {
    ByteSequence first = get(client.getLockClient().lock(bytes("lock"), lease(60))).getKey();
    var second = client.getLockClient().lock(bytes("lock"), lease(60));
    assertThat(second).isNotDone();
    get(client.getLockClient().unlock(first));
    assertThat(get(second).getKey()).isNotEqualTo(first);
  }

  @Test
  void an_election_has_one_winner() throws Exception {
    ByteSequence name = bytes("election");
    CampaignResponse first =
        get(client.getElectionClient().campaign(name, lease(60), bytes("first")));
    BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
    client
        .getElectionClient()
        .observe(
            name,
            new io.etcd.jetcd.Election.Listener() {
              @Override
              public void onNext(LeaderResponse response) {
                leaders.add(response.getKv().getValue().toString());
              }

              @Override
              public void onError(Throwable error) {
                leaders.add(error.toString());
              }

              @Override
              public void onCompleted() {}
            });
    assertThat(next(leaders)).isEqualTo("first");
    var second = client.getElectionClient().campaign(name, lease(60), bytes("second"));
    get(client.getElectionClient().proclaim(first.getLeader(), bytes("still first")));
    assertThat(next(leaders)).isEqualTo("still first");
    assertThat(second).isNotDone();
    get(client.getElectionClient().resign(first.getLeader()));
    assertThat(get(second).getLeader().getRevision()).isPositive();
    assertThat(next(leaders)).isEqualTo("second");
  }
}
