package io.quorate.net;

/// The other side of a connection has violated the protocol, or is not the expected node. The
/// connection is closed.
public final class ProtocolViolation extends Exception {
  private static final long serialVersionUID = 1;

  private final String kind;

  /// @param kind a constant text, by which [ConnectionLog] detects repetitions
  /// @param detail what was received and what is allowed
  ProtocolViolation(String kind, String detail) {
    // No stack trace: the cause is outside this program, and many connections may fail like this.
    super(kind + ": " + detail, null, false, false);
    this.kind = kind;
  }

  String kind() {
    return kind;
  }

  String text() {
    return String.valueOf(getMessage());
  }
}
