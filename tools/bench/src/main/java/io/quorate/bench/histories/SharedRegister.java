package io.quorate.bench.histories;

import io.quorate.bench.histories.HistoryGenerator.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A linearizable register, except for one read if a violation is requested.
final class SharedRegister implements SharedObject {
  /// The number of writes between the stale value of the violation and the current one.
  private static final int STALENESS = 20;

  private final List<String> written = new ArrayList<>(List.of("0"));
  private final HistoryGenerator.OperationMix mix;
  private long untilViolation;
  private boolean violate;

  /// @param total the number of operations; the violation is in the last tenth
  SharedRegister(HistoryGenerator.OperationMix mix, int total) {
    this.mix = mix;
    this.untilViolation = total * 9L / 10;
    this.violate = mix.violated();
  }

  /// Whether a violation was requested but not possible.
  boolean lacksViolation() {
    return violate;
  }

  @Override
  public String name(Request request) {
    return request.changes() ? "write" : "read";
  }

  @Override
  public Optional<String> apply(Request request) {
    untilViolation--;
    if (!request.changes()) {
      return Optional.of(read(request));
    }
    if (request.happens()) {
      written.add(request.argument());
    }
    return Optional.of(request.argument());
  }

  /// With few values, each of them may come from a pending write at any time. So the violation
  /// returns the value that is written only once.
  private String read(Request request) {
    if (violate && !request.unknown() && untilViolation < 0 && written.size() > STALENESS) {
      String stale =
          mix.values() == 0
              ? written.get(written.size() - STALENESS)
              : Integer.toString(mix.values());
      if (written.contains(stale)
          && !written.subList(written.size() - STALENESS + 1, written.size()).contains(stale)) {
        violate = false;
        return stale;
      }
    }
    return written.getLast();
  }
}
