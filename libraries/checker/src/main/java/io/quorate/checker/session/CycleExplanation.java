package io.quorate.checker.session;

import io.quorate.checker.CounterExample;
import io.quorate.checker.session.Reasons.Fact;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Says why some writes have no order.
final class CycleExplanation {
  private final Reasons reasons;
  private final Sentences sentences;

  CycleExplanation(Steps steps, Reasons reasons) {
    this.reasons = reasons;
    this.sentences = new Sentences(steps);
  }

  /// @param cycle writes of which each one comes before the next one, and the last one before the
  ///   first. A negative number stands for the initial value
  CounterExample of(int[] cycle) {
    List<Integer> writes = shortened(IntStream.of(cycle).boxed().toList());
    for (int i = 0; i < writes.size(); i++) {
      if (writes.get(i) >= 0) {
        say(writes.get(i), writes.get((i + 1) % writes.size()));
      }
    }
    if (writes.stream().anyMatch(each -> each < 0)) {
      sentences.say("But the initial value comes before all writes.");
    } else {
      sentences.say("So %s would come before itself.".formatted(sentences.name(writes.get(0))));
    }
    return sentences.counterExample();
  }

  /// Leaves out writes as long as the others are a cycle, too.
  private List<Integer> shortened(List<Integer> cycle) {
    List<Integer> writes = new ArrayList<>(cycle);
    for (int i = 0; i < writes.size() && writes.size() > 2; ) {
      int before = writes.get((i + writes.size() - 1) % writes.size());
      int after = writes.get((i + 1) % writes.size());
      if (before >= 0 && !reasons.before(before, after).isEmpty()) {
        writes.subList(i, i + 1).clear();
      } else {
        i++;
      }
    }
    return writes;
  }

  private void say(int write, int next) {
    List<Fact> facts = reasons.before(write, next);
    sentences.say(
        "%s before %s: %s."
            .formatted(
                sentences.name(write),
                next < 0 ? "the initial value" : sentences.name(next),
                facts.stream()
                    .map(each -> sentences.order(each.later(), each.earlier()))
                    .collect(Collectors.joining(", and "))));
  }
}
