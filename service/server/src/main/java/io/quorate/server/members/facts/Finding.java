package io.quorate.server.members.facts;

import java.util.Locale;

/// Something that an operator should know.
///
/// @param name of the member or the keyspace; empty for the cluster
/// @param group the group that it concerns, or [#NO_GROUP]
/// @param sentence names its subject, too

public record Finding(
    Kind kind, Subject subject, String name, long group, String sentence, String nextStep) {
  public static final long NO_GROUP = 0;

  /// The most severe comes first.
  public enum Severity {
    /// Requests fail, or data are in danger.
    CRITICAL,
    /// The cluster works, with less reserve than it should have.
    WARNING,
    /// Something could not be checked.
    UNKNOWN,
    /// Something may fail in the future.
    NOTICE
  }

  public enum Subject {
    CLUSTER,
    MEMBER,
    KEYSPACE
  }

  /// In the order in which findings are listed: by severity, and causes before their effects.
  public enum Kind {
    NO_MAJORITY(
        Severity.CRITICAL,
        "NO MAJORITY",
        "Most voters of a group do not answer, so it accepts no writes and no linearizable reads.",
        "start the missing members or check the network; if they are lost, see 'quorate keyspace restore --help' for one keyspace, and 'quorate recover-quorum --help' for the cluster"),
    NO_LEADER(
        Severity.CRITICAL,
        "NO LEADER",
        "A majority of a group's voters answers, but has elected no leader.",
        "wait for the election, and check the network between them; if they keep logging 'older copy', stop all and run 'quorate recover-quorum --data-dir DIR --compare OTHERS'"),
    DIVERGED(
        Severity.CRITICAL,
        "CORRUPT",
        "A replica has a different state than the other replicas of its group.",
        "keep a copy of the data directory, and see 'quorate repair --help'"),
    LOST_VALUES(
        Severity.CRITICAL,
        "DAMAGED",
        "Values of a keyspace are damaged on all members, so no replica can repair them.",
        "rewrite or delete the keys that the finding names and compact, or restore the keyspace"),
    DISK_FULL(
        Severity.CRITICAL,
        "NO SPACE",
        "The disk of a member is full, and the member refuses writes.",
        "delete keys and compact, or free other space on the disk"),
    DISK_STALLED(
        Severity.CRITICAL,
        "STALLED",
        "Reads or writes on the disk of a member do not end.",
        "check its disk, and run 'quorate member safe-to-stop' before you stop it"),
    MEMBER_IMPAIRED(
        Severity.CRITICAL,
        "IMPAIRED",
        "A member answers, but its disk or its copy of the cluster state is much slower than those of the others. The others take its work.",
        "check its disk, its network and its log, and run 'quorate member safe-to-stop' before you stop it"),
    MEMORY_FULL(
        Severity.CRITICAL,
        "NO SPACE",
        "A member or a keyspace has used up its share of the memory account 'resident'. Writes that add data are refused.",
        "revoke leases, delete keys and compact, or restart the server with a higher QUORATE_MEMORY"),
    QUOTA_REACHED(
        Severity.CRITICAL,
        "NO SPACE",
        "A keyspace has less than 1.5 MiB of its quota left, and less than a quarter. Writes that do not fit are refused.",
        "delete keys and compact, or raise the quota"),
    GROWTH_REFUSED(
        Severity.CRITICAL,
        "NO SPACE",
        "Disk space is short, and this keyspace has grown most. Writes that add data to it are refused.",
        "delete keys and compact, or have the disks enlarged"),
    ALARM(
        Severity.CRITICAL,
        "ALARM",
        "The alarm NOSPACE or CORRUPT is active in the keyspace 'default', which refuses writes.",
        "remove the cause, then run 'etcdctl alarm disarm'"),
    CERTIFICATE_EXPIRED(
        Severity.CRITICAL,
        "EXPIRED",
        "A certificate that a member needs has expired, so TLS handshakes fail.",
        "replace its file, which needs no restart"),
    IN_DOUBT(
        Severity.CRITICAL,
        "IN DOUBT",
        "A member has lost the outcome of transactions. They hold their locks until an operator resolves them.",
        "run 'quorate txn list', then 'quorate txn resolve'"),
    RESTORING(
        Severity.CRITICAL,
        "RESTORING",
        "A keyspace is closed until 'quorate keyspace restore' has finished.",
        "if that is not running, run it again"),
    SWITCHING(
        Severity.CRITICAL,
        "SWITCHING",
        "A migration from or to this keyspace has closed its source, and has not opened the copy yet.",
        "if 'quorate migrate' is not running, run it again, or with --abort"),
    UNPROTECTED(
        Severity.WARNING,
        "UNPROTECTED",
        "Authentication is off although there are tenants or the settings ask for it, or the peer port accepts the certificates of tenants.",
        "enable authentication, or give the peers their own CA"),
    NO_LOGIN(
        Severity.WARNING,
        "NO LOGIN",
        "The user of a tenant has no password, and the server's settings do not let it log in with a certificate.",
        "add --client-cert-auth, or extend --client-cert-allowed-cn"),
    LINK_DOWN(
        Severity.WARNING,
        "LINK DOWN",
        "Two members do not reach each other, although a third one reaches both.",
        "check routes, firewalls and certificates between their peer URLs, in both directions"),
    CLOCK_OFFSET(
        Severity.WARNING,
        "WRONG CLOCK",
        "The clock of a member differs from those of most others.",
        "check its time synchronization (NTP)"),
    MEMBER_DOWN(
        Severity.WARNING,
        "DOWN",
        "A member does not answer, or was added and has never started.",
        "start it or check the network; run 'quorate rejoin' if its disk is lost, or 'quorate member remove' if it is not needed"),
    DAMAGED(
        Severity.WARNING,
        "DAMAGED",
        "Files of a replica are damaged, and not repaired yet.",
        "start all members of the keyspace, so that the replica can fetch the values, and check the disk"),
    HELD(
        Severity.WARNING,
        "HELD",
        "A move or a removal waits, because the copies that would remain are damaged.",
        "start the members and wait for the repair, or accept the loss of values with the --force command that the finding names"),
    DISK_LOW(
        Severity.WARNING,
        "LOW SPACE",
        "A member is low on disk space.",
        "enlarge the disk, or find large keys with 'quorate du', delete them and compact"),
    NO_ROOM(
        Severity.WARNING,
        "NO ROOM",
        "A keyspace needs a new replica, and no member has the disk space for it.",
        "add members, enlarge the disks, or delete keys and compact"),
    UNDER_REPLICATED(
        Severity.WARNING,
        "UNDER-REPLICATED",
        "A group has fewer running voters than it should have.",
        "start the members that are down, or wait for new replicas; the finding says what delays them"),
    LAGGING(
        Severity.WARNING,
        "LAGGING",
        "A replica has been behind for longer than an election timeout.",
        "wait for a member that has just started, or check its disk, load and network"),
    SLOW(
        Severity.WARNING,
        "SLOW",
        "A leader needs more than a tenth of the election timeout to reach a majority: MARGIN in 'quorate status' is below 10. The group may lose its leader without a failure.",
        "find the slow disk or connection, or raise --election-timeout"),
    ARCHIVE_BEHIND(
        Severity.WARNING,
        "NOT ARCHIVED",
        "An archive gets no restore points, its recent points lack a keyspace or may lack keys, or its archiver reports a failure.",
        "see the log of 'quorate archive run', or run 'quorate archive forget' if the archive is retired"),
    UNCHECKED(
        Severity.UNKNOWN,
        "NOT CHECKED",
        "A part of the cluster could not be checked: a member runs an earlier release, or the member that answers may be cut off.",
        "upgrade the member, or ask another member, too"),
    RECOVERING(
        Severity.NOTICE,
        "RECOVERING",
        "A member was impaired, and gets no leaders or replicas yet.",
        "wait, and see its log for the cause and the time"),
    CERTIFICATE_EXPIRING(
        Severity.NOTICE,
        "EXPIRES",
        "A certificate that a member needs expires within 30 days, and within a quarter of its validity.",
        "replace its file, which needs no restart"),
    INCOMING(
        Severity.NOTICE,
        "INCOMING",
        "This keyspace is the copy that a migration writes. It is suspended until the switch.",
        "run 'quorate migrate' with --switch; or with --abort, and then remove the copy"),
    OPEN_PORT(
        Severity.NOTICE,
        "OPEN PORT",
        "A port admits clients that the other security settings would keep out.",
        "require certificates or a login on that port, or keep it behind a firewall"),
    NEAR_QUOTA(
        Severity.NOTICE,
        "NEAR QUOTA",
        "A keyspace uses 80 % of its quota or more.",
        "delete keys and compact, or raise the quota"),
    SPACE_RISK(
        Severity.NOTICE,
        "SPACE RISK",
        "If this member were lost, the others would lack the disk space for its replicas.",
        "add members, enlarge the disks, or delete keys and compact"),
    ZONE_RISK(
        Severity.NOTICE,
        "ZONE RISK",
        "The loss of one zone would stop a group.",
        "add a member in a third zone, give the keyspace three replicas, or wait until its voters have moved");

    private final Severity severity;
    private final String title;
    private final String meaning;
    private final String nextStep;

    Kind(Severity severity, String title, String meaning, String nextStep) {
      this.severity = severity;
      this.title = title;
      this.meaning = meaning;
      this.nextStep = nextStep;
    }

    public Severity severity() {
      return severity;
    }

    public String title() {
      return title;
    }

    /// For the reference in the manual.
    public String meaning() {
      return meaning;
    }

    /// What an operator does in general. A rule that knows more about the case has its own text.
    public String nextStep() {
      return nextStep;
    }
  }

  public static Finding of(Kind kind, MemberFacts member, String sentence, String nextStep) {
    return new Finding(kind, Subject.MEMBER, member.name(), NO_GROUP, sentence, nextStep);
  }

  /// A group that stores no keyspace concerns the cluster.
  public static Finding of(Kind kind, GroupView group, String sentence, String nextStep) {
    Subject subject = group.keyspace().isPresent() ? Subject.KEYSPACE : Subject.CLUSTER;
    return new Finding(
        kind, subject, group.keyspace().orElse(""), group.number(), sentence, nextStep);
  }

  /// Whether the cluster counts as unhealthy because of this.
  public boolean isProblem() {
    return kind.severity == Severity.CRITICAL || kind.severity == Severity.WARNING;
  }

  /// A kind, severity or subject as in the API and the metrics.
  public static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
