package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.client.ClientTls;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchResult;
import io.quorate.client.Written;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsFileException;
import io.quorate.net.tls.TlsOptions.Trust;
import io.quorate.testkit.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// A tenant that puts a new key twice a second, watches its whole keyspace, and holds a lease. All
/// tenants use the same keys, with their names as values.
final class LightTenant {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
  private static final Bytes LEASED = Bytes.utf8("leased");

  private final Bytes name;
  private final EtcdClient client;
  private final Lease lease;
  private final Map<Bytes, Long> acknowledged = new ConcurrentHashMap<>();
  private final Map<Bytes, Long> watched = new ConcurrentHashMap<>();
  private final Queue<String> faults = new ConcurrentLinkedQueue<>();
  private final AtomicLong longestPauseNanos = new AtomicLong();

  /// Runs tenants until the input ends. Answers each line of it by checking all tenants, and prints
  /// the longest and the median of their pauses in milliseconds, and the number of their writes.
  ///
  /// @param arguments the endpoints, and for each tenant a folder with the files of its secret
  public static void main(String[] arguments) throws Exception {
    List<LightTenant> tenants = new ArrayList<>();
    for (String secret : List.of(arguments).subList(1, arguments.length)) {
      tenants.add(new LightTenant(Endpoint.parseList(arguments[0]), Path.of(secret)));
    }
    while (IO.readln() != null) {
      List<Long> pauses = tenants.stream().map(LightTenant::longestPauseMillis).sorted().toList();
      for (int i = 0; i < tenants.size(); i++) {
        tenants.get(i).check(tenants.get((i + 1) % tenants.size()));
      }
      int writes = tenants.stream().mapToInt(tenant -> tenant.acknowledged.size()).sum();
      IO.println(
          "checked %d %d %d".formatted(pauses.getLast(), pauses.get(pauses.size() / 2), writes));
    }
  }

  private LightTenant(List<Endpoint> endpoints, Path secret) throws TlsFileException {
    KeyPairFiles own = new KeyPairFiles(secret.resolve("tls.crt"), secret.resolve("tls.key"));
    Tls tls =
        ClientTls.load(Optional.of(secret.resolve("ca.crt")), Optional.of(own), Trust.VERIFIED);
    name = Bytes.utf8(secret.getFileName().toString());
    client = EtcdClient.of(endpoints.stream().map(each -> each.withTls(tls)).toList(), TIMEOUT);
    lease = retry(() -> client.lease(Duration.ofSeconds(30)));
    retry(() -> client.put(LEASED, name, lease).orElseThrow());
    Watch watch = retry(() -> client.watch(KeyRange.prefix(Bytes.EMPTY)));
    Thread.startVirtualThread(() -> follow(watch));
    Thread.startVirtualThread(this::write);
  }

  private static <A> A retry(Supplier<A> request) {
    return LocalCluster.await(
        "a response",
        () -> {
          try {
            return Optional.of(request.get());
          } catch (EtcdException e) {
            if (e.isTemporary()) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  /// A pause lasts from the first attempt of a put until some attempt is acknowledged.
  private void write() {
    long begun = System.nanoTime();
    for (int i = 0; ; i++) {
      Bytes key = Bytes.utf8("key-" + i);
      Outcome<Written> outcome = client.put(key, name);
      long pause = System.nanoTime() - begun;
      longestPauseNanos.accumulateAndGet(pause, Math::max);
      if (pause > INTERVAL.toNanos() || !(outcome instanceof Outcome.Done)) {
        System.err.printf(
            "%s %s after %d ms: %s%n", Instant.now(), name, pause / 1_000_000, outcome);
      }
      if (outcome instanceof Outcome.Done(Written written)) {
        acknowledged.put(key, written.revision());
        LockSupport.parkNanos(INTERVAL.toNanos());
        begun = System.nanoTime();
      } else {
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  /// Each revision is a put of this tenant, so a gap is a lost event.
  private void follow(Watch watch) {
    try {
      long last = 0;
      while (watch.next() instanceof WatchResult.Changed(_, var events)) {
        for (WatchEvent event : events) {
          boolean isOwn =
              event instanceof WatchEvent.Put put && put.keyValue().value().equals(name);
          if (!isOwn || (last > 0 && event.revision() != last + 1)) {
            faults.add("%s follows revision %d".formatted(event, last));
          }
          last = event.revision();
          watched.put(event.key(), last);
        }
      }
      faults.add("the watch has missed revisions");
    } catch (EtcdException | InterruptedException e) {
      faults.add("the watch has ended: " + e);
    }
  }

  private long longestPauseMillis() {
    return longestPauseNanos.getAndSet(0) / 1_000_000;
  }

  private void check(LightTenant neighbour) {
    Map<Bytes, Long> written = Map.copyOf(acknowledged);
    List<KeyValue> stored =
        retry(() -> client.getPrefix(Bytes.EMPTY, ReadLevel.LINEARIZABLE)).keyValues();
    assertThat(stored).as("the keys of %s", name).allMatch(each -> each.value().equals(name));
    assertThat(stored).extracting(KeyValue::key).contains(LEASED);
    assertThat(written.entrySet())
        .as("the writes of %s", name)
        .allMatch(
            stored.stream()
                    .map(each -> Map.entry(each.key(), each.modRevision()))
                    .collect(Collectors.toSet())
                ::contains);
    LocalCluster.await(
        "the events of " + name,
        () -> {
          assertThat(faults).as("the watch of %s", name).isEmpty();
          return Optional.of(watched)
              .filter(_ -> watched.entrySet().containsAll(written.entrySet()));
        });
    assertThat(lease.isAlive()).as("the lease of %s", name).isTrue();
    assertThatThrownBy(() ->
            retry(() ->
                client.inKeyspace(neighbour.name.toUtf8()).get(LEASED, ReadLevel.LINEARIZABLE)))
        .isInstanceOfSatisfying(
            EtcdException.class,
            e -> assertThat(e.reason()).isEqualTo(Failure.Reason.PERMISSION_DENIED));
  }
}
