package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.WatchCancelRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchCreateRequest.FilterType;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchProgressRequest;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.mvcc.Event;
import io.quorate.server.base.process.ServerLimits;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// etcd's `Watch` service, as its clients see it.
@Timeout(60)
class WatchTest {
  private static TestServer server;
  private static KVGrpc.KVBlockingStub kv;

  @BeforeAll
  static void start(@TempDir Path folder) {
    server =
        TestServer.alone(
            folder, ServerLimits.ofProcess(), "--watch-progress-notify-interval=100ms");
    kv = KVGrpc.newBlockingStub(server.channel());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /// A stream of watchers.
  private static final class Client implements ClientResponseObserver<WatchRequest, WatchResponse> {
    final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    final StreamObserver<WatchRequest> requests;
    private final int read;
    private @Nullable ClientCallStreamObserver<WatchRequest> call;

    Client() {
      this(Integer.MAX_VALUE);
    }

    /// @param read the number of responses that the client reads at first
    Client(int read) {
      this.read = read;
      this.requests = WatchGrpc.newStub(server.channel()).watch(this);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> started) {
      started.disableAutoRequestWithInitial(read);
      call = started;
    }

    void read(int more) {
      Objects.requireNonNull(call).request(more);
    }

    WatchResponse create(WatchCreateRequest.Builder request) throws InterruptedException {
      requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
      return next();
    }

    WatchResponse next() throws InterruptedException {
      WatchResponse response = responses.poll(20, TimeUnit.SECONDS);
      assertThat(response).as("a response in time").isNotNull();
      return response;
    }

    /// The next events, in one response or several.
    List<Event> events(int count) throws InterruptedException {
      List<Event> events = new ArrayList<>();
      while (events.size() < count) {
        events.addAll(next().getEventsList());
      }
      return events;
    }

    @Override
    public void onNext(WatchResponse response) {
      responses.add(response);
    }

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static long put(String key, String value) {
    return kv.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build())
        .getHeader()
        .getRevision();
  }

  private static WatchCreateRequest.Builder range(String from, String end) {
    return WatchCreateRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(end));
  }

  private static List<String> texts(List<Event> events) {
    return events.stream()
        .map(event ->
            event.getType()
                + " "
                + event.getKv().getKey().toStringUtf8()
                + "="
                + event.getKv().getValue().toStringUtf8()
                + (event.hasPrevKv() ? " was " + event.getPrevKv().getValue().toStringUtf8() : ""))
        .toList();
  }

