package io.quorate.kv.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.MemoryChangeLog;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import java.io.IOException;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Long commands whose values leave the cache after the check, and are damaged in their file.
class CheckedValuesTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final Bytes C = Bytes.utf8("c");
  private static final Bytes VALUE = Bytes.utf8("value");
  private static final Command.Put REPLACE_A = new Command.Put(A, VALUE, 0, true, false, false);

  private final FadingLog log = new FadingLog();
  private final KvStore store = new KvStore(log);
  private final KvStore intact = new KvStore();

  static Stream<Command> commands() {
    return Stream.of(
        REPLACE_A,
        new Command.DeleteRange(A, C, true),
        afterChange(new Command.Put(A, Bytes.EMPTY, 0, false, true, false)),
        afterChange(new KvOperation.Range(A, C)));
  }

  private static Command afterChange(KvOperation op) {
    return new Command.Txn(List.of(), List.of(new Command.Put(C, VALUE), op), List.of());
  }

  @ParameterizedTest
  @MethodSource("commands")
  void a_command_ends_as_on_an_intact_replica(Command command) {
    prepare(new Command.Put(A, VALUE), new Command.Put(B, VALUE));
    executeOnBoth(command);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void permissions_change_after_another_change(boolean isLost) {
    log.isLost = isLost;
    prepare(new Command.AttachTreeSession(1, Bytes.EMPTY, 10, true), changeTree(create("/old")));
    executeOnBoth(changeTree(create("/new"), new TreeChange.SetAcl("/old", List.of(Acl.OPEN), -1)));
  }

  @Test
  void a_long_answer_does_not_keep_the_values() {
    prepare(new Command.Put(A, Bytes.wrap(new byte[(1 << 20) + 1])));
    KvResponse.Put answer = (KvResponse.Put) store.execute(REPLACE_A);
    assertThatThrownBy(() -> answer.prevKvs().getFirst())
        .isInstanceOf(UnavailableValueException.class);
  }

  @Test
  void no_more_is_held_after_one_mebibyte() {
    prepare(new Command.Put(A, Bytes.wrap(new byte[1 << 20])), new Command.Put(B, VALUE));
    KvOperation keepA = new Command.Put(A, Bytes.EMPTY, 0, false, true, false);
    KvOperation keepB = new Command.Put(B, Bytes.EMPTY, 0, false, true, false);
    Command keepBoth = new Command.Txn(List.of(), List.of(keepA, keepB), List.of());
    assertThatThrownBy(() -> store.execute(keepBoth))
        .hasMessage("a value was damaged while a command used it");
  }

  private void prepare(Command... commands) {
    for (KvStore each : List.of(store, intact)) {
      Stream.of(commands).forEach(command -> each.fingerprint(each.apply(command)));
    }
    log.fadesUpTo = store.revision();
  }

  private void executeOnBoth(Command command) {
    KvResult result = store.execute(command);
    store.complete();
    KvResult expected = intact.apply(command);
    assertThat(log.seen).isNotEmpty();
    assertThat(result).isEqualTo(expected);
    assertThat(store.fingerprint(result)).isEqualTo(intact.fingerprint(expected));
  }

  private static TreeChange create(String path) {
    return new TreeChange.Create(
        path, Optional.of(VALUE), List.of(Acl.OPEN), TreeChange.Mode.PERSISTENT, 0);
  }

  private static Command changeTree(TreeChange... changes) {
    return new Command.ChangeTree(
        1, 2, 1, List.of(), List.of(new TreeRequest(List.of(changes))), true);
  }

  /// Each old value is in memory for one access, and damaged afterwards.
  private static final class FadingLog implements ChangeLog {
    private final MemoryChangeLog content = new MemoryChangeLog();
    private final Set<String> seen = new HashSet<>();
    private long fadesUpTo;
    private boolean isLost;

    @Override
    public boolean isInMemory(long revision, int sub) {
      return revision > fadesUpTo || seen.add(revision + "." + sub);
    }

    @Override
    public View view() {
      View view = content.view();
      return new View() {
        @Override
        public KeyValue read(long revision, int sub) {
          if (isInMemory(revision, sub)) {
            return view.read(revision, sub);
          }
          IOException why = new IOException("wrong checksum");
          throw isLost
              ? new LostValueException("lost", why)
              : new UnavailableValueException("damaged", why);
        }

        @Override
        public boolean isInMemory(long revision, int sub) {
          return FadingLog.this.isInMemory(revision, sub);
        }

        @Override
        public Iterator<LoggedChange> from(long first) {
          return view.from(first);
        }
      };
    }

    @Override
    public void append(LoggedChange change) {
      content.append(change);
    }

    @Override
    public long memory() {
      return content.memory();
    }

    @Override
    public void dropped(long bytes, KeyTree keys) {}

    @Override
    public boolean maintain(KeyTree keys) {
      return false;
    }
  }
}
