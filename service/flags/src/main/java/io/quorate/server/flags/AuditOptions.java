package io.quorate.server.flags;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/// What the audit log records, and where.
public record AuditOptions(LogOutput output, Set<Topic> topics) {
  public enum Topic {
    /// Logins, and changes of users, rights, members, keyspaces and alarms.
    ADMINISTRATION,
    /// The writes of etcd's clients.
    KEYS,
    /// The writes of ZooKeeper's clients.
    ZNODES
  }

  public AuditOptions {
    topics = Set.copyOf(topics);
  }

  /// The flag that has named the output.
  public String flag() {
    return topics.contains(Topic.ADMINISTRATION) ? "--audit-log" : "--zookeeper-audit-log";
  }

  /// Empty if there is no audit log.
  static Optional<AuditOptions> from(ServerFlags flags) {
    String target = flags.text(EtcdFlag.AUDIT_LOG);
    String znodeTarget = flags.text(EtcdFlag.ZOOKEEPER_AUDIT_LOG);
    boolean hasWrites = flags.bool(EtcdFlag.AUDIT_WRITES);
    if (target.isEmpty()) {
      if (hasWrites) {
        throw new FlagException("--audit-writes needs --audit-log: name a file, stderr or stdout");
      }
      return znodeTarget.isEmpty()
          ? Optional.empty()
          : Optional.of(new AuditOptions(LogOptions.output(znodeTarget), Set.of(Topic.ZNODES)));
    }
    Set<Topic> topics = hasWrites ? EnumSet.allOf(Topic.class) : EnumSet.of(Topic.ADMINISTRATION);
    if (znodeTarget.equals(target)) {
      topics.add(Topic.ZNODES);
    } else if (!znodeTarget.isEmpty()) {
      throw new FlagException(
          "there is one audit log, but --audit-log is %s and --zookeeper-audit-log is %s: give both the same value"
              .formatted(FlagParser.quote(target), FlagParser.quote(znodeTarget)));
    }
    return Optional.of(new AuditOptions(LogOptions.output(target), topics));
  }
}
