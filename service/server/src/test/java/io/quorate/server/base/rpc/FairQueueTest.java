package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// One thread for long reads, and a queue for two more.
class FairQueueTest {
  private final WorkerPool pool = new WorkerPool("long", 2);
  private final FairQueue readers = pool.fairQueue(1, 2);
  private final CompletableFuture<?> released = new CompletableFuture<>();

  @AfterEach
  void stop() {
    released.complete(null);
    pool.stop();
  }

  /// Receives the name of the thread that has executed the read.
  private static final class Call implements Reply<String> {
    private final CompletableFuture<String> end = new CompletableFuture<>();
    private final Object client;
    private volatile boolean abandoned;

    Call(Object client) {
      this.client = client;
    }

    @Override
    public void answer(String answer) {
      end.complete(answer);
    }

    @Override
    public void fail(Status status) {
      end.complete(status.getCode() + " " + status.getDescription());
    }

    @Override
    public Object client() {
      return client;
    }

    @Override
    public boolean isAbandoned() {
      return abandoned;
    }

    String end() throws Exception {
      return end.get(10, TimeUnit.SECONDS);
    }
  }

  private Call read() {
    return read("client");
  }

  private Call read(Object client) {
    Call call = new Call(client);
    call.answerBy(readers, () -> call.answer("done"));
    return call;
  }

  private Call longRead() throws Exception {
    Call call = new Call("client");
    CompletableFuture<?> begun = new CompletableFuture<>();
    call.answerBy(
        readers,
        () -> {
          begun.complete(null);
          released.join();
          call.answer("done");
        });
    begun.get(10, TimeUnit.SECONDS);
    return call;
  }

  @Test
  void reads_are_refused_if_the_queue_is_full_of_active_calls() throws Exception {
    Call first = longRead();
    Call second = read();
    Call third = read();
    assertThat(read().end()).startsWith("UNAVAILABLE quorate: this member has too many requests");
    second.abandoned = true;
    Call fourth = read();
    assertThat(read().end()).startsWith("UNAVAILABLE");
    released.complete(null);
    assertThat(first.end()).isEqualTo("done");
    assertThat(third.end()).isEqualTo("done");
    assertThat(fourth.end()).isEqualTo("done");
    assertThat(second.end).isNotDone();
  }

  /// Each would keep the objects of a closed connection.
  @Test
  void clients_without_reads_are_forgotten() throws Exception {
    Call first = longRead();
    Call second = read("b");
    Call third = read("c");
    for (int i = 0; i < 10; i++) {
      assertThat(read("refused " + i).end()).startsWith("UNAVAILABLE");
    }
    assertThat(readers.clients()).isEqualTo(3);
    second.abandoned = true;
    third.abandoned = true;
    Call last = read("d");
    assertThat(readers.clients()).isEqualTo(2);
    released.complete(null);
    assertThat(first.end()).isEqualTo("done");
    assertThat(last.end()).isEqualTo("done");
  }

  @Test
  void cancelled_reads_are_not_executed() throws Exception {
    Call first = longRead();
    Call abandoned = read();
    Call last = read();
    abandoned.abandoned = true;
    released.complete(null);
    assertThat(first.end()).isEqualTo("done");
    assertThat(last.end()).isEqualTo("done");
    assertThat(abandoned.end).isNotDone();
  }

  @Test
  void a_failed_read_returns_an_error() throws Exception {
    Call call = new Call("client");
    call.answerBy(
        readers,
        () -> {
          throw new StackOverflowError("too deep");
        });
    assertThat(call.end()).startsWith("INTERNAL").contains("too deep");
    assertThat(read().end()).isEqualTo("done");
  }

  @Test
  void waiting_reads_fail_when_the_server_stops() throws Exception {
    Call first = longRead();
    Call waiting = read();
    readers.stop();
    assertThat(waiting.end()).isEqualTo("UNAVAILABLE etcdserver: server stopped");
    assertThat(read().end()).isEqualTo("UNAVAILABLE etcdserver: server stopped");
    released.complete(null);
    assertThat(first.end()).isEqualTo("done");
  }

  /// Otherwise each of the clients would wait for all reads of those before it.
  @Test
  void clients_take_turns() throws Exception {
    FairQueue one = pool.fairQueue(1, 100);
    List<String> order = new CopyOnWriteArrayList<>();
    CompletableFuture<?> submitted = new CompletableFuture<>();
    List<Call> calls = new ArrayList<>();
    for (String client : List.of("a", "a", "a", "a", "b", "b", "c")) {
      Call call = new Call(client);
      calls.add(call);
      call.answerBy(
          one,
          () -> {
            submitted.join();
            order.add(client);
            call.answer("done");
          });
    }
    submitted.complete(null);
    for (Call call : calls) {
      assertThat(call.end()).isEqualTo("done");
    }
    assertThat(order).containsExactly("a", "b", "c", "a", "b", "a", "a");
  }

  @Test
  void a_client_does_not_occupy_all_threads() throws Exception {
    FairQueue three = pool.fairQueue(3, 100);
    List<Call> blocked = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      Call call = new Call("a");
      blocked.add(call);
      call.answerBy(
          three,
          () -> {
            released.join();
            call.answer("done");
          });
    }
    Call other = new Call("b");
    other.answerBy(three, () -> other.answer("done"));
    assertThat(other.end()).isEqualTo("done");
    released.complete(null);
    for (Call call : blocked) {
      assertThat(call.end()).isEqualTo("done");
    }
  }

  @Test
  void the_client_with_most_waiting_reads_is_refused() throws Exception {
    Call first = longRead();
    Call second = read();
    Call third = read();
    Call other = read("other");
    assertThat(third.end()).startsWith("UNAVAILABLE");
    released.complete(null);
    assertThat(first.end()).isEqualTo("done");
    assertThat(second.end()).isEqualTo("done");
    assertThat(other.end()).isEqualTo("done");
  }
}
