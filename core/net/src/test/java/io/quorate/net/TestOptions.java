package io.quorate.net;

import static io.quorate.net.PeerOptions.DEFAULTS;

import java.time.Duration;

/// The default [PeerOptions] with one other limit or timeout.
final class TestOptions {
  private TestOptions() {}

  static PeerOptions withFrameBytesMax(int bytes) {
    return with(bytes, DEFAULTS.queueBytesMax(), DEFAULTS.maxPendingHandshakes());
  }

  static PeerOptions withQueueBytesMax(int bytes) {
    return with(DEFAULTS.frameBytesMax(), bytes, DEFAULTS.maxPendingHandshakes());
  }

  static PeerOptions withMaxPendingHandshakes(int count) {
    return with(DEFAULTS.frameBytesMax(), DEFAULTS.queueBytesMax(), count);
  }

  private static PeerOptions with(int frameBytes, int queueBytes, int pendingHandshakes) {
    return new PeerOptions(
        frameBytes,
        queueBytes,
        DEFAULTS.handshakeTimeout(),
        DEFAULTS.connectTimeout(),
        DEFAULTS.stallTimeout(),
        DEFAULTS.backoffMin(),
        DEFAULTS.backoffMax(),
        pendingHandshakes);
  }

  static PeerOptions withHandshakeTimeout(Duration timeout) {
    return with(timeout, DEFAULTS.backoffMin(), DEFAULTS.backoffMax());
  }

  static PeerOptions withBackoff(Duration min, Duration max) {
    return with(DEFAULTS.handshakeTimeout(), min, max);
  }

  private static PeerOptions with(Duration handshake, Duration pauseMin, Duration pauseMax) {
    return new PeerOptions(
        DEFAULTS.frameBytesMax(),
        DEFAULTS.queueBytesMax(),
        handshake,
        DEFAULTS.connectTimeout(),
        DEFAULTS.stallTimeout(),
        pauseMin,
        pauseMax,
        DEFAULTS.maxPendingHandshakes());
  }
}
