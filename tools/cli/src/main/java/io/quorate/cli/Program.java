package io.quorate.cli;

import java.util.Locale;

/// The names by which the launcher can be called. With those of etcd's tools, commands have the
/// defaults and the output that scripts for these tools expect.
public enum Program {
  QUORATE,
  /// As in etcd 3.4 and 3.5 for the commands that 3.6 has only in etcdutl.
  ETCDCTL,
  /// As in etcd 3.6.
  ETCDUTL;

  /// [#QUORATE] for an unknown name.
  public static Program named(String name) {
    return switch (name) {
      case "etcdctl" -> ETCDCTL;
      case "etcdutl" -> ETCDUTL;
      default -> QUORATE;
    };
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public boolean isOfEtcd() {
    return this != QUORATE;
  }
}
