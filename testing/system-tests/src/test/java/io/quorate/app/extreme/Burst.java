package io.quorate.app.extreme;

import io.quorate.testkit.ServerProcess;
import java.time.Duration;

/// Copies of a request that clients send at the same time.
///
/// @param target a gRPC method or an HTTP path
record Burst(
    String target,
    ExtremeRequest request,
    int copies,
    Manner manner,
    Servers.Caller caller,
    ServerProcess server) {
  /// A request that is neither answered nor refused within this time fails the test.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// How long clients stay in calls that may last for ever, such as watches and locks.
  static final Duration STAY = Duration.ofMillis(300);

  private static final int WAVES = 16;

  enum Manner {
    /// The clients wait for the responses.
    WAITING,
    /// They complete no request before all are sent, so the server holds all at once.
    TOGETHER,
    /// A few at a time, they leave as soon as the request is sent. The server may still hold it.
    LEAVING
  }

  /// How many copies are under way at a time.
  int atOnce() {
    return manner == Manner.LEAVING ? Math.ceilDiv(copies, WAVES) : copies;
  }

  /// Whether a call of the method may end only when its client leaves.
  static boolean canLast(String method) {
    return method.matches(".*/(Watch|Observe|Lock|Campaign)");
  }

  @Override
  public String toString() {
    return "%d x %s with %s, %s, by %s at %s"
        .formatted(copies, target, request, manner, caller, server.name());
  }
}
