package io.quorate.server.flags;

/// How this server supports a flag or a feature gate of etcd.
///
/// Reasons follow a colon in messages, so they start with a lower-case letter and have no full
/// stop.
public sealed interface Support {
  /// The flag has the same effect as in etcd.
  record Works() implements Support {}

  /// All valid values are accepted and ignored. Others than the default cause a warning that
  /// contains the reason.
  record NoEffect(String reason) implements Support {}

  /// Only the default value is accepted. Other values prevent the server from starting. Only for
  /// flags without which the server would be less secure or durable than the user has asked for.
  record Refused(String reason) implements Support {}

  static Support works() {
    return new Works();
  }

  static Support noEffect(String reason) {
    return new NoEffect(reason);
  }

  static Support refused(String reason) {
    return new Refused(reason);
  }

  static Support noCallsToItself() {
    return noEffect("the server does not connect to its own client port");
  }

  static Support noTracing() {
    return noEffect("traces are not supported");
  }

  static Support noBbolt() {
    return noEffect("Quorate does not use bbolt");
  }

  static Support alwaysCompared() {
    return noEffect("replicas compare their states continuously, and a replica that differs stops");
  }
}
