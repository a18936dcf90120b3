package io.quorate.server.cluster;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/// The active alarms at one point of the log. Immutable.
public record AlarmList(SortedSet<Alarm> alarms) {
  static final AlarmList EMPTY = new AlarmList(new TreeSet<>());

  /// @param member the id of the member that has the problem
  public record Alarm(long member, Type type) implements Comparable<Alarm> {
    private static final Comparator<Alarm> ORDER =
        Comparator.comparing(Alarm::member, Long::compareUnsigned).thenComparing(Alarm::type);

    @Override
    public int compareTo(Alarm other) {
      return ORDER.compare(this, other);
    }
  }

  /// The names are those of etcd.
  public enum Type {
    /// The member refuses writes for lack of space.
    NOSPACE,
    /// The state of the member differs from the majority.
    CORRUPT
  }

  public AlarmList {
    alarms = Collections.unmodifiableSortedSet(new TreeSet<>(alarms));
  }

  /// Whether any member has this alarm.
  public boolean has(Type type) {
    return alarms.stream().anyMatch(alarm -> alarm.type() == type);
  }

  AlarmList after(AlarmCommand command) {
    if (alarms.contains(command.alarm()) == command.active()) {
      return this;
    }
    SortedSet<Alarm> next = new TreeSet<>(alarms);
    if (command.active()) {
      next.add(command.alarm());
    } else {
      next.remove(command.alarm());
    }
    return new AlarmList(next);
  }

  // ---- binary format

  void writeTo(Encoder out) {
    out.u32(alarms.size());
    alarms.forEach(alarm -> write(alarm, out));
  }

  static AlarmList read(Decoder<IOException> in) throws IOException {
    SortedSet<Alarm> alarms = new TreeSet<>();
    for (int count = in.u32(); count > 0; count--) {
      alarms.add(readAlarm(in));
    }
    return new AlarmList(alarms);
  }

  static Encoder write(Alarm alarm, Encoder out) {
    return out.u64(alarm.member)
        .u8(
            switch (alarm.type) {
              case NOSPACE -> 1;
              case CORRUPT -> 2;
            });
  }

  static Alarm readAlarm(Decoder<IOException> in) throws IOException {
    long member = in.u64();
    int type = in.u8();
    return new Alarm(
        member,
        switch (type) {
          case 1 -> Type.NOSPACE;
          case 2 -> Type.CORRUPT;
          default -> throw new IOException("type %d of alarm is unknown".formatted(type));
        });
  }
}
