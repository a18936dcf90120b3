package io.quorate.kv.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Sessions with random requests. Each read is answered by any old state that its level accepts.
///
/// Several states may give the same answer. A level holds if each request has a place in the log
/// where its answer is right, and these places follow the order of the session as far as the level
/// requires.
class RandomSessionsTest {
  private static final int RUNS = 300;
  private static final int REQUESTS = 40;
  private static final List<Bytes> KEYS =
      List.of(Bytes.utf8("a"), Bytes.utf8("b"), Bytes.utf8("c"));
  private static final Bytes END = Bytes.utf8("d");

  private static final class Session {
    Dependencies seen = Dependencies.NONE;

    /// The earliest place of the next read, except for its own writes.
    int place;

    /// The places of its own writes.
    final Map<Bytes, Integer> written = new HashMap<>();
  }

  /// A replicated store. A replica may be in each of its former states.
  private static final class Run {
    final SessionLevel level;
    final Random random;
    final KvStore store = new KvStore();
    final List<KvView> states = new ArrayList<>(List.of(store.view()));

    Run(SessionLevel level, int seed) {
      this.level = level;
      this.random = new Random(seed);
    }

    Bytes key() {
      return KEYS.get(random.nextInt(KEYS.size()));
    }

    List<Compare> isAbsent() {
      return List.of(new Compare(key(), Compare.Relation.EQUAL, new Compare.Operand.Version(0)));
    }

    KvOperation anyRead() {
      return switch (random.nextInt(6)) {
        case 0 -> new KvOperation.Range(KEYS.getFirst(), END, random.nextInt(2), 0);
        case 1 -> new Command.Txn(List.of(), List.of(anyRead(), anyRead()), List.of());
        case 2 -> new Command.Txn(isAbsent(), List.of(), List.of(anyRead()));
        default -> new KvOperation.Range(key());
      };
    }

    KvOperation anyWrite() {
      return switch (random.nextInt(6)) {
        case 0 -> new Command.DeleteRange(key());
        case 1 -> new Command.DeleteRange(KEYS.getFirst(), END, false);
        case 2 -> new Command.Txn(isAbsent(), List.of(anyWrite()), List.of(anyRead()));
        case 3 -> new Command.Put(key(), Bytes.EMPTY, 0, true, false, false);
        default -> new Command.Put(key(), Bytes.EMPTY);
      };
    }

    void write(Session session) {
      KvOperation request = anyWrite();
      KvResponse answer = (KvResponse) store.apply(KvCodec.encode((Command) request));
      states.add(store.view());
      session.seen = session.seen.after(request, answer);
      int place = states.size() - 1;
      boolean isRead = !(request instanceof Command.Put put) || put.prevKv();
      if (isRead || level == SessionLevel.SEQUENTIAL) {
        session.place = place;
      }
      keysWritten(request, (KvResponse.OfOperation) answer)
          .forEach(key -> session.written.put(key, place));
    }

    void read(Session session) {
      KvOperation request = anyRead();
      long revision = level.revision(session.seen, request);
      List<KvView> accepted =
          states.stream().filter(state -> state.revision() >= revision).toList();
      KvResponse.OfOperation answer =
          answer(accepted.get(random.nextInt(accepted.size())), request);
      session.seen = session.seen.after(request, (KvResponse) answer);
      int place = level == SessionLevel.READ_YOUR_WRITES ? 0 : session.place;
      if (level == SessionLevel.READ_YOUR_WRITES || level == SessionLevel.CAUSAL) {
        for (Bytes key : keysRead(request)) {
          place = Math.max(place, session.written.getOrDefault(key, 0));
        }
      }
      while (place < states.size()
          && !content(answer(states.get(place), request)).equals(content(answer))) {
        place++;
      }
      assertThat(place).as("%s answered %s", request, answer).isLessThan(states.size());
      session.place = place;
    }
  }

  private static KvResponse.OfOperation answer(KvView state, KvOperation request) {
    return request instanceof KvOperation.Range range
        ? (KvResponse.OfOperation) state.range(range)
        : (KvResponse.OfOperation) state.read((Command.Txn) request);
  }

  /// An answer without the revision of the state.
  private static Object content(KvResponse.OfOperation answer) {
    return switch (answer) {
      case KvResponse.Range range -> List.of(List.copyOf(range.kvs()), range.more(), range.count());
      case KvResponse.Txn txn ->
          List.of(
              txn.succeeded(), txn.responses().stream().map(RandomSessionsTest::content).toList());
      default -> throw new IllegalArgumentException("not the answer to a read: " + answer);
    };
  }

  private static List<Bytes> keysWritten(KvOperation request, KvResponse.OfOperation answer) {
    return switch (request) {
      case Command.Put put -> List.of(put.key());
      case Command.DeleteRange delete -> delete.rangeEnd().isEmpty() ? List.of(delete.key()) : KEYS;
      case Command.Txn txn when ((KvResponse.Txn) answer).succeeded() ->
          keysWritten(txn.success().getFirst(), ((KvResponse.Txn) answer).responses().getFirst());
      default -> List.of();
    };
  }

  private static List<Bytes> keysRead(KvOperation request) {
    return switch (request) {
      case KvOperation.Range range -> range.rangeEnd().isEmpty() ? List.of(range.key()) : KEYS;
      case Command.Txn txn ->
          Stream.concat(
                  txn.compares().stream().map(Compare::key),
                  Stream.of(txn.success(), txn.failure())
                      .flatMap(List::stream)
                      .flatMap(op -> keysRead(op).stream()))
              .toList();
      default -> List.of();
    };
  }

  @ParameterizedTest
  @EnumSource
  void reads_are_right_at_places_in_the_order_that_their_level_requires(SessionLevel level) {
    for (int seed = 0; seed < RUNS; seed++) {
      Run run = new Run(level, seed);
      List<Session> sessions = List.of(new Session(), new Session(), new Session());
      for (int i = 0; i < REQUESTS; i++) {
        Session session = sessions.get(run.random.nextInt(sessions.size()));
        if (run.random.nextBoolean()) {
          run.write(session);
        } else {
          run.read(session);
        }
      }
    }
  }
}
