package io.quorate.server.keyspace.lease;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A message between the [LeaseKeeper]s of a keyspace.
///
/// ```
/// notice    = 0 (8 bytes), kind, body
/// collect   = takeover
/// known     = takeover, forgetful, time, takeover of that, part, parts, renewals
/// handover  = known
/// renewed   = takeover, round, time, whole, part, parts, renewals, epoch, committed
/// stored    = takeover, round, forgetful
/// question  = number, renews, count, leases
/// answer    = number, count, for each lease: id, time to live, rest
/// renewals  = count, for each lease: number, time
/// ```
///
/// A takeover is named by its number ([io.quorate.kv.KvResponse.TakeOverLeases]), so later leaders
/// have greater ones. Other notices of a keyspace begin with a positive number
/// ([io.quorate.transaction.ReadReservations]).
sealed interface LeaseNotice {
  /// A new leader asks what the others know.
  record Collect(long takeover) implements LeaseNotice {}

  /// The answer to [Collect].
  ///
  /// @param forgetful whether the sender may lack renewals
  /// @param time the group's time in milliseconds, as far as the sender knows it
  /// @param timeTakeover the takeover of the leader that has measured it
  /// @param renewals when each lease was renewed last, in the group's time, by its number
  record Known(
      long takeover,
      boolean forgetful,
      long time,
      long timeTakeover,
      int part,
      int parts,
      Map<Long, Long> renewals)
      implements LeaseNotice {}

  /// All renewals of a leader that renews nothing any more.
  ///
  /// @param table names the takeover of that leader
  record Handover(Known table) implements LeaseNotice {}

  /// The leader has renewed leases.
  ///
  /// @param epoch in which the sender leads ([io.quorate.protocol.Engine.Status]), or [#UNKNOWN]
  /// @param whole whether these are the times of all leases
  /// @param committed the last entry of the log that was committed then, or [#UNKNOWN]
  record Renewed(
      long epoch,
      long takeover,
      long round,
      long time,
      boolean whole,
      long committed,
      int part,
      int parts,
      Map<Long, Long> renewals)
      implements LeaseNotice {}

  /// The sender has stored what the leader has sent.
  ///
  /// @param forgetful whether it needs the times of all leases
  record Stored(long takeover, long round, boolean forgetful) implements LeaseNotice {}

  /// A member asks the leader about leases, and renews them if the client wants that.
  record Question(long number, boolean renews, List<Long> leases) implements LeaseNotice {}

  /// The leader's answer to a [Question].
  record Answer(long number, List<LeaseTime> leases) implements LeaseNotice {}

  /// Stands for what the first release with leases does not send.
  long UNKNOWN = -1;

  int COLLECT = 1;
  int KNOWN = 2;
  int RENEWED = 3;
  int STORED = 4;
  int QUESTION = 5;
  int ANSWER = 6;
  int HANDOVER = 7;

  default Bytes encode() {
    Encoder out = new Encoder();
    out.u64(0);
    switch (this) {
      case Collect(var takeover) -> out.u8(COLLECT).varint(takeover);
      case Known known -> write(known, out.u8(KNOWN));
      case Handover(var table) -> write(table, out.u8(HANDOVER));
      case Renewed renewed -> {
        out.u8(RENEWED).varint(renewed.takeover).varint(renewed.round).varint(renewed.time);
        out.flag(renewed.whole);
        write(renewed.part, renewed.parts, renewed.renewals, out);
        out.varint(renewed.epoch).varint(renewed.committed);
      }
      case Stored(var takeover, var round, var forgetful) ->
          out.u8(STORED).varint(takeover).varint(round).flag(forgetful);
      case Question(var number, var renews, var leases) -> {
        out.u8(QUESTION).varint(number).flag(renews).varint(leases.size());
        leases.forEach(out::varint);
      }
      case Answer(var number, var leases) -> {
        out.u8(ANSWER).varint(number).varint(leases.size());
        leases.forEach(lease -> out.varint(lease.id()).varint(lease.ttl()).varint(lease.rest()));
      }
    }
    return out.toBytes();
  }

  private static void write(Known known, Encoder out) {
    out.varint(known.takeover).flag(known.forgetful).varint(known.time).varint(known.timeTakeover);
    write(known.part, known.parts, known.renewals, out);
  }

  private static void write(int part, int parts, Map<Long, Long> renewals, Encoder out) {
    out.varint(part).varint(parts).varint(renewals.size());
    renewals.forEach((lease, time) -> out.varint(lease).varint(time));
  }

  /// Empty if this release does not know the notice.
  static Optional<LeaseNotice> decode(Bytes notice) {
    Decoder<IllegalArgumentException> in = Decoder.of(notice, IllegalArgumentException::new);
    try {
      in.u64();
      return switch (in.u8()) {
        case COLLECT -> Optional.of(new Collect(in.varint()));
        case KNOWN -> Optional.of(readKnown(in));
        case HANDOVER -> Optional.of(new Handover(readKnown(in)));
        case RENEWED -> Optional.of(readRenewed(in));
        case STORED -> Optional.of(new Stored(in.varint(), in.varint(), in.flag()));
        case QUESTION -> Optional.of(readQuestion(in));
        case ANSWER -> Optional.of(readAnswer(in));
        default -> Optional.empty();
      };
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Known readKnown(Decoder<IllegalArgumentException> in) {
    return new Known(
        in.varint(),
        in.flag(),
        in.varint(),
        in.varint(),
        in.varintCount(),
        in.varintCount(),
        readRenewals(in));
  }

  private static Renewed readRenewed(Decoder<IllegalArgumentException> in) {
    long takeover = in.varint();
    long round = in.varint();
    long time = in.varint();
    boolean whole = in.flag();
    int part = in.varintCount();
    int parts = in.varintCount();
    Map<Long, Long> renewals = readRenewals(in);
    boolean isComplete = !in.atEnd();
    long epoch = isComplete ? in.varint() : UNKNOWN;
    long committed = isComplete ? in.varint() : UNKNOWN;
    return new Renewed(epoch, takeover, round, time, whole, committed, part, parts, renewals);
  }

  private static Map<Long, Long> readRenewals(Decoder<IllegalArgumentException> in) {
    int count = in.varintCount();
    Map<Long, Long> renewals = HashMap.newHashMap(count);
    for (int left = count; left > 0; left--) {
      renewals.put(in.varint(), in.varint());
    }
    return renewals;
  }

  private static Question readQuestion(Decoder<IllegalArgumentException> in) {
    long number = in.varint();
    boolean renews = in.flag();
    List<Long> leases = new ArrayList<>();
    for (int left = in.varintCount(); left > 0; left--) {
      leases.add(in.varint());
    }
    return new Question(number, renews, leases);
  }

  private static Answer readAnswer(Decoder<IllegalArgumentException> in) {
    long number = in.varint();
    List<LeaseTime> leases = new ArrayList<>();
    for (int left = in.varintCount(); left > 0; left--) {
      leases.add(new LeaseTime(in.varint(), in.varint(), in.varint()));
    }
    return new Answer(number, leases);
  }
}
