package io.quorate.server.members.progress;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// What a member has measured about itself. Later releases may append fields and add symptoms.
///
/// @param delays for each symptom but [Symptom#LINKS], whether the member has it or not
/// @param symptoms those that exceed their threshold, whatever the other members measure
/// @param steadyPeers those that have answered without interruption for some time
/// @param brokenLinks the peers that do not answer this member, but another one
/// @param laggingGroups in which committed entries have lately been waiting to be applied
record Vitals(
    Map<Symptom, Duration> delays,
    Set<Symptom> symptoms,
    Set<NodeId> steadyPeers,
    Set<NodeId> brokenLinks,
    Set<Long> laggingGroups) {
  static final Vitals NONE = new Vitals(Map.of(), Set.of(), Set.of(), Set.of(), Set.of());

  Duration delay(Symptom symptom) {
    return delays.getOrDefault(symptom, Duration.ZERO);
  }

  boolean isUnusual() {
    return !symptoms.isEmpty() || !laggingGroups.isEmpty();
  }

  Encoder writeTo(Encoder out) {
    out.u8(Symptom.values().length);
    for (Symptom symptom : Symptom.values()) {
      out.text(symptom.name()).varint(delay(symptom).toMillis()).flag(symptoms.contains(symptom));
    }
    write(steadyPeers.stream().map(NodeId::value).toList(), out);
    write(brokenLinks.stream().map(NodeId::value).toList(), out);
    write(laggingGroups, out);
    return out;
  }

  private static void write(Collection<Long> numbers, Encoder out) {
    numbers.forEach(out.u32(numbers.size())::u64);
  }

  static Vitals read(Decoder<IOException> in) throws IOException {
    Map<Symptom, Duration> delays = new EnumMap<>(Symptom.class);
    Set<Symptom> symptoms = EnumSet.noneOf(Symptom.class);
    for (int count = in.u8(); count > 0; count--) {
      String name = in.text();
      Duration delay = Duration.ofMillis(in.varint());
      boolean isPresent = in.flag();
      Optional<Symptom> known =
          Stream.of(Symptom.values()).filter(each -> each.name().equals(name)).findFirst();
      known.ifPresent(symptom -> delays.put(symptom, delay));
      known.filter(_ -> isPresent).ifPresent(symptoms::add);
    }
    return new Vitals(
        delays,
        symptoms,
        readSet(in, NodeId::new),
        readSet(in, NodeId::new),
        readSet(in, group -> group));
  }

  private static <T> Set<T> readSet(Decoder<IOException> in, LongFunction<T> element)
      throws IOException {
    Set<T> set = new LinkedHashSet<>();
    for (int count = in.u32(); count > 0; count--) {
      set.add(element.apply(in.u64()));
    }
    return set;
  }
}
