package io.quorate.runtime.replica;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The campaigns whose request one peer has not answered, and how many there may be.
///
/// As in TCP's congestion control, the limit follows the answers. It rises with each prompt answer
/// and falls with each slow one, so that a round trip stays far below the election timeout however
/// slow the two nodes are. A request without an answer counts as lost after an election timeout.
///
/// @param <K> identifies a group
final class RequestWindow<K> {
  static final int LIMIT_MIN = 4;
  static final int LIMIT_MAX = 64;

  /// An answer is prompt within this part of the election timeout.
  private static final int PROMPT_DIVISOR = 8;

  /// So many prompt answers raise the limit by one. A campaign causes most of its work after the
  /// first answer, so a faster rise would overshoot.
  private static final int ANSWERS_PER_STEP = 4;

  private final long timeoutNanos;
  private final SequencedMap<K, Long> sentAt = new LinkedHashMap<>();
  private double limit = 16;

  RequestWindow(long electionTimeoutNanos) {
    this.timeoutNanos = electionTimeoutNanos;
  }

  boolean hasRoom() {
    return sentAt.size() + 1 <= limit;
  }

  /// A repeated request keeps the time of the first one, which the answer may be for.
  void sent(K group, long now) {
    sentAt.putIfAbsent(group, now);
  }

  /// Returns whether the window had a request of this group.
  boolean answered(K group, long now) {
    Long since = sentAt.remove(group);
    if (since == null) {
      return false;
    }
    boolean isPrompt = now - since <= timeoutNanos / PROMPT_DIVISOR;
    limit = Math.clamp(limit + (isPrompt ? 1.0 / ANSWERS_PER_STEP : -0.5), LIMIT_MIN, LIMIT_MAX);
    return true;
  }

  /// Returns whether some request counts as lost from now on.
  boolean forgetLost(long now) {
    boolean hasLost = nextLoss() <= now;
    while (nextLoss() <= now) {
      sentAt.pollFirstEntry();
    }
    return hasLost;
  }

  /// When the oldest request counts as lost; [Long#MAX_VALUE] if there is none.
  long nextLoss() {
    return sentAt.isEmpty() ? Long.MAX_VALUE : sentAt.firstEntry().getValue() + timeoutNanos;
  }
}
