package io.quorate.protocol.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The accepted values of a node, for the slots after a base, which is the last evicted one. There
/// may be gaps: a node that was away for long accepts new slots before it has the millions that it
/// lacks. So a gap costs neither memory nor time.
///
/// A slot is *durable* when the write with its value is complete. If the slot gets another value,
/// it is not durable until that is written, too.
final class Slots {
  private long base;

  /// The slots after the base, up to the first gap.
  private final ArrayList<Slot> slots = new ArrayList<>();

  /// The slots after the first gap.
  private final TreeMap<Long, Slot> beyond = new TreeMap<>();

  private final TreeMap<Long, Slot> unwritten = new TreeMap<>();
  private long persisted;

  Slots(long base, List<Accepted> durable) {
    this.base = base;
    durable.forEach(accepted -> place(new Slot(accepted, 0)));
  }

  long base() {
    return base;
  }

  /// The last slot with a value, or the base.
  long last() {
    return beyond.isEmpty() ? beforeGap() : beyond.lastKey();
  }

  private long beforeGap() {
    return base + slots.size();
  }

  /// The slot, if it holds a value.
  Optional<Slot> get(long slot) {
    if (slot <= base) {
      return Optional.empty();
    }
    return Optional.ofNullable(slot <= beforeGap() ? slots.get(position(slot)) : beyond.get(slot));
  }

  /// The first slot from `from` on that holds a value, or the one after the last.
  long nextHeld(long from) {
    long first = Math.max(from, base + 1);
    return first <= beforeGap()
        ? first
        : Optional.ofNullable(beyond.ceilingKey(first)).orElse(last() + 1);
  }

  /// A slot that is known to hold a value.
  Slot at(long slot) {
    return get(slot).orElseThrow();
  }

  Value valueAt(long slot) {
    return at(slot).accepted().value();
  }

  /// All values, in order.
  List<Accepted> accepted() {
    return Stream.concat(slots.stream(), beyond.values().stream()).map(Slot::accepted).toList();
  }

  void accept(Accepted accepted) {
    Slot slot = new Slot(accepted, Slot.UNWRITTEN);
    place(slot);
    unwritten.put(accepted.slot(), slot);
  }

  private void place(Slot slot) {
    long number = slot.accepted().slot();
    if (number <= beforeGap()) {
      slots.set(position(number), slot);
    } else if (number == beforeGap() + 1) {
      slots.add(slot);
      closeGap();
    } else {
      beyond.put(number, slot);
    }
  }

  private void closeGap() {
    while (!beyond.isEmpty() && beyond.firstKey() == beforeGap() + 1) {
      slots.add(beyond.pollFirstEntry().getValue());
    }
  }

  boolean hasUnwritten() {
    return !unwritten.isEmpty();
  }

  /// Hands out the values that were not written yet, as part of the write of this number.
  List<Accepted> write(long number) {
    List<Accepted> written = new ArrayList<>(unwritten.size());
    for (Slot slot : unwritten.values()) {
      slot.writtenIn(number);
      written.add(slot.accepted());
    }
    unwritten.clear();
    return written;
  }

  void persisted(long upTo) {
    persisted = Math.max(persisted, upTo);
  }

  boolean isDurable(long slot) {
    return slot <= base || get(slot).filter(each -> each.isDurable(persisted)).isPresent();
  }

  /// Discards all values after this slot.
  void dropBeyond(long slot) {
    if (slot < beforeGap()) {
      slots.subList(position(slot + 1), slots.size()).clear();
    }
    beyond.tailMap(slot, false).clear();
    unwritten.tailMap(slot, false).clear();
  }

  /// Drops all values up to this slot, which becomes the base.
  void dropUpTo(long slot) {
    slots.subList(0, (int) Math.min(slots.size(), slot - base)).clear();
    beyond.headMap(slot, true).clear();
    unwritten.headMap(slot, true).clear();
    base = slot;
    closeGap();
  }

  private int position(long slot) {
    return Math.toIntExact(slot - base - 1);
  }
}
