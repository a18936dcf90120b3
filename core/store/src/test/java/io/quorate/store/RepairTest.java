package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation.Kind;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Damaged pages of several members, which have executed the same commands.
@SuppressWarnings("deprecation") // a part of MissingParts is deprecated for users only
class RepairTest {
  /// Has no cached values.
  private static final class Member {
    final MemoryDisk disk = new MemoryDisk();
    final TestFiles files;
    final MemoryAccounts accounts;
    final PageMemory memory;
    final StoredChangeLog log;
    final KvStore store;

    /// @param pageBytes differs between the members, so their pages do, too
    Member(int pageBytes) {
      this(pageBytes, 50, 0);
    }

    Member(int pageBytes, int writeBytes, long cacheBytes) {
      this(pageBytes, writeBytes, cacheBytes, 1000);
    }

    Member(int pageBytes, int writeBytes, long cacheBytes, long segmentBytes) {
      try {
        files = new TestFiles(disk);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
      files.areOnlyCopy = false;
      accounts =
          new MemoryAccounts(MemoryTable.ofHeap(1L << 30).with(Share.CACHES, 4L * cacheBytes));
      memory = new PageMemory(accounts);
      log =
          new StoredChangeLog(
              new StoreOptions(pageBytes, writeBytes, segmentBytes, 1 << 20, 0), memory, files);
      store = new KvStore(log);
    }

    void emptyCaches() {
      Account loan = accounts.of(Share.CACHES).part();
      loan.add(loan.bytesMax());
      memory.trimCaches();
      loan.close();
    }

    void maintain() {
      do {
        while (store.continueCompaction()) {}
      } while (files.proceed());
    }

    /// The file of a segment.
    StateFile file(int segment) {
      return Objects.requireNonNull(log.segments().get(segment).stored()).part().file();
    }

    /// Flips a byte in the middle page of a segment.
    StateFile damage(int segment) {
      return damage(file(segment));
    }

    /// Flips a byte in the middle page of a file, or in the middle of a file without pages.
    StateFile damage(StateFile damaged) {
      int middle =
          log.segments().stream()
              .filter(segment -> segment.isIn(damaged.name()))
              .findFirst()
              .map(segment -> (int) segment.index().offset(segment.writtenPages() / 2) + 20)
              .orElse(disk.content(damaged.name()).length / 2);
      damage(damaged, middle);
      return damaged;
    }

    void damage(StateFile file, int at) {
      byte[] content = disk.content(file.name());
      content[at] ^= 1;
      disk.put(file.name(), content);
    }

    List<LoggedChange> history() {
      List<LoggedChange> changes = new ArrayList<>();
      Iterator<LoggedChange> all = store.compactRevision() < 0 ? log.view().from(0) : needed();
      all.forEachRemaining(changes::add);
      return changes;
    }

    private Iterator<LoggedChange> needed() {
      return log.view().from(store.compactRevision() + 1);
    }
  }

  private final Member one = new Member(128);
  private final Member two = new Member(200);
  private final Member three = new Member(300);
  private final List<Member> members = List.of(one, two, three);

  private void fill(long seed) {
    members.forEach(member -> fill(member, seed, 0));
  }

