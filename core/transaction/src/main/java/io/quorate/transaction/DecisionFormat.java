package io.quorate.transaction;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLog;
import io.quorate.protocol.commit.decisionlog.DecisionLog.Entry;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The format of decisions in commands and snapshots: big-endian, counts before elements.
final class DecisionFormat {
  private static final int COMMITTED = 1;
  private static final int ABORTED = 2;
  private static final int OVER = 3;

  private DecisionFormat() {}

  static void require(int version, Decoder<IOException> in) throws IOException {
    int found = in.u8();
    if (found != version) {
      throw new IOException("unknown format %d of decisions".formatted(found));
    }
  }

  static void write(TransactionId id, Encoder out) {
    out.u64(id.owner().value()).u64(id.epoch()).u64(id.sequence());
  }

  static <E extends Exception> TransactionId readId(Decoder<E> in) throws E {
    return new TransactionId(new NodeId(in.u64()), in.u64(), in.u64());
  }

  static void write(List<NodeId> participants, Encoder out) {
    out.u16(participants.size());
    for (NodeId participant : participants) {
      out.u64(participant.value());
    }
  }

  static List<NodeId> readParticipants(Decoder<IOException> in) throws IOException {
    List<NodeId> participants = new ArrayList<>();
    for (int count = in.u16(); count > 0; count--) {
      participants.add(new NodeId(in.u64()));
    }
    return participants;
  }

  static void write(DecisionLog.Contents contents, Encoder out) {
    writeEpochs(contents.fences(), out);
    writeEpochs(contents.floors(), out);
    out.u32(contents.entries().size());
    for (Map.Entry<TransactionId, Entry> each : contents.entries().entrySet()) {
      write(each.getKey(), out);
      switch (each.getValue()) {
        case Entry.Committed(var participants) -> {
          out.u8(COMMITTED);
          write(participants, out);
        }
        case Entry.Aborted() -> out.u8(ABORTED);
        case Entry.Completed() -> out.u8(OVER);
      }
    }
  }

  static DecisionLog.Contents readContents(Decoder<IOException> in) throws IOException {
    SortedMap<NodeId, Long> fences = readEpochs(in);
    SortedMap<NodeId, Long> floors = readEpochs(in);
    SortedMap<TransactionId, Entry> entries = new TreeMap<>();
    for (int count = in.u32(); count > 0; count--) {
      TransactionId id = readId(in);
      int kind = in.u8();
      entries.put(
          id,
          switch (kind) {
            case COMMITTED -> new Entry.Committed(readParticipants(in));
            case ABORTED -> new Entry.Aborted();
            case OVER -> new Entry.Completed();
            default -> throw new IOException("unknown kind of decision " + kind);
          });
    }
    return new DecisionLog.Contents(fences, floors, entries);
  }

  private static void writeEpochs(SortedMap<NodeId, Long> epochs, Encoder out) {
    out.u32(epochs.size());
    for (Map.Entry<NodeId, Long> each : epochs.entrySet()) {
      out.u64(each.getKey().value()).u64(each.getValue());
    }
  }

  private static SortedMap<NodeId, Long> readEpochs(Decoder<IOException> in) throws IOException {
    SortedMap<NodeId, Long> epochs = new TreeMap<>();
    for (int count = in.u32(); count > 0; count--) {
      epochs.put(new NodeId(in.u64()), in.u64());
    }
    return epochs;
  }

  static void writeResolutions(List<Resolution> resolutions, Encoder out) {
    out.u32(resolutions.size());
    for (Resolution each : resolutions) {
      write(each.transaction(), out);
      out.text(each.reason()).u64(each.wallMillis());
      out.u8(
          switch (each.answer()) {
            case DecisionLogAnswer.Decided(var outcome) when outcome == CommitOutcome.COMMITTED ->
                COMMITTED;
            case DecisionLogAnswer.Decided _ -> ABORTED;
            case DecisionLogAnswer.Completed _, DecisionLogAnswer.Forgotten _ -> OVER;
            case DecisionLogAnswer.Undecided _,
                DecisionLogAnswer.EpochTaken _,
                DecisionLogAnswer.Fenced _,
                DecisionLogAnswer.Pruned _ ->
                throw new IllegalStateException(
                    "unexpected answer to a decision: " + each.answer());
          });
    }
  }

  static List<Resolution> readResolutions(Decoder<IOException> in) throws IOException {
    List<Resolution> resolutions = new ArrayList<>();
    for (int count = in.u32(); count > 0; count--) {
      TransactionId id = readId(in);
      String word = in.text();
      long wallMillis = in.u64();
      int kind = in.u8();
      DecisionLogAnswer answer =
          switch (kind) {
            case COMMITTED -> new DecisionLogAnswer.Decided(CommitOutcome.COMMITTED);
            case ABORTED -> new DecisionLogAnswer.Decided(CommitOutcome.ABORTED);
            case OVER -> new DecisionLogAnswer.Forgotten();
            default -> throw new IOException("unknown kind of answer " + kind);
          };
      resolutions.add(new Resolution(id, word, wallMillis, answer));
    }
    return resolutions;
  }
}
