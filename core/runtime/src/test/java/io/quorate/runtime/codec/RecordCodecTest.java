package io.quorate.runtime.codec;

import static io.quorate.runtime.codec.Malformations.decodesOrRefuses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.bytes.Parcel;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.paxos.PaxosWrite;
import io.quorate.protocol.paxos.Proposal;
import io.quorate.protocol.paxos.ProposalNumber;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.RaftState;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.protocol.zab.ZabWrite;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.LogRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecordCodecTest {
  private static final List<HostPort> ADDRESSES =
      List.of(new HostPort("a.example", 2380), new HostPort("::1", 65535, true));

  private static final long GROUP = 7;
  private static final Configuration MEMBERS =
      Configuration.of(List.of(new NodeId(1), new NodeId(2), new NodeId(-3)))
          .withLearners(List.of(new NodeId(4)));
  private static final SnapshotHead BASE = new SnapshotHead(4, 10, MEMBERS);
  private static final HardState VOTED = new HardState(5, Optional.of(new NodeId(-2)));
  private static final HardState NOT_VOTED = new HardState(Long.MAX_VALUE, Optional.empty());

  private static final Bytes NAME = Bytes.utf8("register");
  private static final ProposalNumber NUMBER = new ProposalNumber(7, new NodeId(-1));
  private static final PaxosWrite TRIED = new PaxosWrite.NumberUsed(NUMBER);
  private static final PaxosWrite PROMISED = new PaxosWrite.Promised(NUMBER);
  private static final PaxosWrite ACCEPTED =
      new PaxosWrite.Accepted(new Proposal(NUMBER, Bytes.utf8("value")));

  private static final Ballot BALLOT = new Ballot(7, new NodeId(-1));
  private static final List<MultiPaxosRecord> PAXOS_FACTS =
      List.of(
          new MultiPaxosRecord.LogStarted(BASE, true),
          new MultiPaxosRecord.Promised(BALLOT),
          new MultiPaxosRecord.AcceptedValues(
              List.of(
                  new Accepted(11, BALLOT, new Value(5, new Content.NoOp(5))),
                  new Accepted(13, BALLOT, new Value(0, new Content.Empty())))),
          new MultiPaxosRecord.Chosen(11, 10, false));

  private static final TransactionId TRANSACTION = new TransactionId(new NodeId(-1), 3, 17);

  private static final Mark MARK = new Mark(3, -4, 500);
  private static final Lineage LINEAGE =
      Lineage.FIRST
          .recovered(-9)
          .with(new Lineage.Founders(1, 3, -8, 77))
          .after(MARK)
          .with(Lineage.Standing.ROLLED_BACK);

  private final RecordCodec codec = new RecordCodec();

  /// Everything that a node writes: a record of each type, and more where the content decides.
  private List<LogRecord> records() {
    List<LogRecord> records = new ArrayList<>();
    records.add(codec.encodeBase(GROUP, BASE));
    records.addAll(
        codec.encode(GROUP, new RaftWrite(Optional.of(VOTED), Optional.empty(), List.of())));
    records.addAll(
        codec.encode(GROUP, new RaftWrite(Optional.of(NOT_VOTED), Optional.empty(), List.of())));
    Entry opening = new Entry(5, 11, new Content.NoOp(5));
    records.addAll(
        codec.encode(
            GROUP,
            new RaftWrite(Optional.empty(), Optional.empty(), List.of(opening, entry(6, 12, 9)))));
    Content change = new Content.Membership(new RequestId(1, 2), MEMBERS);
    records.addAll(
        codec.encode(
            GROUP,
            new RaftWrite(Optional.empty(), Optional.empty(), List.of(new Entry(6, 13, change)))));
    records.addAll(codec.encode(GROUP, new MultiPaxosWrite(PAXOS_FACTS)));
    records.add(codec.encodeRegistersCreated(GROUP, MEMBERS));
    records.add(codec.encode(GROUP, NAME, TRIED));
    records.add(codec.encode(GROUP, NAME, PROMISED));
    records.add(codec.encode(GROUP, NAME, ACCEPTED));
    records.add(codec.encodeIncarnation(new NodeId(2), -77));
    records.add(codec.encodeAddresses(new NodeId(2), ADDRESSES));
    records.add(codec.encodeCommitted(TRANSACTION, List.of(new NodeId(2), new NodeId(1000))));
    records.add(codec.encodeCommitEnded(TRANSACTION));
    records.add(codec.encodeCommitsComplete(3));
    records.add(codec.encode(LINEAGE));
    records.add(codec.encodeMarks(Map.of(new NodeId(2), MARK)));
    return records;
  }

  @Test
  void every_record_is_decoded_to_what_was_encoded() {
    assertThat(decoded(records()))
        .containsExactly(
            new NodeRecord.RaftBase(GROUP, BASE),
            new NodeRecord.RaftHardState(GROUP, VOTED),
            new NodeRecord.RaftHardState(GROUP, NOT_VOTED),
            new NodeRecord.RaftEntries(
                GROUP, List.of(new Entry(5, 11, new Content.NoOp(5)), entry(6, 12, 9))),
            new NodeRecord.RaftEntries(
                GROUP,
                List.of(new Entry(6, 13, new Content.Membership(new RequestId(1, 2), MEMBERS)))),
            new NodeRecord.MultiPaxos(GROUP, PAXOS_FACTS.get(0)),
            new NodeRecord.MultiPaxos(GROUP, PAXOS_FACTS.get(1)),
            new NodeRecord.MultiPaxos(GROUP, PAXOS_FACTS.get(2)),
            new NodeRecord.MultiPaxos(GROUP, PAXOS_FACTS.get(3)),
            new NodeRecord.RegistersCreated(GROUP, MEMBERS),
            new NodeRecord.Register(GROUP, NAME, TRIED),
            new NodeRecord.Register(GROUP, NAME, PROMISED),
            new NodeRecord.Register(GROUP, NAME, ACCEPTED),
            new NodeRecord.PeerIncarnation(new NodeId(2), -77),
            new NodeRecord.PeerAddresses(new NodeId(2), ADDRESSES),
            new NodeRecord.TransactionCommitted(
                TRANSACTION, List.of(new NodeId(2), new NodeId(1000))),
            new NodeRecord.TransactionEnded(TRANSACTION),
            new NodeRecord.CommitsComplete(3),
            new NodeRecord.OwnLineage(LINEAGE),
            new NodeRecord.Marks(Map.of(new NodeId(2), MARK)));
  }

  @Test
  void the_encoding_does_not_change() throws IOException {
    GoldenFile.assertUnchanged(
        "log-records-1.txt",
        records().stream().map(each -> GoldenFile.bytes(each.content())).toList());
    GoldenFile.assertUnchanged(
        "snapshot-metadata-2.txt",
        List.of(
            new SnapshotMetadata(BASE, 5, -6).encode(),
            new SnapshotMetadata(BASE, 5, -6, new ChecksumScope(7, 8)).encode()));
  }

  /// Every release must read it, to name the release that a log needs.
  @Test
  void the_encoding_of_the_cluster_version_does_not_change() {
    LogRecord record = new LogRecord(9, 0, new Parcel(Bytes.wrap(new byte[] {0, 5, 1, 2})));
    StoredVersion version = new StoredVersion(new ClusterVersion(0, 5), new ClusterVersion(1, 2));
    assertThat(RecordCodec.decode(record)).isEqualTo(new NodeRecord.Version(version));
  }

  @Test
  void the_encoding_of_the_commit_index_does_not_change() {
    Bytes index = Bytes.wrap(new byte[] {0, 0, 0, 0, 0, 0, 1, 2});
    assertThat(RecordCodec.decode(new LogRecord(10, GROUP, new Parcel(index))))
        .isEqualTo(new NodeRecord.RaftCommit(GROUP, 258));
  }

  @Test
  void the_encoding_of_a_release_does_not_change() {
    Bytes content = Bytes.wrap(HexFormat.of().parseHex("%016x%016x%016x01".formatted(5, 3, 40)));
    assertThat(RecordCodec.decode(new LogRecord(11, GROUP, new Parcel(content))))
        .isEqualTo(new NodeRecord.GroupReleased(GROUP, new ForgottenLog(5, 3, 40), true));
  }

  /// A new protocol's writes fail here until they have records of their own. No node runs Zab.
  @Test
  void there_is_a_sample_of_every_kind() {
    assertThat(Write.class.getPermittedSubclasses())
        .containsExactlyInAnyOrder(
            RaftWrite.class, MultiPaxosWrite.class, PaxosWrite.class, ZabWrite.class);
    assertThat(records()).extracting(LogRecord::type).contains(1, 2, 3, 4, 16, 17, 32, 33, 34, 35);
    assertThatThrownBy(() -> decoded(List.of(new LogRecord(5, GROUP, new Parcel(Bytes.EMPTY)))))
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void a_write_of_nothing_has_no_record() {
    assertThat(codec.encode(GROUP, new RaftWrite(Optional.empty(), Optional.empty(), List.of())))
        .isEmpty();
  }

  /// The vote precedes the entries: no prefix of a write holds entries of a term that it does not.
  @Test
  void a_writes_term_is_recorded_before_its_entries() {
    List<LogRecord> records =
        codec.encode(
            GROUP, new RaftWrite(Optional.of(VOTED), Optional.empty(), List.of(entry(5, 11, 3))));
    assertThat(decoded(records))
        .containsExactly(
            new NodeRecord.RaftHardState(GROUP, VOTED),
            new NodeRecord.RaftEntries(GROUP, List.of(entry(5, 11, 3))));
  }

  /// A record must fit into a segment of the log.
  @Test
  void many_bytes_of_entries_are_several_records() {
    int mebibyte = 1 << 20;
    List<Entry> entries = new ArrayList<>();
    LongStream.rangeClosed(11, 50).forEach(index -> entries.add(entry(5, index, mebibyte / 4)));
    entries.add(entry(5, 51, 8 * mebibyte));
    entries.add(entry(5, 52, 1));
    List<LogRecord> records =
        codec.encode(GROUP, new RaftWrite(Optional.empty(), Optional.empty(), entries));
    assertThat(records)
        .hasSizeBetween(11, 13)
        .allSatisfy(
            record -> assertThat(record.content().encodedLength()).isLessThan(10 * mebibyte));
    List<Entry> together = new ArrayList<>();
    decoded(records).forEach(fact -> together.addAll(((NodeRecord.RaftEntries) fact).entries()));
    assertThat(together).isEqualTo(entries);
  }

  @Test
  void a_record_that_was_cut_anywhere_is_refused() {
    for (LogRecord record : records()) {
      Parcel whole = record.content();
      for (int length = 0; length < whole.head().length(); length++) {
        assertRefused(record, new Parcel(whole.head().slice(0, length), whole.payloads()));
      }
      for (int kept = 0; kept < whole.payloads().size(); kept++) {
        assertRefused(record, new Parcel(whole.head(), whole.payloads().subList(0, kept)));
      }
      List<Bytes> more = new ArrayList<>(whole.payloads());
      more.add(Bytes.utf8("one more"));
      assertRefused(record, new Parcel(whole.head(), more));
    }
  }

  @Test
  void extreme_numbers_are_refused_or_decoded_consistently() {
    for (LogRecord record : records()) {
      Parcel whole = record.content();
      for (int at = 0; at + 4 <= whole.head().length(); at++) {
        for (int value : new int[] {Integer.MAX_VALUE, Integer.MIN_VALUE, -1, 0}) {
          byte[] head = whole.head().toArray();
          for (int i = 0; i < 4; i++) {
            head[at + i] = (byte) (value >> (24 - 8 * i));
          }
          decodesOrRefuses(
              new Parcel(Bytes.wrap(head), whole.payloads()),
              parcel -> reencodes(record.type(), parcel));
        }
      }
    }
  }

  @Test
  void random_bytes_are_refused_or_decoded_consistently() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 100_000; i++) {
      byte[] head = new byte[random.nextInt(60)];
      random.nextBytes(head);
      int type = random.nextInt(1, 7);
      List<Bytes> payloads = Collections.nCopies(random.nextInt(3), Bytes.utf8("p"));
      decodesOrRefuses(new Parcel(Bytes.wrap(head), payloads), parcel -> reencodes(type, parcel));
    }
  }

  /// A joining node does not know the members yet.
  @Test
  void a_new_group_may_have_no_known_members() {
    SnapshotHead nobody = RaftState.joining().snapshot();
    assertThat(decoded(List.of(codec.encodeBase(GROUP, nobody))))
        .containsExactly(new NodeRecord.RaftBase(GROUP, nobody));
  }

  @Test
  void members_without_a_voter_or_not_in_order_or_named_twice_are_refused() {
    List<List<List<Long>>> foundations =
        List.of(
            List.of(List.of(), List.of(), List.of(1L)),
            List.of(List.of(), List.of(1L), List.of()),
            List.of(List.of(1L, 1L), List.of(), List.of()),
            List.of(List.of(2L, 1L), List.of(), List.of()),
            List.of(List.of(1L), List.of(), List.of(1L)));
    for (List<List<Long>> foundation : foundations) {
      Encoder encoder = new Encoder().u64(0).u64(0).u64(0);
      for (List<Long> members : foundation) {
        encoder.u32(members.size());
        members.forEach(encoder::u64);
      }
      assertRefused(records().getFirst(), encoder.toParcel());
    }
    Parcel nobody =
        new Encoder().u64(1).u32(1).u64(1).u8(4).u64(1).u64(1).u32(0).u32(0).u32(0).toParcel();
    LogRecord entries =
        codec
            .encode(
                GROUP, new RaftWrite(Optional.empty(), Optional.empty(), List.of(entry(1, 1, 1))))
            .getFirst();
    assertRefused(entries, nobody);
  }

  private boolean reencodes(int type, Parcel parcel) {
    NodeRecord fact = decoded(List.of(new LogRecord(type, GROUP, parcel))).getFirst();
    List<LogRecord> again =
        switch (fact) {
          case NodeRecord.RaftBase(_, var head) -> List.of(codec.encodeBase(GROUP, head));
          case NodeRecord.RaftHardState(_, var state) ->
              codec.encode(GROUP, new RaftWrite(Optional.of(state), Optional.empty(), List.of()));
          case NodeRecord.RaftEntries(_, var entries) ->
              codec.encode(GROUP, new RaftWrite(Optional.empty(), Optional.empty(), entries));
          case NodeRecord.MultiPaxos(_, var paxos) -> List.of(codec.encode(GROUP, paxos));
          case NodeRecord.RaftCommit(_, var index) -> List.of(codec.encodeRaftCommit(GROUP, index));
          case NodeRecord.OwnLineage(var lineage) -> List.of(codec.encode(lineage));
          case NodeRecord.Version(var version) -> codec.encode(version);
          case NodeRecord.Marks(var byNode) -> List.of(codec.encodeMarks(byNode));
          case NodeRecord.GroupReleased release -> List.of(codec.encode(release));
          case NodeRecord.GroupDropped(var group) -> List.of(codec.encodeDropped(group));
          case NodeRecord.RegistersCreated(_, var acceptors) ->
              List.of(codec.encodeRegistersCreated(GROUP, acceptors));
          case NodeRecord.Register(_, var name, var write) ->
              List.of(codec.encode(GROUP, name, write));
          case NodeRecord.PeerIncarnation(var peer, var incarnation) ->
              List.of(codec.encodeIncarnation(peer, incarnation));
          case NodeRecord.PeerAddresses(var peer, var addresses) ->
              List.of(codec.encodeAddresses(peer, addresses));
          case NodeRecord.TransactionCommitted(var transaction, var participants) ->
              List.of(codec.encodeCommitted(transaction, participants));
          case NodeRecord.TransactionEnded(var transaction) ->
              List.of(codec.encodeCommitEnded(transaction));
          case NodeRecord.CommitsComplete(var epoch) -> List.of(codec.encodeCommitsComplete(epoch));
        };
    return decoded(again).equals(List.of(fact));
  }

  private void assertRefused(LogRecord record, Parcel content) {
    assertThatThrownBy(
            () -> decoded(List.of(new LogRecord(record.type(), record.group(), content))))
        .isInstanceOf(MalformedException.class);
  }

  private static Entry entry(long term, long index, int bytes) {
    return new Entry(
        term, index, new Content.Command(new RequestId(term, index), Bytes.wrap(new byte[bytes])));
  }

  private static List<NodeRecord> decoded(List<LogRecord> records) {
    return records.stream().map(RecordCodec::decode).toList();
  }

  /// A damaged log counts its starts from the beginning again.
  @Test
  void a_recovered_lineage_has_no_runs() {
    assertThat(LINEAGE.recovered(1).runs()).isEmpty();
  }

  @Test
  void a_lineage_keeps_the_latest_runs_of_each_peer() {
    NodeId peer = new NodeId(-2);
    List<Mark> runs =
        LongStream.rangeClosed(1, 20).mapToObj(start -> new Mark(start, 2 * start, 7)).toList();
    Lineage lineage = LINEAGE.after(peer, runs.subList(0, 10)).after(peer, runs.subList(8, 20));
    assertThat(lineage.runsOf(peer)).isEqualTo(runs.subList(20 - Ancestry.RUNS_MAX, 20));
    assertThat(RecordCodec.decode(codec.encode(lineage)))
        .isEqualTo(new NodeRecord.OwnLineage(lineage));
  }
}