  @Test
  void a_watcher_gets_what_happens_after_it_was_created() throws InterruptedException {
    Client client = new Client();
    long before = put("plain/a", "1");
    WatchResponse created = client.create(range("plain/", "plain0").setPrevKv(true));
    assertThat(created.getCreated()).isTrue();
    assertThat(created.getHeader().getRevision()).isEqualTo(before);
    assertThat(created.getHeader().getMemberId()).isNotZero();
    put("plain/a", "2");
    put("other", "x");
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("plain/a")).build());
    List<Event> events = client.events(2);
    assertThat(texts(events)).containsExactly("PUT plain/a=2 was 1", "DELETE plain/a= was 2");
    assertThat(events.getLast().getKv().getModRevision()).isEqualTo(before + 3);
    assertThat(events.getLast().getKv().getCreateRevision()).isZero();
  }

  @Test
  void the_changes_of_a_txn_come_in_one_response() throws InterruptedException {
    Client client = new Client();
    client.create(range("txn/", "txn0"));
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 100; i++) {
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(
                  PutRequest.newBuilder().setKey(bytes("txn/" + i)).setValue(bytes("v"))));
    }
    kv.txn(txn.build());
    assertThat(client.next().getEventsList()).hasSize(100);
  }

  @Test
  void a_watcher_can_start_in_the_past_until_that_is_compacted() throws InterruptedException {
    long first = put("past", "1");
    put("past", "2");
    Client client = new Client();
    client.create(WatchCreateRequest.newBuilder().setKey(bytes("past")).setStartRevision(first));
    assertThat(texts(client.events(2))).containsExactly("PUT past=1", "PUT past=2");
    long last = put("past", "3");
    kv.compact(CompactionRequest.newBuilder().setRevision(last).build());
    WatchResponse created =
        client.create(
            WatchCreateRequest.newBuilder()
                .setKey(bytes("past"))
                .setWatchId(7)
                .setStartRevision(first));
    if (!created.getCreated()) {
      created = client.next(); // the first one was the event
    }
    assertThat(created.getWatchId()).isEqualTo(7);
    WatchResponse ended = client.next();
    assertThat(ended.getCanceled()).isTrue();
    assertThat(ended.getCompactRevision()).isEqualTo(last);
    assertThat(ended.getHeader().getRevision()).isZero();
  }

  @Test
  void invalid_requests_are_refused_with_the_texts_of_etcd() throws InterruptedException {
    Client client = new Client();
    assertThat(client.create(range("b", "a")).getCancelReason())
        .isEqualTo("mvcc: watcher range is empty");
    assertThat(client.create(range("a", "").setStartRevision(-1)).getCancelReason())
        .isEqualTo("etcdserver: mvcc: required revision has been compacted");
    client.create(range("a", "").setWatchId(3));
    WatchResponse refused = client.create(range("a", "").setWatchId(3));
    assertThat(refused.getCancelReason())
        .isEqualTo("mvcc: duplicate watch ID provided on the WatchStream");
    assertThat(refused.getCreated()).isTrue();
    assertThat(refused.getCanceled()).isTrue();
    assertThat(refused.getWatchId()).isEqualTo(-1);
  }

  @Test
  void a_cancelled_watcher_says_so_and_others_continue() throws InterruptedException {
    Client client = new Client();
    long one = client.create(range("cancel", "")).getWatchId();
    long two = client.create(range("cancel", "").addFilters(FilterType.NODELETE)).getWatchId();
    assertThat(two).isNotEqualTo(one);
    client.requests.onNext(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(one))
            .build());
    WatchResponse ended = client.next();
    assertThat(ended.getWatchId()).isEqualTo(one);
    assertThat(ended.getCanceled()).isTrue();
    assertThat(ended.getCancelReason()).as("as in etcd").isEmpty();
    put("cancel", "1");
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("cancel")).build());
    put("cancel", "2");
    assertThat(texts(client.events(2))).containsExactly("PUT cancel=1", "PUT cancel=2");
  }

  @Test
  void clients_learn_how_far_they_are() throws InterruptedException {
    Client client = new Client();
    client.create(range("progress", ""));
    long revision = put("elsewhere", "1");
    client.requests.onNext(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
    WatchResponse progress = client.next();
    assertThat(progress.getWatchId()).isEqualTo(-1);
    assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
    Client quiet = new Client();
    quiet.create(range("progress", "").setProgressNotify(true));
    assertThat(quiet.next().getEventsList()).isEmpty();
  }

  @Test
  void large_revisions_come_in_parts_if_the_client_accepts_that() throws InterruptedException {
    Client client = new Client();
    client.create(range("large/", "large0").setPrevKv(true).setFragment(true));
    String value = "x".repeat(1_000_000);
    for (int i = 0; i < 4; i++) {
      put("large/" + i, value);
    }
    client.events(4);
    kv.deleteRange(
        DeleteRangeRequest.newBuilder()
            .setKey(bytes("large/"))
            .setRangeEnd(bytes("large0"))
            .build());
    List<Boolean> fragments = new ArrayList<>();
    int events = 0;
    while (events < 4) {
      WatchResponse part = client.next();
      events += part.getEventsCount();
      fragments.add(part.getFragment());
    }
    assertThat(fragments).containsExactly(true, false); // two events fit into 2 MiB
  }

  @Test
  void a_slow_client_gets_everything_later_and_holds_up_nobody() throws InterruptedException {
    Client slow = new Client(1);
    slow.create(range("slow/", "slow0"));
    Client fast = new Client();
    fast.create(range("slow/", "slow0"));
    String value = "x".repeat(100_000);
    for (int i = 0; i < 100; i++) {
      put("slow/" + i, value);
    }
    List<Event> all = fast.events(100);
    assertThat(slow.responses).isEmpty();
    slow.read(1000);
    assertThat(slow.events(100)).isEqualTo(all);
  }

  @Test
  void json_clients_watch_too() throws Exception {
    String create =
        """
        {"create_request":{"key":"anNvbg==","prev_kv":true}}\
        """; // "json"
    try (HttpClient http = HttpClient.newHttpClient()) {
      var response =
          http.send(
              HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/v3/watch"))
                  .POST(BodyPublishers.ofString(create))
                  .build(),
              BodyHandlers.ofLines());
      var lines = response.body().iterator();
      assertThat(lines.next()).startsWith("{\"result\":{\"header\":").contains("\"created\":true");
      put("json", "1");
      assertThat(lines.next()).contains("\"events\":[{\"kv\":{\"key\":\"anNvbg==\"");
      http.shutdownNow();
    }
  }
}
