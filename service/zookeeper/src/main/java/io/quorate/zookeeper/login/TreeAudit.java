package io.quorate.zookeeper.login;

import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.Identity;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeResult;
import io.quorate.server.call.audit.AuditLine;
import io.quorate.server.call.audit.AuditLine.Result;
import io.quorate.server.call.audit.AuditLog;
import io.quorate.server.flags.AuditOptions.Topic;
import io.quorate.zookeeper.watch.CommandEvents;
import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.Request;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates the audit lines of ZooKeeper's clients. Fields and their values have ZooKeeper's names.
public final class TreeAudit {
  private static final String LETTERS_OF_PERMISSIONS = "rwcda";
  private static final String LOGIN = "login";

  /// A write with its results: one for each change, or none if its outcome is unknown.
  public record Write(Received request, List<TreeResult> results) {}

  private final AuditLog log;
  private final boolean recordsAll;
  private final boolean recordsAdministration;

  public TreeAudit(AuditLog log) {
    this.log = log;
    this.recordsAll = log.records(Topic.ZNODES);
    this.recordsAdministration = log.records(Topic.ADMINISTRATION);
  }

  /// Whether any change of a write gets a line.
  public boolean records(Received write) {
    return recordsAll
        || (recordsAdministration && changes(write).stream().anyMatch(this::isRecorded));
  }

  /// A new ACL changes rights, so it counts as administration.
  private boolean isRecorded(TreeChange change) {
    return switch (change) {
      case TreeChange.SetAcl _ -> true;
      case TreeChange.Create _, TreeChange.SetData _, TreeChange.Delete _ -> recordsAll;
      case TreeChange.Check _ -> false;
    };
  }

  /// Logs the changes of writes, and then lets the client know their outcome.
  public void logWrites(long session, List<Write> writes, Runnable respond) {
    if (writes.isEmpty()) {
      respond.run();
    } else {
      log.write(
          writes.stream().flatMap(write -> lines(session, write)),
          writes.stream().mapToLong(write -> write.request.bytes()).sum(),
          respond);
    }
  }

  /// Logs the znodes that the end of a session has deleted.
  public void logDeletedWithSession(CommandEvents deleted) {
    if (recordsAll && deleted.hasNodes()) {
      log.write(
          deleted
              .nodes()
              .map(event ->
                  new AuditLine()
                      .with("znode", event.path())
                      .with("operation", "ephemeralZNodeDeletionOnSessionCloseOrExpire")
                      .with(Result.SUCCESS)),
          deleted.memory(),
          () -> {});
    }
  }

  /// @param isVerified false if anybody can make up such a login, or if it has failed
  void logLogin(String ip, Identity identity, boolean isVerified, Result result) {
    if (result == Result.FAILURE) {
      log.countFailedLogin();
    }
    if (recordsAdministration && (isVerified || log.admitsAttempt(ip, LOGIN))) {
      log.note(
          new AuditLine()
              .withText("user", identity.id())
              .with("ip", ip)
              .with("operation", LOGIN)
              .withText("scheme", identity.scheme())
              .with(result));
    }
  }

  private static List<TreeChange> changes(Received write) {
    return ((Request.Write) write.request()).changes().changes();
  }

  private Stream<AuditLine> lines(long session, Write write) {
    List<TreeChange> changes = changes(write.request);
    List<Identity> identities = ClientIdentities.logged(write.request.identities());
    String user =
        identities.stream()
            .map(Identity::id)
            .filter(id -> !id.isEmpty())
            .collect(Collectors.joining(","));
    return IntStream.range(0, changes.size())
        .filter(i -> isRecorded(changes.get(i)))
        .mapToObj(i ->
            describe(
                new AuditLine()
                    .with("session", "0x" + Long.toHexString(session))
                    .with("user", user)
                    .with("ip", identities.getFirst().id()),
                changes.get(i),
                write.results.isEmpty() ? null : write.results.get(i)));
  }

  private static AuditLine describe(
      AuditLine line, TreeChange change, @Nullable TreeResult result) {
    line.with(
        "znode", result instanceof TreeResult.Created created ? created.path() : change.path());
    switch (change) {
      case TreeChange.Create create ->
          line.with("operation", "create")
              .with("znode_type", create.mode().name().toLowerCase(Locale.ROOT));
      case TreeChange.SetAcl set -> line.with("operation", "setAcl").with("acl", text(set.acl()));
      case TreeChange.SetData _ -> line.with("operation", "setData");
      case TreeChange.Delete _ -> line.with("operation", "delete");
      case TreeChange.Check _ -> line.with("operation", "check");
    }
    return line.with(
        switch (result) {
          case null -> Result.UNKNOWN;
          case TreeResult.Failed _ -> Result.FAILURE;
          default -> Result.SUCCESS;
        });
  }

  private static String text(List<Acl> acl) {
    return acl.stream()
        .map(each ->
            "%s:%s:%s".formatted(each.scheme(), withoutSecret(each), letters(each.permissions())))
        .collect(Collectors.joining(","));
  }

  /// The name of a user is followed by a hash, and with the scheme `auth` often by the password.
  private static String withoutSecret(Acl acl) {
    return acl.scheme().equals("digest") || acl.scheme().equals("auth")
        ? acl.id().split(":", 2)[0]
        : acl.id();
  }

  /// In the order of ZooKeeper's command line.
  private static String letters(int permissions) {
    StringBuilder letters = new StringBuilder();
    for (char letter : "cdrwa".toCharArray()) {
      if ((permissions & 1 << LETTERS_OF_PERMISSIONS.indexOf(letter)) != 0) {
        letters.append(letter);
      }
    }
    return letters.toString();
  }
}
