package io.quorate.simulator;

import io.quorate.simulator.world.Violation;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/// Why a run has failed.
///
/// @param kind the name of the broken rule, or of an unexpected exception
/// @param message the details
/// @param atMicros when it was found, in microseconds since the simulation began
public record Failure(String kind, String message, long atMicros) {
  /// An exception that is not a broken rule is reported with its class and its place in the code. A
  /// rule that was broken while a command was applied is the cause of the exception.
  public static Failure of(Throwable thrown, Duration at) {
    if (thrown.getCause() instanceof Violation cause) {
      return of(cause, at);
    }
    long atMicros = at.toNanos() / 1000;
    if (thrown instanceof Violation violation) {
      return new Failure(violation.rule(), String.valueOf(thrown.getMessage()), atMicros);
    }
    String message = Optional.ofNullable(thrown.getMessage()).orElse("thrown");
    String place =
        Stream.of(thrown.getStackTrace()).findFirst().map(frame -> " at " + frame).orElse("");
    return new Failure(thrown.getClass().getSimpleName(), message + place, atMicros);
  }
}
