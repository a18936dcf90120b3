package io.quorate.simulator.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.session.Dependencies;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Measures how long reads of each level take at a follower, after their session has read or
/// written at the leader, where a message takes 30 ms. `-Dquorate.rewrite=true` writes the result
/// into `docs/reads.md`.
class ReadPricesTest {
  private static final Path PAGE = Checkout.ROOT.resolve("docs/reads.md");
  private static final String TABLE_HEAD =
      """
      | level | `x` after writing `x` | `y` after writing `x` | `y` after reading a new `x` |
      | --- | --- | --- | --- |
      """;

  private static final int DELAY_MICROS = 30_000;
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Bytes X = Bytes.utf8("x");
  private static final Bytes Y = Bytes.utf8("y");

  /// What the session has done at the leader, and then reads at a follower.
  private enum Situation {
    X_AFTER_WRITING_X,
    Y_AFTER_WRITING_X,
    Y_AFTER_READING_X
  }

  private final World world = new World(1, 3, Settings.ORDINARY, false, List.of());
  private int writes;

  @Test
  void the_guide_states_the_price_of_each_level() throws IOException {
    world.network().setConditions(NetworkConditions.lossless(DELAY_MICROS, DELAY_MICROS, true));
    world.start();
    world.await("a leader", LONG, () -> world.leader().isPresent());
    String table =
        Stream.of(ReadLevel.values())
            .map(level ->
                Stream.of(Situation.values())
                    .map(situation -> price(level, situation))
                    .collect(Collectors.joining(" | ", "| " + level.word() + " | ", " |\n")))
            .collect(Collectors.joining("", TABLE_HEAD, ""));
    String page = Files.readString(PAGE);
    int from = page.indexOf(TABLE_HEAD);
    int to = page.indexOf("\n\n", from) + 1;
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(PAGE, page.substring(0, from) + table + page.substring(to));
    } else {
      assertThat(page.substring(from, to)).isEqualTo(table);
    }
  }

  /// A member that answers at once does so in the minority of a partition, too. All others refuse.
  private String price(ReadLevel level, Situation situation) {
    Member leader = world.group().leader().orElseThrow();
    Member follower =
        world.group().members().stream()
            .filter(member -> member != leader)
            .findFirst()
            .orElseThrow();
    world.advance(Duration.ofSeconds(1));
    Duration price = read(follower, level, situation, act(leader, situation));

    List<Link> links =
        world.group().members().stream()
            .filter(member -> member != follower)
            .map(member -> new Link(member.id(), follower.id()))
            .flatMap(link -> Stream.of(link, link.reverse()))
            .toList();
    world.advance(Duration.ofSeconds(1));
    links.forEach(world.network()::cut);
    Duration alone = read(follower, level, situation, act(leader, situation));
    links.forEach(world.network()::restore);
    world.advance(Duration.ofSeconds(5));
    if (price.toMillis() == 0) {
      assertThat(alone.toMillis()).as("%s, %s in the minority", level, situation).isZero();
    } else {
      assertThat(alone).as("%s, %s in the minority", level, situation).isGreaterThan(LONG);
    }
    return Math.round(price.toMillis() / 10.0) * 10 + " ms";
  }

  private Dependencies act(Member at, Situation situation) {
    Command.Put put = new Command.Put(X, Bytes.utf8("value " + ++writes));
    CompletableFuture<Dependencies> written = new CompletableFuture<>();
    at.replica()
        .orElseThrow()
        .group()
        .submit(
            put,
            outcome -> {
              if (outcome instanceof Outcome.Done(KvResponse response, _)) {
                written.complete(Dependencies.NONE.after(put, response));
              }
            });
    world.await("a write", LONG, written::isDone);
    if (situation != Situation.Y_AFTER_READING_X) {
      return written.join();
    }
    KvOperation.Range get = new KvOperation.Range(X);
    return Dependencies.NONE.after(
        get, (KvResponse) at.replica().orElseThrow().group().replica().store().range(get));
  }

  /// How long a read takes; more than [#LONG] if it is refused.
  private Duration read(Member at, ReadLevel level, Situation situation, Dependencies session) {
    KvOperation.Range get = new KvOperation.Range(situation == Situation.X_AFTER_WRITING_X ? X : Y);
    long revision = level.session().map(each -> each.revision(session, get)).orElse(0L);
    Duration begun = world.time();
    CompletableFuture<Duration> read = new CompletableFuture<>();
    at.replica()
        .orElseThrow()
        .group()
        .queryWhen(
            level == ReadLevel.LINEARIZABLE ? Consistency.LINEARIZABLE : Consistency.SERIALIZABLE,
            store -> store.revision() >= revision,
            (store, _) -> store.range(get),
            outcome ->
                read.complete(
                    outcome instanceof Outcome.Done
                        ? world.time().minus(begun)
                        : LONG.plusMillis(1)));
    world.await("a read", LONG, read::isDone);
    return read.join();
  }
}
