package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.state.KvStore;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server without other members, whose disk alters a byte of its state files now and then.
class LoneServerTest {
  private static final int KEYS = 30;
  private static final Duration SOON = Duration.ofSeconds(3);

  /// A minute after its start, a server reads its files.
  private static final Duration FILES_ARE_CHECKED = Duration.ofMinutes(2);

  private final KvStore model = new KvStore();

  private static Bytes key(int number) {
    return Bytes.utf8("key%02d".formatted(number));
  }

  /// Only values of the damaged page may be lost, and damage is repaired before the next one.
  @ParameterizedTest
  @ValueSource(longs = {1, 3, 7, 8, 53})
  void each_start_succeeds_after_one_damaged_byte(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    World world = new World(seed, 1, Settings.TIGHT.withAgeOf(seed), false, List.of());
    Machine machine = world.machine(1);
    machine.start();
    world.await("there is a leader", SOON, () -> world.leader().isPresent());
    execute(world, random, 150);
    for (int start = 1; start <= 15; start++) {
      execute(world, random, random.nextInt(10));
      machine.losePower();
      machine.faults().damageValue();
      machine.start();
      assertThat(machine.node()).as("start %d", start).isPresent();
      world.advance(FILES_ARE_CHECKED);
      compare(machine.node().orElseThrow().group().replica().store());
    }
    world.discard();
  }

  private void execute(World world, SplittableRandom random, int commands) {
    for (int i = 0; i < commands; i++) {
      Bytes key = key(random.nextInt(KEYS));
      Command command =
          random.nextInt(5) == 0
              ? new Command.DeleteRange(key)
              : new Command.Put(key, Bytes.wrap(new byte[random.nextInt(100)]));
      var outcome = world.machine(1).node().orElseThrow().group().submit(command);
      world.await("the command is done", SOON, outcome::isDone);
      model.apply(command);
    }
  }

  private void compare(KvStore store) {
    assertThat(store.revision()).isEqualTo(model.revision());
    for (int i = 0; i < KEYS; i++) {
      KvOperation.Range request = new KvOperation.Range(key(i));
      List<KeyValue> expected = ((KvResponse.Range) model.range(request)).kvs();
      List<KeyValue> found = ((KvResponse.Range) store.range(request)).kvs();
      assertThat(found).as("%s", key(i)).hasSameSizeAs(expected);
      try {
        assertThat(List.copyOf(found)).isEqualTo(expected);
      } catch (LostValueException _) {
        // its page was damaged
      }
    }
  }
}
