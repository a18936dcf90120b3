package io.quorate.workloads.testbed;

import io.grpc.Metadata;
import io.quorate.api.session.OpenResponse;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdException;
import io.quorate.client.Outcome;
import io.quorate.client.Session;
import io.quorate.client.Written;
import io.quorate.workloads.HistoryWriter;
import io.quorate.workloads.testbed.SharedKeys.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A client of [SharedKeys] that writes in sessions, from several threads at a time.
final class SessionWrites implements Wiretap {
  /// Some writes are so late that their keyspace may have been dropped and created again.
  private static final int WRITE_DELAY_MILLIS_MAX = 3000;

  private static final int THREADS_MAX = 2;

  private final SharedKeys workload;
  private final Testbed testbed;
  private Optional<Session> session = Optional.empty();

  // Where the session was opened.
  private String keyspace = "";
  private long group;
  private int generation;

  SessionWrites(SharedKeys workload) {
    this.workload = workload;
    this.testbed = workload.testbed;
  }

  /// The sessions of the Java client do not name a keyspace themselves.
  @Override
  public void begins(Metadata headers) {
    headers.put(KEYSPACE, keyspace);
  }

  @Override
  public void answered(Object request, Object response) {
    if (response instanceof OpenResponse opened) {
      group = opened.getGroup();
      generation = testbed.generation();
    }
  }

  void step() {
    session.ifPresentOrElse(this::writeFromThreads, this::open);
  }

  private void open() {
    keyspace = workload.anyKeyspace();
    try {
      session =
          Optional.of(
              testbed.tapped(this).session(workload.shuffledNodes(), TestbedWorkload.TIMEOUT));
    } catch (EtcdException e) {
      testbed.count("sessions: " + e.failure().code());
    }
  }

  private void writeFromThreads(Session openSession) {
    if (workload.oneIn(6)) {
      workload.pauseUpTo(WRITE_DELAY_MILLIS_MAX);
    }
    List<CompletableFuture<Boolean>> writes = new ArrayList<>();
    for (int i = workload.random.nextInt(THREADS_MAX); i >= 0; i--) {
      CompletableFuture<Boolean> isDone = new CompletableFuture<>();
      writes.add(isDone);
      workload.setup.process().startThread(() -> isDone.complete(write(openSession)));
    }
    if (writes.stream().map(workload.environment::join).toList().contains(false)
        || workload.oneIn(6)) {
      session = Optional.empty();
      if (workload.oneIn(4)) {
        openSession.close(); // the other sessions expire
      }
    }
  }

  private boolean write(Session openSession) {
    HistoryWriter.DeferredCall call = workload.deferCall();
    String key = workload.anyKey();
    String value = workload.newValue();
    Outcome<Written> outcome = openSession.put(Bytes.utf8(key), Bytes.utf8(value));
    workload.count("session writes", outcome);
    workload.recordEnd(call, generation, List.of(new Access(true, group, key, value)), outcome);
    boolean isReplaced = generation != testbed.generation();
    try {
      outcome.orElseThrow();
      testbed.require(
          OldSessions.SAME_CLUSTER, !isReplaced, "a session of a former cluster has written");
      return true;
    } catch (EtcdException e) {
      testbed.require(
          OldSessions.SAME_CLUSTER,
          isReplaced || !e.failure().code().equals("ABORTED"),
          "a session has ended in its own cluster: %s",
          e.failure());
      workload.requireExpected("a write in a session", e.failure());
      return false;
    }
  }
}
