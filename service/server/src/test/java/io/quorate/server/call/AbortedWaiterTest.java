package io.quorate.server.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.server.call.auth.Access;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AbortedWaiterTest {
  @Test
  void a_call_that_waits_for_a_lock_at_a_stuck_replica_fails_and_leaves_the_queue() {
    AtomicInteger departures = new AtomicInteger();
    ApiMethod<PutRequest, PutResponse> method =
        new ApiMethod<>(
            KVGrpc.getPutMethod(),
            Reach.KEYSPACE,
            (_, _) -> Access.General.ANYBODY,
            (_, _) -> Effect.WAIT.work(),
            _ -> Repeat.NEVER,
            Audit.never(),
            List.of(),
            new Handler.Unary<>(
                (_, call) -> call.onAbandon(departures::incrementAndGet),
                Set.of(Handler.Trait.AT_REPLICA)));
    OpenStreams streams = new OpenStreams();
    CompletableFuture<PutResponse> response = new CompletableFuture<>();
    new UnaryCall<>(
            method, TestCalls.HEAD, PutRequest.getDefaultInstance(), TestCalls.replyTo(response))
        .begin(List.of(streams::add, Call::execute));

    streams.abort("another keyspace"::equals);
    streams.loseReplica(_ -> true); // it is not lasting, and an abort would not forward it
    assertThat(response).isNotDone();

    streams.abort(_ -> true);
    assertThat(response).isCompletedExceptionally();
    assertThat(departures).hasValue(1);
  }
}
