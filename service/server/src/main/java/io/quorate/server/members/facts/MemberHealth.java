package io.quorate.server.members.facts;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Quota;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What a member says about itself. Later releases may append fields, and add kinds of conditions.
public record MemberHealth(
    List<Replica> replicas,
    List<Condition> conditions,
    List<Certificate> certificates,
    RepairWait repairWait) {
  public static final MemberHealth NONE =
      new MemberHealth(List.of(), List.of(), List.of(), RepairWait.NONE);

  /// Whether a member is unready for the sake of repairs, and how it has started.
  public enum RepairWait {
    STARTED_EMPTY,
    RESTARTED,
    NONE
  }

  boolean canWrite() {
    return conditions.stream()
        .noneMatch(
            each -> each.kind == Finding.Kind.DISK_FULL || each.kind == Finding.Kind.DISK_STALLED);
  }

  /// @param hasJoined whether it has applied what was committed when its member started
  /// @param behind the age of its state if that exceeds the election timeout, otherwise zero
  /// @param slowBroadcast the time to reach a quorum if that is too long, otherwise zero
  /// @param diverged the replicas whose state differs from the others
  public record Replica(
      long group,
      long epoch,
      Optional<NodeId> leader,
      long configurationIndex,
      Configuration configuration,
      boolean hasJoined,
      long lagEntries,
      Duration behind,
      Duration slowBroadcast,
      List<NodeId> diverged,
      long bytes,
      Quota quota) {

    /// Whether it can acknowledge the next write.
    public boolean isCurrent() {
      return hasJoined && leader.isPresent() && behind.isZero();
    }
  }

  /// A trouble that only this member can see.
  ///
  /// @param group [Finding#NO_GROUP] if it concerns the whole member
  public record Condition(Finding.Kind kind, long group, String sentence, String nextStep) {
    /// @param text as among the errors of etcd's status: a sentence, a semicolon and a remedy
    public static Condition of(Finding.Kind kind, long group, String text) {
      int end = text.lastIndexOf("; ");
      return end < 0
          ? new Condition(kind, group, text, "see the member's log")
          : new Condition(kind, group, text.substring(0, end), text.substring(end + 2));
    }
  }

  /// @param description such as `the certificate CN=n1 for peers`
  public record Certificate(String description, Instant notBefore, Instant notAfter) {}

  public Bytes encode() {
    Encoder out = new Encoder().u32(replicas.size());
    replicas.forEach(replica -> write(replica, out));
    out.u32(conditions.size());
    for (Condition each : conditions) {
      out.text(each.kind.name()).u64(each.group);
      out.text(shortened(each.sentence)).text(shortened(each.nextStep));
    }
    out.u32(certificates.size());
    for (Certificate each : certificates) {
      out.text(shortened(each.description));
      out.u64(each.notBefore.getEpochSecond()).u64(each.notAfter.getEpochSecond());
    }
    return out.flag(repairWait != RepairWait.NONE)
        .flag(repairWait == RepairWait.STARTED_EMPTY)
        .toBytes();
  }

  /// A sentence may have several long keys.
  private static String shortened(String text) {
    int lengthMax = 4000;
    return text.length() > lengthMax ? text.substring(0, lengthMax) + "..." : text;
  }

  private static void write(Replica replica, Encoder out) {
    out.u64(replica.group).u64(replica.epoch);
    write(replica.leader.stream().toList(), out);
    out.u64(replica.configurationIndex);
    write(replica.configuration.voters(), out);
    write(replica.configuration.outgoing(), out);
    out.flag(replica.hasJoined).u64(replica.lagEntries);
    out.u64(replica.behind.toNanos()).u64(replica.slowBroadcast.toNanos());
    write(replica.diverged, out);
    out.u64(replica.bytes).u64(replica.quota.number());
  }

  private static void write(List<NodeId> members, Encoder out) {
    out.u16(members.size());
    members.forEach(member -> out.u64(member.value()));
  }

  /// The configurations lack their learners.
  public static MemberHealth decode(Bytes bytes) throws IOException {
    Decoder<IOException> in = Decoder.of(bytes, IOException::new);
    List<Replica> replicas = new ArrayList<>();
    for (int count = in.u32(); count > 0; count--) {
      replicas.add(readReplica(in));
    }
    List<Condition> conditions = new ArrayList<>();
    for (int count = in.u32(); count > 0; count--) {
      conditions.add(new Condition(kind(in.text()), in.u64(), in.text(), in.text()));
    }
    List<Certificate> certificates = new ArrayList<>();
    for (int count = in.u32(); count > 0; count--) {
      certificates.add(
          new Certificate(
              in.text(), Instant.ofEpochSecond(in.u64()), Instant.ofEpochSecond(in.u64())));
    }
    return new MemberHealth(
        replicas,
        conditions,
        certificates,
        in.atEnd() ? RepairWait.NONE : repairWait(in.flag(), in.flag()));
  }

  private static RepairWait repairWait(boolean waits, boolean hasStartedEmpty) {
    if (!waits) {
      return RepairWait.NONE;
    }
    return hasStartedEmpty ? RepairWait.STARTED_EMPTY : RepairWait.RESTARTED;
  }

  private static Finding.Kind kind(String name) {
    return Stream.of(Finding.Kind.values())
        .filter(kind -> kind.name().equals(name))
        .findFirst()
        .orElse(Finding.Kind.UNCHECKED);
  }

  private static Replica readReplica(Decoder<IOException> in) throws IOException {
    return new Replica(
        in.u64(),
        in.u64(),
        readMembers(in).stream().findFirst(),
        in.u64(),
        new Configuration(readMembers(in), readMembers(in), List.of()),
        in.flag(),
        in.u64(),
        Duration.ofNanos(in.u64()),
        Duration.ofNanos(in.u64()),
        readMembers(in),
        in.u64(),
        Quota.of(in.u64()));
  }

  private static List<NodeId> readMembers(Decoder<IOException> in) throws IOException {
    List<NodeId> members = new ArrayList<>();
    for (int count = in.u16(); count > 0; count--) {
      members.add(new NodeId(in.u64()));
    }
    return members;
  }
}