  /// @param other the revision in which the value is longer than on the other members; 0 for none
  private static void fill(Member member, long seed, long other) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 300; i++) {
      Bytes key = Bytes.utf8("key" + random.nextInt(100));
      if (random.nextInt(8) == 0) {
        member.store.apply(new Command.DeleteRange(key, Bytes.EMPTY, false));
      } else {
        int length = random.nextInt(80) + (member.store.revision() + 1 == other ? 1 : 0);
        member.store.apply(new Command.Put(key, Bytes.wrap(new byte[length])));
      }
      member.maintain();
    }
  }

  private static void compact(Member member) {
    member.store.apply(new Command.Compact(member.store.revision(), false));
    member.maintain();
  }

  @Test
  void each_member_gets_its_values_from_the_others() {
    fill(1);
    List<LoggedChange> all = one.history();
    for (int i = 0; i < members.size(); i++) {
      members.get(i).damage(3 * i + 1);
    }
    for (Member member : members) {
      assertThatThrownBy(member::history).isInstanceOf(UnavailableValueException.class);
      member.maintain();
      for (Member other : members) {
        if (other != member) {
          member.files.fetchFrom(other.log);
        }
      }
      assertThat(member.history()).isEqualTo(all);
    }
  }

  /// The changes after the last page of a file are in a page that has no file yet.
  @Test
  void the_last_page_gets_only_its_own_changes() {
    fill(1);
    Segment last = one.log.segments().getLast();
    one.damage(
        last.stored().part().file(), (int) last.index().offset(last.writtenPages() - 1) + 20);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    assertThat(one.files.fetchFrom(two.log)).isTrue();
    one.maintain();
    assertThat(one.history()).isEqualTo(two.history());
  }

  /// But for those that it has: the others could replace their files by ones without them, and this
  /// member its state by one of theirs.
  @Test
  void a_member_that_is_behind_answers_with_what_it_has() throws Exception {
    KvStateMachine state = new KvStateMachine(StoreOptions.DEFAULT, PageMemory.withCaches(0));
    state.store().apply(new Command.Put(Bytes.utf8("key"), Bytes.EMPTY));
    ChangeId here = new ChangeId(state.store().revision(), 0);
    PartQuestion both = new PartQuestion(List.of(here, new ChangeId(here.revision() + 1, 0)));
    PartQuestion one = new PartQuestion(List.of(here));
    assertThat(state.part(both.encode()).call())
        .isEqualTo(state.part(one.encode()).call())
        .isNotEqualTo(Bytes.EMPTY);
  }

  /// It will make them with its log. If they are damaged then, a restart could make them again.
  @Test
  void a_member_does_not_answer_for_later_changes() {
    KvStateMachine state = new KvStateMachine(StoreOptions.DEFAULT, PageMemory.withCaches(0));
    Bytes question = new Encoder().varint(state.store().revision() + 1).varint(0).toBytes();
    assertThatThrownBy(() -> state.part(question).call())
        .isInstanceOf(UnavailableStateException.class);
    state.store().apply(new Command.Put(Bytes.utf8("key"), Bytes.EMPTY));
    assertThat(state.part(question)).isNotNull();
  }

  /// A missing file counts as one damaged page.
  @Test
  void an_answer_fits_into_a_message() {
    Encoder question = new Encoder();
    for (int i = 0; i < 100; i++) {
      one.store.apply(new Command.Put(Bytes.utf8("key" + i), Bytes.wrap(new byte[10_000])));
      question.varint(one.store.revision()).varint(0);
    }
    Bytes answer = TestFiles.answer(one.log, question.toBytes());
    assertThat(answer.length()).isBetween(200_000, 300_000);
  }

  /// A power loss may come at any time.
  @Test
  void a_damaged_file_is_released_when_its_replacement_is_durable() throws IOException {
    fill(1);
    StateFile damaged = one.damage(2);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    assertThat(one.files.fetchFrom(two.log)).isTrue();
    do {
      one.store.continueCompaction();
      boolean isNeeded =
          one.log.segments().stream()
              .anyMatch(segment -> segment.stored().part().file() == damaged);
      assertThat(one.files.released.contains(damaged)).isEqualTo(!isNeeded);
    } while (one.files.proceed());
    assertThat(one.files.released).contains(damaged);
    assertThat(one.files.requestedSnapshots).isPositive();
    assertThat(one.history()).isEqualTo(two.history());
  }

  @Test
  void a_damaged_file_is_replaced_the_day_after_the_disk_was_full() {
    fill(1);
    StateFile damaged = one.damage(2);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    assertThat(one.files.fetchFrom(two.log)).isTrue();
    one.disk.limit(one.disk.used());
    one.maintain();
    one.disk.limit(Long.MAX_VALUE);
    assertThat(one.files.released).doesNotContain(damaged);
    one.log.checkFiles(Optional.empty());
    one.maintain();
    assertThat(one.files.released).contains(damaged);
  }

  /// The files of a dropped keyspace are deleted when its background work has ended.
  @Test
  void a_check_of_the_files_ends_when_the_keyspace_is_dropped() {
    fill(1);
    members.forEach(member -> member.log.checkFiles(Optional.empty()));
    one.log.changedPages().close();
    members.forEach(member -> member.files.finish());
    assertThat(one.log.health().checkedBytes()).isZero();
    assertThat(two.log.health().checkedBytes()).as("not dropped").isPositive();
  }

  @Test
  void cleaning_ends_when_the_keyspace_is_dropped() {
    assertThat(filesCreatedByCleaning(new Member(128), false)).isPositive();
    assertThat(filesCreatedByCleaning(new Member(128), true)).isZero();
  }

  private static int filesCreatedByCleaning(Member member, boolean isDropped) {
    fill(member, 1, 0);
    member.store.apply(new Command.Compact(member.store.revision(), false));
    while (member.store.continueCompaction()) {}
    int created = member.disk.count(Kind.CREATE);
    if (isDropped) {
      member.log.changedPages().close();
    }
    member.files.finish();
    return member.disk.count(Kind.CREATE) - created;
  }

  /// Commands that need the value wait for that, so the log does not grow.
  @Test
  void a_missing_value_is_recorded_when_the_disk_has_room_again() {
    fill(1);
    one.damage(9);
    one.disk.limit(one.disk.used());
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    for (int round = 0; round < 20; round++) {
      one.maintain();
      assertThat(one.files.missing.question()).isPresent();
      assertThat(one.files.missing.isMissingForGood()).isFalse();
      one.files.missing.notFoundWithout(List.of());
    }
    one.disk.limit(Long.MAX_VALUE);
    for (int round = 0; round < 3; round++) {
      one.files.missing.notFoundWithout(List.of());
      one.maintain();
      assertThat(one.files.missing.question()).isPresent();
    }
    assertThat(one.files.missing.isMissingForGood()).isTrue();
  }

  /// Nothing else is written meanwhile.
  @Test
  void a_repaired_file_is_replaced_the_day_after_there_was_no_room_for_the_keys() {
    fill(1);
    StateFile damaged = one.damage(9);
    one.disk.limit(one.disk.used());
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    assertThat(one.files.fetchFrom(two.log)).isTrue();
    one.maintain();
    one.disk.limit(Long.MAX_VALUE);
    one.log.checkFiles(Optional.empty());
    one.maintain();
    assertThat(one.files.released).contains(damaged);
  }

  /// The last pages of a complete segment wait in memory until there is enough for a write.
  @Test
  void a_repair_does_not_wait_for_more_changes() {
    Member idle = new Member(128, 600, 0);
    while (idle.log.segments().size() < 2) {
      for (Member member : List.of(idle, two)) {
        member.store.apply(new Command.Put(Bytes.utf8("key"), Bytes.wrap(new byte[50])));
        member.maintain();
      }
    }
    assertThat(idle.log.segments().getFirst().isSealed()).isFalse();
    idle.damage(0);
    assertThatThrownBy(idle::history).isInstanceOf(UnavailableValueException.class);
    idle.store.continueCompaction(); // begins to look for what is needed of the page
    while (idle.files.missing.question().isEmpty()) {
      assertThat(idle.files.proceed()).isTrue();
    }
    assertThat(idle.files.fetchFrom(two.log)).isTrue();
    idle.files.finish(); // a command that waits for the page is tried again after this
    assertThat(idle.history()).isEqualTo(two.history());
  }

  /// A view from before the repair may need what was compacted since.
  @Test
  void an_earlier_view_does_not_take_a_repaired_page_for_complete() {
    fill(1);
    LogView earlier = one.log.view();
    one.damage(1);
    compact(one);
    assertThatThrownBy(() -> earlier.from(0).forEachRemaining(_ -> {}))
        .isInstanceOf(RuntimeException.class);
    one.maintain();
    one.files.fetchFrom(two.log);
    one.maintain();
    assertThatThrownBy(() -> earlier.from(0).forEachRemaining(_ -> {}))
        .isInstanceOf(UnavailableValueException.class);
  }

  /// The other one may have an older version of the key, or another history.
  @Test
  void only_the_same_version_is_taken() {
    fill(1);
    Member other = new Member(128);
    for (int i = 0; i < 300; i++) {
      other.store.apply(new Command.Put(Bytes.utf8("key" + i % 100), Bytes.wrap(new byte[200])));
      other.maintain();
    }
    one.damage(1);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    assertThat(one.files.fetchFrom(other.log)).isFalse();
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    assertThat(one.files.fetchFrom(two.log)).isTrue();
    assertThat(one.history()).isEqualTo(two.history());
  }

  /// The page can leave the cache before it is in another file.
  @Test
  void others_get_values_of_a_damaged_page_that_was_in_memory() {
    Member caching = new Member(200, 50, 1 << 20);
    fill(two, 1, 0);
    fill(caching, 1, 0);
    two.damage(1);
    caching.damage(1);
    assertThatThrownBy(two::history).isInstanceOf(UnavailableValueException.class);
    two.maintain();
    caching.log.checkFiles(Optional.empty());
    caching.files.finish();
    caching.store.continueCompaction();
    caching.emptyCaches();
    assertThat(two.files.fetchFrom(caching.log)).isTrue();
  }

  @Test
  void cached_values_repair_their_damaged_page() {
    Member caching = new Member(200, 50, 1 << 20);
    fill(two, 1, 0);
    fill(caching, 1, 0);
    caching.emptyCaches();
    Segment segment = caching.log.segments().get(1);
    for (int i = 0; i < segment.count(); i++) {
      var _ = caching.log.view().read(segment.first(i).revision(), segment.first(i).sub());
    }
    StateFile damaged = caching.damage(1);
    caching.log.checkFiles(Optional.empty());
    caching.maintain();
    assertThat(caching.files.missing.question()).isEmpty();
    assertThat(caching.files.released).contains(damaged);
    assertThat(caching.history()).isEqualTo(two.history());
  }

  /// A reader finds the damage, and the node's thread asks the others before the reader goes on.
  @Test
  void a_value_stays_lost_if_that_is_decided_while_its_damage_is_reported() {
    fill(1);
    one.damage(9);
    one.files.meanwhile =
        () -> {
          one.maintain();
          assertThat(one.files.missing.question()).isPresent();
          one.files.missing.notFound(true);
        };
    assertThatThrownBy(one::history).isInstanceOf(LostValueException.class);
    assertThatThrownBy(one::history).isInstanceOf(LostValueException.class);
  }

  @Test
  void a_late_answer_repairs_what_was_asked_for_before() {
    fill(1);
    Bytes first = questionAfterDamage(9);
    Bytes second = questionAfterDamage(3);
    assertThat(second).isNotEqualTo(first);
    one.files.missing.answeredLate(TestFiles.answer(two.log, first));
    assertThat(one.files.missing.question()).contains(second);
    one.files.missing.answered(TestFiles.answer(two.log, second));
    assertThat(one.files.missing.question()).isEmpty();
    assertThat(one.history()).isEqualTo(two.history());
  }

  /// All members have executed commands without it.
  @Test
  void a_late_answer_does_not_bring_back_a_lost_value() {
    fill(1);
    Bytes question = questionAfterDamage(9);
    one.files.missing.lost(1);
    one.files.missing.answeredLate(TestFiles.answer(two.log, question));
    one.files.missing.answered(TestFiles.answer(two.log, question));
    assertThatThrownBy(one::history).isInstanceOf(LostValueException.class);
  }

  private Bytes questionAfterDamage(int segment) {
    one.damage(segment);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    return one.files.missing.question().orElseThrow();
  }

  /// It has soon executed more commands than they.
  @Test
  void the_first_member_that_does_without_a_value_tells_the_others() {
    Member other = new Member(128);
    for (Member member : List.of(one, other)) {
      fill(member, 1, 0);
      member.damage(9);
      assertThatThrownBy(member::history).isInstanceOf(UnavailableValueException.class);
      member.maintain();
    }
    assertThat(one.files.fetchFrom(other.log)).isFalse();
    assertThat(one.files.missing.lostElsewhere()).isEqualTo(Long.MAX_VALUE);
    record(one);
    one.files.missing.lost(17);
    one.files.missing.lost(20);
    Bytes question = other.files.missing.question().orElseThrow();
    other.files.missing.answeredLate(TestFiles.answer(one.log, question));
    assertThat(other.files.missing.lostElsewhere()).isEqualTo(Long.MAX_VALUE);
    assertThat(other.files.fetchFrom(one.log)).isFalse();
    assertThat(other.files.missing.lostElsewhere()).isEqualTo(17);
  }

  /// Nobody has what this member misses, and its files say so.
  private static void record(Member member) {
    int rounds = 0;
    while (!member.files.missing.isMissingForGood() && rounds < 10) {
      member.files.missing.notFoundWithout(List.of());
      member.maintain();
      assertThat(member.files.missing.question()).isPresent();
      rounds++;
    }
    assertThat(rounds).as("the page is read again before").isBetween(4, 9);
  }

  /// Such as one that was reset. Nobody else has the value.
  @Test
  void a_disk_that_fails_for_a_moment_loses_nothing() {
    fill(1);
    String file = one.file(9).name();
    byte[] intact = one.disk.content(file).clone();
    one.damage(9);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    for (int round = 0; round < 10; round++) {
      if (round == 2) {
        one.disk.put(file, intact);
      }
      if (one.files.missing.question().isPresent()) {
        one.files.missing.notFoundWithout(List.of());
      }
      one.maintain();
    }
    assertThat(one.history()).isEqualTo(two.history());
    assertThat(one.files.missing.question()).isEmpty();
  }

  /// A new member requests it, and the disk may be able to read it again.
  @Test
  void a_damaged_file_is_not_replaced_at_once_for_another_member() {
    fill(1);
    one.files.areOnlyCopy = true;
    StateFile damaged = one.damage(9);
    assertThatThrownBy(one::history).isInstanceOf(LostValueException.class);
    one.maintain();
    assertThat(one.files.missing.question()).isPresent();
    one.log.checkFiles(Optional.of(damaged.name()));
    one.maintain();
    assertThat(one.files.released).doesNotContain(damaged);
    one.files.missing.notFoundWithout(List.of());
    one.log.checkFiles(Optional.of(damaged.name()));
    one.maintain();
    assertThat(one.files.released).doesNotContain(damaged);
  }

  /// The others have them only later, and may be replaced then.
  @Test
  void values_that_arrive_after_their_page_was_given_up_become_durable() throws IOException {
    Member member = new Member(400, 400, 0); // several changes in each page
    fill(member, 1, 0);
    fill(two, 1, 0);
    member.damage(0);
    assertThatThrownBy(member::history).isInstanceOf(UnavailableValueException.class);
    member.maintain();
    assertThat(member.files.missing.question()).isPresent();
    record(member);
    Bytes question = member.files.missing.question().orElseThrow();
    List<ChangeId> wanted = PartQuestion.decode(question).changes();
    assertThat(wanted).hasSizeGreaterThan(1);
    Bytes some = new PartQuestion(wanted.subList(1, wanted.size())).encode();
    member.files.missing.answered(TestFiles.answer(two.log, some));
    assertThat(member.files.missing.question()).isPresent();
    member.files.missing.notFoundWithout(List.of());
    member.maintain();
    assertThat(lostRevisions(restartedLog(member))).containsExactly(wanted.getFirst().revision());
  }

  @Test
  void a_server_without_others_keeps_a_damaged_file() {
    fill(1);
    one.files.areOnlyCopy = true;
    String file = one.file(9).name();
    byte[] intact = one.disk.content(file).clone();
    StateFile damaged = one.damage(9);
    assertThatThrownBy(one::history).isInstanceOf(LostValueException.class);
    for (int round = 0; round < 30; round++) {
      one.maintain();
      if (round == 20) {
        assertThat(one.files.released).doesNotContain(damaged);
        one.disk.put(file, intact);
      }
      if (one.files.missing.question().isPresent()) {
        one.files.missing.notFoundWithout(List.of());
      }
    }
    assertThat(one.history()).isEqualTo(two.history());
  }

  /// The disk can read the page again after a restart.
  @Test
  void a_lost_value_does_not_come_back_from_the_disk() throws IOException {
    fill(1);
    String file = one.file(9).name();
    byte[] intact = one.disk.content(file).clone();
    one.damage(9);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    Bytes question = one.files.missing.question().orElseThrow();
    assertThatThrownBy(() -> one.log.part(question, Long.MAX_VALUE).call())
        .as("it may have the value later")
        .isInstanceOf(UnavailableStateException.class);
    record(one);
    assertThat(TestFiles.answer(one.log, question)).isEqualTo(Bytes.EMPTY);
    one.files.missing.lost(1);
    Set<Long> lost = lostRevisions(one.log);
    assertThat(lost).isNotEmpty();
    one.disk.put(file, intact);
    assertThat(lostRevisions(restartedLog())).isEqualTo(lost);
  }

  /// Another member cannot get a damaged file.
  @Test
  void a_file_with_lost_values_is_replaced_when_another_member_needs_it() throws IOException {
    fill(1);
    StateFile damaged = one.damage(9);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    assertThat(one.files.missing.question()).isPresent();
    one.files.missing.lost(1);
    Set<Long> lost = lostRevisions(one.log);
    assertThat(lost).isNotEmpty();
    one.log.checkFiles(Optional.of(damaged.name()));
    one.maintain();
    assertThat(one.files.released).contains(damaged);
    assertThat(one.files.requestedSnapshots).isPositive();
    assertThat(lostRevisions(one.log)).isEqualTo(lost);
    assertThat(one.log.health().lostKeys()).isNotEmpty();
    assertThat(lostRevisions(restartedLog())).isEqualTo(lost);
    damageIndexes();
    assertThat(lostRevisions(restartedLog())).isEqualTo(lost);
    assertThat(one.files.missing.question()).isEmpty();
  }

  /// That member may be the one whose answer is awaited. It asks for the value, too.
  @Test
  void a_file_with_missing_values_is_replaced_before_they_are_lost() throws IOException {
    fill(1);
    StateFile damaged = one.damage(9);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    assertThat(one.files.missing.question()).isPresent();
    one.log.checkFiles(Optional.of(damaged.name()));
    one.maintain();
    assertThat(one.files.released).as("others may have them").doesNotContain(damaged);
    one.files.missing.undecided(List.of(new NodeId(2)));
    one.files.missing.notFoundWithout(List.of(new NodeId(3)));
    assertThat(one.log.health().missingKeys()).isNotEmpty();
    assertThat(one.log.health().awaitedMembers()).containsExactly(new NodeId(3));
    assertThat(one.log.health().undecidedMembers()).containsExactly(new NodeId(2));
    one.log.checkFiles(Optional.of(damaged.name()));
    one.maintain();
    assertThat(one.files.released).as("member 3 may have them").doesNotContain(damaged);
    record(one);
    assertThat(one.files.released).contains(damaged);
    StoredChangeLog fetched = restartedLog();
    assertThatThrownBy(() -> fetched.view().from(0).forEachRemaining(_ -> {}))
        .isInstanceOf(UnavailableValueException.class);
    assertThat(one.files.fetchFrom(two.log)).isTrue();
    assertThat(one.history()).isEqualTo(two.history());
  }

  /// A page may also have had deletions that a start needs until the keys were copied twice. Only
  /// the replacement of a complete file waits for that.
  @Test
  void a_file_with_lost_values_is_not_cleaned_before_it_is_replaced() {
    StateFile damaged = loseFirstPage();
    Segment last = one.log.segments().getLast();
    assertThat(last.isSealed()).isFalse();
    one.log.checkFiles(Optional.of(damaged.name()));
    compact(one);
    assertThat(last.isSealed()).isTrue();
    assertThat(one.files.released).doesNotContain(damaged);
    one.log.checkFiles(Optional.of(damaged.name()));
    one.maintain();
    assertThat(one.files.released).contains(damaged);
  }

  /// Returns the file, which is not complete yet.
  private StateFile loseFirstPage() {
    one.store.apply(new Command.Put(Bytes.utf8("needed"), Bytes.EMPTY));
    for (int i = 0; i < 6; i++) {
      one.store.apply(new Command.Put(Bytes.utf8("key"), Bytes.wrap(new byte[50])));
    }
    one.maintain();
    StateFile damaged = one.file(0);
    one.damage(damaged, 30);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.store.continueCompaction(); // begins to look for what is needed of the page
    while (one.files.missing.question().isEmpty()) {
      assertThat(one.files.proceed()).isTrue();
    }
    one.files.missing.lost(1);
    return damaged;
  }

  /// Then the page with the lost values is the last one before the copy of the keys ends.
  @Test
  void a_start_needs_no_lost_values_before_changes_that_were_cleaned_away() throws IOException {
    StateFile damaged = loseFirstPage();
    one.maintain();
    one.log.checkFiles(Optional.of(damaged.name()));
    one.maintain();
    assertThat(one.files.released).contains(damaged);
    assertThatThrownBy(one::history)
        .isInstanceOf(LostValueException.class)
        .hasCauseInstanceOf(DamagedSnapshotException.class);
    for (int i = 0; i < 50; i++) {
      one.store.apply(new Command.Put(Bytes.utf8("key"), Bytes.wrap(new byte[50])));
      one.store.apply(new Command.Compact(one.store.revision(), false));
      do {
        while (one.store.continueCompaction()) {}
        assertThat(restarted().view().count()).isEqualTo(one.store.view().count());
      } while (one.files.proceed());
    }
  }

  private Set<Long> lostRevisions(StoredChangeLog log) {
    Set<Long> lost = new TreeSet<>();
    for (LoggedChange change : two.history()) {
      long revision = change.kv().modRevision();
      try {
        assertThat(log.view().read(revision, change.sub())).isEqualTo(change.kv());
      } catch (LostValueException | UnavailableValueException _) {
        lost.add(revision);
      }
    }
    return lost;
  }

  private void damageIndexes() {
    for (Segment segment : one.log.segments()) {
      if (segment.isSealed()) {
        StateFile file = segment.stored().part().file();
        one.damage(file, one.disk.content(file.name()).length - 1);
      }
    }
  }

  @Test
  void the_rest_of_a_page_with_a_lost_value_is_served() {
    fill(1);
    three.damage(9);
    assertThatThrownBy(three::history).isInstanceOf(UnavailableValueException.class);
    three.maintain();
    Bytes question = three.files.missing.question().orElseThrow();
    long lost = Decoder.of(question, IllegalArgumentException::new).varint();
    Member other = new Member(128);
    fill(other, 1, lost);
    assertThat(three.files.fetchFrom(other.log)).isFalse();
    for (LoggedChange change : one.history()) {
      long revision = change.kv().modRevision();
      if (revision != lost) {
        assertThat(three.log.view().read(revision, 0)).as("at once").isEqualTo(change.kv());
      }
    }
    three.files.missing.notFound(true);
    for (LoggedChange change : one.history()) {
      long revision = change.kv().modRevision();
      if (revision == lost) {
        assertThat(three.log.health().lostKeys()).containsExactly(change.kv().key());
        assertThatThrownBy(() -> three.log.view().read(revision, 0))
            .isInstanceOf(LostValueException.class);
      } else {
        assertThat(three.log.view().read(revision, 0)).isEqualTo(change.kv());
      }
    }
  }

  /// A question is limited, and may not name all that is missing.
  @Test
  void only_values_that_the_others_were_asked_for_are_lost() {
    Member damaged = new Member(4 << 10);
    Member other = new Member(4 << 10);
    int lost = 260;
    for (int i = 0; i < lost + 20; i++) {
      Bytes key = Bytes.utf8("key" + i);
      damaged.store.apply(new Command.Put(key, Bytes.wrap(new byte[1000])));
      other.store.apply(new Command.Put(key, Bytes.wrap(new byte[i < lost ? 999 : 1000])));
      damaged.maintain();
      other.maintain();
    }
    for (int i = 0; i < damaged.log.status().files(); i++) {
      damaged.damage(i);
    }
    damaged.log.checkFiles(Optional.empty());
    damaged.maintain();
    assertThat(damaged.files.fetchFrom(other.log)).isFalse();
    damaged.files.missing.notFound(true);
    for (int i = lost; i < lost + 10; i++) {
      long revision = i + 2;
      assertThatThrownBy(() -> damaged.log.view().read(revision, 0))
          .isInstanceOf(UnavailableValueException.class);
    }
    assertThat(damaged.files.fetchFrom(other.log)).isTrue();
    for (int i = lost; i < lost + 10; i++) {
      assertThat(damaged.log.view().read(i + 2, 0)).isEqualTo(other.log.view().read(i + 2, 0));
    }
  }

  /// Otherwise the same member would be asked again and again, and never the next one.
  @Test
  void a_question_stays_the_same_until_something_is_found() {
    fill(1);
    for (int i = 0; i < one.log.status().files(); i++) {
      one.damage(i);
    }
    one.log.checkFiles(Optional.empty());
    one.maintain();
    assertThat(one.log.health().damagedPages()).isGreaterThan(16);
    Optional<Bytes> question = one.files.missing.question();
    one.store.continueCompaction();
    assertThat(one.files.missing.question()).isEqualTo(question);
  }

  /// A missing file counts as one damaged page. All of it at once would take the node's thread too
  /// long, and the others know only a question that they were asked before.
  @Test
  void a_missing_file_is_fetched_in_equal_steps() {
    Member damaged = new Member(4 << 10, 50, 0, 1 << 20);
    for (int i = 0; i < 2500; i++) {
      damaged.store.apply(new Command.Put(Bytes.utf8("key" + i), Bytes.EMPTY));
      two.store.apply(new Command.Put(Bytes.utf8("key" + i), Bytes.EMPTY));
    }
    damaged.maintain();
    damaged.disk.put(damaged.file(0).name(), new byte[0]);
    damaged.log.checkFiles(Optional.empty());
    damaged.maintain();
    List<Bytes> questions = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      questions.add(damaged.files.missing.question().orElseThrow());
      damaged.files.missing.notFoundWithout(List.of(new NodeId(2)));
    }
    assertThat(questions).allMatch(question -> question.length() < 5000);
    assertThat(Set.copyOf(questions)).hasSize(3);
    damaged.files.missing.lost(1);
    assertThatThrownBy(damaged::history)
        .as("others may have the rest")
        .isInstanceOf(UnavailableValueException.class);
    for (int i = 0; i < 2; i++) {
      assertThat(damaged.files.missing.question()).isPresent();
      damaged.files.missing.lost(1);
    }
    assertThatThrownBy(damaged::history).isInstanceOf(LostValueException.class);
    assertThat(damaged.files.missing.question()).isEmpty();
  }

  /// A learner that was down may have the value, and has to execute the same commands from now on.
  @Test
  void a_value_is_not_lost_any_more_when_another_member_votes() {
    fill(1);
    one.files.areOnlyCopy = true;
    one.damage(9);
    assertThatThrownBy(one::history).isInstanceOf(LostValueException.class);
    one.maintain();
    assertThat(one.files.missing.question()).isPresent();
    one.files.missing.notFoundWithout(List.of(new NodeId(2)));
    one.files.areOnlyCopy = false;
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    assertThat(one.files.fetchFrom(two.log)).isTrue();
    assertThat(one.history()).isEqualTo(two.history());
  }

  @Test
  void what_nobody_has_is_lost_until_its_keys_are_written_again() {
    fill(1);
    StateFile damaged = one.damage(10);
    assertThatThrownBy(one::history).isInstanceOf(UnavailableValueException.class);
    one.maintain();
    assertThat(one.files.fetchFrom(new Member(128).log)).isFalse();
    one.files.missing.notFound(true);
    assertThatThrownBy(one::history).isInstanceOf(LostValueException.class);
    compact(one);
    assertThat(one.files.released).doesNotContain(damaged);
    for (int i = 0; i < 100; i++) {
      one.store.apply(new Command.Put(Bytes.utf8("key" + i), Bytes.EMPTY));
    }
    compact(one);
    assertThat(one.files.released).contains(damaged);
    List<KeyValue> left = one.history().stream().map(LoggedChange::kv).toList();
    assertThat(left).isEmpty();
    assertThat(one.files.missing.question()).isEmpty();
  }

  /// Nobody reads the values.
  @Test
  void a_check_finds_damage_anywhere() {
    fill(1);
    List<StateFile> damaged = new ArrayList<>();
    for (int i = 0; i < one.files.created.size(); i++) {
      if (!one.files.released.contains(one.files.created.get(i))) {
        damaged.add(one.damage(one.files.created.get(i)));
      }
    }
    assertThat(damaged).hasSizeGreaterThan(3);
    one.log.checkFiles(Optional.empty());
    one.maintain();
    assertThat(one.files.fetchFrom(two.log)).isTrue();
    one.maintain();
    assertThat(one.files.released).containsAll(damaged);
    one.log.checkFiles(Optional.empty());
    one.maintain();
    assertThat(one.log.health().damagedPages()).isZero();
    assertThat(one.log.health().checkedBytes()).isEqualTo(one.log.health().bytes());
    assertThat(one.log.health().lastCheck()).isPresent();
  }

  private StoredChangeLog restartedLog() throws IOException {
    return restartedLog(one);
  }

  private static StoredChangeLog restartedLog(Member member) throws IOException {
    StateView view = new StateView(member.store, member.log, new KvStateMachine.Listener() {});
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    view.saveTo(out);
    StoredChangeLog log =
        new StoredChangeLog(StoreOptions.DEFAULT, PageMemory.withCaches(0), member.files);
    var _ = SavedLog.read(new ByteArrayInputStream(out.toByteArray()), view.files(), log);
    return log;
  }

  private KvStore restarted() throws IOException {
    StateView view = new StateView(one.store, one.log, new KvStateMachine.Listener() {});
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    view.saveTo(out);
    KvStateMachine state = new KvStateMachine();
    state.useFiles(one.files);
    state.load(new ByteArrayInputStream(out.toByteArray()), view.files()).run();
    return state.store();
  }
}
