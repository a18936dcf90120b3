package io.quorate.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostLookupTest {
  private final NodeLoop loop = NodeLoop.start("lookup");
  private final List<Runnable> started = new ArrayList<>();
  private boolean hasThreads = true;
  private final InetAddress address = InetAddress.getLoopbackAddress();
  private final HostLookup lookup = new HostLookup(loop, this::start, this::look);
  private boolean isKnown = true;

  private void start(String name, Runnable task) {
    if (!hasThreads) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    started.add(task);
  }

  private InetAddress[] look(String host) throws UnknownHostException {
    if (isKnown) {
      return new InetAddress[] {address};
    }
    throw new UnknownHostException(host);
  }

  @AfterEach
  void close() {
    loop.close();
  }

  private CompletableFuture<List<InetAddress>> find(String host) {
    CompletableFuture<List<InetAddress>> found = new CompletableFuture<>();
    loop.call(() -> {
      lookup.find(host, found::complete);
      return true;
    });
    return found;
  }

  /// Runs the thread that was started last.
  private void resolve() {
    started.remove(0).run();
    loop.call(() -> true);
  }

  @Test
  void a_numeric_address_needs_no_thread() {
    hasThreads = false;
    assertThat(find("10.1.2.3").join())
        .extracting(InetAddress::getHostAddress)
        .containsExactly("10.1.2.3");
    assertThat(find("::1").join()).hasSize(1);
  }

  @Test
  void a_thread_that_cannot_be_started_is_a_failure_like_others() {
    hasThreads = false;
    assertThat(find("a").join()).isEmpty();
    hasThreads = true;
    CompletableFuture<List<InetAddress>> again = find("a");
    resolve();
    assertThat(again.join()).containsExactly(address);
  }

  @Test
  void a_name_keeps_its_addresses_while_it_cannot_be_resolved() {
    CompletableFuture<List<InetAddress>> first = find("a");
    resolve();
    assertThat(first.join()).containsExactly(address);
    isKnown = false;
    CompletableFuture<List<InetAddress>> second = find("a");
    resolve();
    assertThat(second.join()).containsExactly(address);
    hasThreads = false;
    assertThat(find("a").join()).containsExactly(address);
  }

  /// Another thread for the same name would only wait for the first one.
  @Test
  void a_lookup_that_does_not_end_keeps_no_other_one_from_ending() {
    CompletableFuture<List<InetAddress>> stuck = find("stuck");
    loop.call(() -> {
      lookup.giveUp();
      return true;
    });
    assertThat(stuck.join()).isEmpty();
    Runnable thread = started.remove(0);
    CompletableFuture<List<InetAddress>> other = find("b");
    resolve();
    assertThat(other.join()).containsExactly(address);
    CompletableFuture<List<InetAddress>> again = find("stuck");
    assertThat(started).isEmpty();
    thread.run();
    assertThat(again.join()).containsExactly(address);
  }
}
