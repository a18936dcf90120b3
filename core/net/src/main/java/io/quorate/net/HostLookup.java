package io.quorate.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the addresses of hosts, one at a time. A numeric address needs nothing else. A name is
/// resolved on another thread, which may be impossible to start, may fail, and may never end. In
/// these cases the addresses that the name had before are used.
///
/// Owned by the loop.
final class HostLookup {
  /// How long to wait for the system's resolver.
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The system's resolver.
  interface Names {
    InetAddress[] look(String host) throws UnknownHostException;
  }

  /// Starts a thread.
  interface Threads {
    /// @throws OutOfMemoryError if the system allows no more threads
    void start(String name, Runnable task);
  }

  private record Question(String host, Consumer<List<InetAddress>> answer, Alarm alarm) {}

  private final NodeLoop loop;
  private final Threads threads;
  private final Names names;
  private final Map<String, List<InetAddress>> known = new HashMap<>();

  /// The names that are being resolved. The resolver would only make another thread wait for the
  /// same name.
  private final Set<String> underWay = new HashSet<>();

  private @Nullable Question question;

  HostLookup(NodeLoop loop) {
    this(loop, ConnectionContext::startThread, InetAddress::getAllByName);
  }

  HostLookup(NodeLoop loop, Threads threads, Names names) {
    this.loop = loop;
    this.threads = threads;
    this.names = names;
  }

  /// Passes the addresses of a host to `answer`, on the loop, after [#TIMEOUT] at the latest; none
  /// if they cannot be found. To be called again only after that.
  void find(String host, Consumer<List<InetAddress>> answer) {
    List<InetAddress> numeric = numeric(host);
    if (!numeric.isEmpty()) {
      answer.accept(numeric);
      return;
    }
    question = new Question(host, answer, loop.schedule(TIMEOUT, this::giveUp));
    if (underWay.add(host)) {
      try {
        threads.start("resolve-" + host, () -> resolve(host));
      } catch (OutOfMemoryError e) {
        resolved(host, List.of());
      }
    }
  }

  private static List<InetAddress> numeric(String host) {
    byte @Nullable [] address =
        host.contains("%") ? null : NetUtil.createByteArrayFromIpAddressString(host);
    try {
      return address == null ? List.of() : List.of(InetAddress.getByAddress(address));
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e); // it has the length of an address
    }
  }

  private void resolve(String host) {
    List<InetAddress> found = look(host);
    try {
      loop.execute(() -> resolved(host, found));
    } catch (RejectedExecutionException e) {
      // The loop was closed meanwhile.
    }
  }

  private List<InetAddress> look(String host) {
    try {
      return List.of(names.look(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  private void resolved(String host, List<InetAddress> found) {
    underWay.remove(host);
    if (!found.isEmpty()) {
      known.put(host, found);
    }
    if (question != null && question.host.equals(host)) {
      giveUp();
    }
  }

  /// Answers without waiting any longer.
  void giveUp() {
    Question asked = question;
    if (asked != null) {
      question = null;
      asked.alarm.cancel();
      asked.answer.accept(known.getOrDefault(asked.host, List.of()));
    }
  }
}
