package io.quorate.server.call.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.withinPercentage;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.quorate.api.activity.ActivityResponse;
import io.quorate.api.activity.KeyspaceActivity;
import io.quorate.api.activity.KeyspaceTotals;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.base.rpc.RequestTimer.Stage;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Call;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.CallScope;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.StreamGroup;
import io.quorate.server.call.TestCalls;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.auth.Access;
import io.quorate.server.call.auth.Credentials;
import io.quorate.server.call.auth.Identity;
import io.quorate.server.flags.SlowThresholds;
import io.quorate.server.keyspace.request.ReadOptions;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RequestActivityTest {
  private static final long MILLI = 1_000_000;

  private final Map<String, Long> groups = new HashMap<>(Map.of("default", 2L, "quiet", 1000L));
  private long now;
  private boolean isCancelled;
  private final RequestActivity activity =
      new RequestActivity(
          new SlowThresholds(Duration.ofMillis(300), Duration.ofMillis(100)),
          () -> now,
          (from, to) -> (to - from) / 4,
          name -> groups.getOrDefault(name, RequestActivity.NO_GROUP));

  private final Reply<PutResponse> client =
      new Reply<>() {
        @Override
        public void answer(PutResponse answer) {}

        @Override
        public void fail(Status status) {}

        @Override
        public boolean isAbandoned() {
          return isCancelled;
        }
      };

  /// @param bytes the length of the request
  private Reply<PutResponse> begin(
      String keyspace, Effect effect, String address, RequestKeys keys, int bytes) {
    ApiMethod<PutRequest, PutResponse> put =
        new ApiMethod<>(
            KVGrpc.getPutMethod(),
            Reach.KEYSPACE,
            (_, _) -> Access.General.ANYBODY,
            (_, _) -> effect.on(keys),
            _ -> Repeat.NEVER,
            Audit.never(),
            List.of(),
            new Handler.Unary<>((_, _) -> {}, Set.of(Handler.Trait.AT_REPLICA)));
    Identity ann = TestCalls.IDENTITIES.of(new Credentials.CommonName("ann"));
    CallHead head =
        new CallHead(
            address,
            ann,
            CallScope.UNCONFINED,
            keyspace,
            false,
            ReadOptions.NONE,
            StreamGroup.NONE);
    var call = new UnaryCall<>(put, head, putOf(bytes), client);
    RecordedCall.listen(activity, call);
    call.begin(List.of(Call::execute));
    return call;
  }

  /// A request with about this length, and exactly with it from 3 to 129 bytes.
  private static PutRequest putOf(int bytes) {
    return PutRequest.newBuilder()
        .setValue(UnsafeByteOperations.unsafeWrap(new byte[Math.max(0, bytes - 2)]))
        .build();
  }

  private Reply<PutResponse> begin(String address, String key, int bytes) {
    return begin("default", Effect.ADD, address, RequestKeys.ofPath(key), bytes);
  }

  private void finish(Reply<PutResponse> call, long afterNanos) {
    now += afterNanos;
    call.answer(PutResponse.getDefaultInstance());
  }

  private ActivityResponse report() {
    ActivityResponse.Builder response = ActivityResponse.newBuilder();
    new TrafficSummary(activity.recent(10).samples()).writeTo(response, now);
    return response.build();
  }

  private String metrics() {
    MetricsText text = new MetricsText();
    activity.writeTo(text);
    return text.toString();
  }

  /// The fields of each line. Servers of other tests log on other threads.
  private List<String> flushLog() {
    List<String> lines = new ArrayList<>();
    Thread own = Thread.currentThread();
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (Thread.currentThread().equals(own)) {
              lines.add(
                  event.getKeyValuePairs().stream()
                      .map(each -> each.key + "=" + each.value)
                      .collect(Collectors.joining(" ")));
            }
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(SlowLog.class);
    logger.setLevel(Level.WARN);
    logger.addAppender(appender);
    activity.flushLog(Runnable::run);
    logger.detachAppender(appender);
    return lines;
  }

  @Test
  void a_flood_is_estimated_in_bounded_memory_and_hides_no_large_rare_or_slowest_request() {
    for (int i = 0; i < 90_000; i++) {
      finish(begin(i % 4 == 0 ? "minor" : "major", "/hot/" + i, 100), MILLI / 10);
      if (i % 10_000 == 5000) {
        finish(begin("large", "/big/k", 1 << 20), 1);
        finish(begin("quiet", Effect.READ, "rare", RequestKeys.NONE, 10), 1);
        finish(begin("major", "/hot/slowest", 100), 5 * MILLI);
      }
    }
    ActivityResponse report = report();
    Map<String, Long> requests = new HashMap<>();
    report
        .getClientsList()
        .forEach(
            each -> requests.put(each.getClient().getAddress(), each.getTraffic().getRequests()));
    assertThat(requests).containsEntry("large", 9L).containsEntry("rare", 9L);
    assertThat(requests.get("major")).isCloseTo(67_500, withinPercentage(10));
    assertThat(report.getMethods(0).getTraffic().getRequests()).isEqualTo(90_018);
    assertThat(report.getSlowest(0).getKey().toStringUtf8()).isEqualTo("/hot/slowest");
    assertThat(activity.recent(10).samples()).hasSizeLessThan(1000);

    now += 12_000 * MILLI;
    assertThat(report().getMethodsList()).isEmpty();
  }

  @Test
  void a_script_that_connects_for_each_request_is_one_client() {
    for (int i = 0; i < 30; i++) {
      finish(begin("10.0.0.1:" + (4000 + i), "/k", 10), 100 * MILLI);
      finish(begin("10.0.0.1:99", "/k", 10), 100 * MILLI);
    }
    finish(begin("10.0.0.2:99", "/k", 10), 1);

    assertThat(report().getClientsList())
        .extracting(each -> each.getClient().getAddress(), each -> each.getTraffic().getRequests())
        .containsExactlyInAnyOrder(
            tuple("10.0.0.1:*", 30L), tuple("10.0.0.1:99", 30L), tuple("10.0.0.2:99", 1L));
  }

  @Test
  void keys_add_up_by_folder_and_a_folder_absorbs_its_many_subfolders() {
    for (int i = 0; i < 30; i++) {
      finish(begin("c", "/users/" + i + "/name", 10), 1);
    }
    List.of("/app/config/a", "job-1", "job-22").forEach(key -> finish(begin("c", key, 10), 1));
    Map.of("/pods/x/next-page", "/pods0", "\0", "\0")
        .forEach((key, end) ->
            finish(
                begin(
                    "default",
                    Effect.READ,
                    "c",
                    new RequestKeys(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(end)),
                    10),
                1));
    assertThat(report().getPrefixesList())
        .extracting(
            each -> each.getPrefix().toStringUtf8(), each -> each.getTraffic().getRequests())
        .containsExactlyInAnyOrder(
            tuple("/users/", 30L),
            tuple("/app/config/", 1L),
            tuple("job-", 2L),
            tuple("/pods/", 1L),
            tuple("", 1L));
  }

  @Test
  void a_slow_request_is_logged_with_its_measured_stages_and_an_escaped_key() {
    var call = begin("10.0.0.7:5", "a\n\033[2J user=root", 42);
    call.enter(Stage.COMMIT, 10 * MILLI);
    call.enter(Stage.APPLY, 410 * MILLI);
    finish(call, 412 * MILLI);
    assertThat(flushLog())
        .containsExactly(
            "method=KV/Put keyspace=default key=a\\x0a\\x1b[2J\\x20user=root user=ann"
                + " client=10.0.0.7:5 status=OK request-bytes=42 response-bytes=0 took=412.000ms"
                + " admission=10.000ms consensus=300.000ms disk=100.000ms apply=2.000ms");
  }

  @Test
  void execution_has_its_own_threshold_and_waiting_for_a_lock_has_none() {
    for (Stage stage : List.of(Stage.COMMIT, Stage.APPLY, Stage.READ)) {
      var call = begin("c", stage.name(), 1);
      call.enter(stage, now);
      finish(call, 200 * MILLI);
    }
    finish(begin("default", Effect.WAIT, "c", RequestKeys.NONE, 1), 5000 * MILLI);
    assertThat(flushLog()).hasSize(2).noneMatch(line -> line.contains("COMMIT"));
    assertThat(report().getSlowestList()).hasSize(3);
    assertThat(metrics()).contains("duration_seconds_count{keyspace=\"default\"} 3\n");
  }

  @Test
  void the_log_says_how_many_lines_it_has_left_out_and_keeps_room_for_large_requests() {
    for (int i = 0; i < SlowLog.LINES_MAX + 7; i++) {
      finish(begin("victim", "k".repeat(5000), 1), 400 * MILLI);
    }
    finish(begin("culprit", "k", 1 << 20), 400 * MILLI);
    assertThat(flushLog())
        .hasSize(SlowLog.LINES_MAX + 2)
        .anyMatch(line -> line.contains("culprit"))
        .allMatch(line -> line.length() < 300)
        .endsWith("omitted=7");
    finish(begin("later", "k", 1), 400 * MILLI);
    assertThat(flushLog()).singleElement().asString().doesNotContain("admission");
  }

  @Test
  void a_cancelled_call_counts_once_and_needs_no_response() {
    var call = begin("c", "k", 1);
    isCancelled = true;
    call.answerBy(Runnable::run, () -> {});
    assertThat(report().getSlowest(0).getStatus()).isEqualTo("CANCELLED");
    call.fail(Status.UNAVAILABLE);
    assertThat(metrics()).contains("request_failures_total{keyspace=\"default\"} 1\n");
  }

  @Test
  void only_existing_keyspaces_have_metrics() {
    finish(begin("invented", Effect.READ, "c", RequestKeys.NONE, 1), 1);
    finish(begin("quiet", Effect.READ, "c", RequestKeys.NONE, 7), 1);
    assertThat(metrics())
        .contains("received_bytes_total{keyspace=\"quiet\"} 7\n")
        .doesNotContain("invented");
    groups.remove("quiet");
    activity.forgetIfDropped("quiet");
    assertThat(metrics()).doesNotContain("quiet");
  }

  @Test
  void the_methods_of_many_keyspaces_add_up_to_all_requests() {
    for (int i = 0; i < 150; i++) {
      groups.put("k" + i, 2000L + i);
      finish(begin("k" + i, Effect.READ, "c", RequestKeys.NONE, 1), 50 * MILLI);
    }

    assertThat(
            report().getMethodsList().stream()
                .mapToLong(each -> each.getTraffic().getRequests())
                .sum())
        .isEqualTo(150);
  }

  @Test
  void each_of_a_thousand_quiet_keyspaces_has_its_exact_total() {
    for (int i = 0; i < 1000; i++) {
      groups.put("t" + i, 2000L + i);
      finish(begin("t" + i, Effect.ADD, "client", RequestKeys.NONE, 10), 3 * MILLI);
    }
    assertThat(totals(10).getKeyspacesList())
        .hasSize(1000)
        .allSatisfy(each -> {
          assertThat(each.getTraffic().getRequests()).isOne();
          assertThat(each.getTraffic().getReceivedBytes()).isEqualTo(10);
          assertThat(each.getLatencies(0).getUpperBoundUs()).isEqualTo(4000);
        });
  }

  @Test
  void totals_have_only_the_requests_of_their_window_and_of_the_present_keyspace() {
    for (int second = 0; second < 95; second++) {
      finish(begin("quiet", Effect.ADD, "client", RequestKeys.NONE, 10), 0);
      now += 1000 * MILLI;
    }
    for (int seconds : List.of(10, 60)) {
      assertThat(totals(seconds).getWindowMs()).isEqualTo(1000L * (seconds + 5));
      assertThat(totals(seconds).getKeyspaces(0).getTraffic().getRequests()).isEqualTo(seconds + 5);
    }
    now += 20_000 * MILLI;
    assertThat(totals(10).getKeyspacesList()).isEmpty();
    groups.put("quiet", 1001L);
    assertThat(totals(60).getKeyspacesList()).isEmpty();
  }

  @Test
  void the_totals_of_one_keyspace_tell_nothing_about_others() {
    finish(begin("client", "/k", 10), 0);
    InetAddress host = InetAddress.ofLiteral("10.0.0.7");
    TenantConnections open = () -> Map.of("default", List.of(host), "quiet", List.of(host, host));
    assertThat(activity.totals(10, group -> group == 1000, open, true).getKeyspacesList())
        .containsExactly(
            KeyspaceActivity.newBuilder()
                .setKeyspace("quiet")
                .setConnections(2)
                .putConnectionsByHost("10.0.0.7", 2)
                .build());
  }

  private KeyspaceTotals totals(int seconds) {
    return activity.totals(seconds, _ -> true, Map::of, false);
  }
}
