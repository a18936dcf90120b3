package io.quorate.zookeeper.login;

import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.Identity;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeResult;
import io.quorate.server.flags.LogOptions;
import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.Request;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs who has changed which znode, or has tried to. Fields and their values have ZooKeeper's
/// names. The member to which a client is connected logs its changes, before it answers them.
public final class AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(LogOptions.AUDIT);
  private static final String LETTERS_OF_PERMISSIONS = "rwcda";

  private AuditLog() {}

  /// Logs each change of a request.
  ///
  /// @param results one for each change; empty if it is not known whether they were executed
  public static void log(long session, Received request, List<TreeResult> results) {
    List<TreeChange> changes = ((Request.Write) request.request()).changes().changes();
    List<Identity> identities = ClientIdentities.shown(request.identities());
    String user =
        identities.stream()
            .map(Identity::id)
            .filter(id -> !id.isEmpty())
            .collect(Collectors.joining(","));
    for (int i = 0; i < changes.size(); i++) {
      if (!(changes.get(i) instanceof TreeChange.Check)) {
        LoggingEventBuilder line =
            LOG.atInfo()
                .addKeyValue("session", "0x%x".formatted(session))
                .addKeyValue("user", user)
                .addKeyValue("ip", identities.getFirst().id());
        log(
            line,
            changes.get(i),
            results.isEmpty() ? Optional.empty() : Optional.of(results.get(i)));
      }
    }
  }

  private static void log(
      LoggingEventBuilder client, TreeChange change, Optional<TreeResult> result) {
    String path =
        result.orElse(null) instanceof TreeResult.Created created ? created.path() : change.path();
    LoggingEventBuilder line = client.addKeyValue("znode", path);
    line =
        switch (change) {
          case TreeChange.Create create ->
              line.addKeyValue("operation", "create")
                  .addKeyValue("znode_type", create.mode().name().toLowerCase(Locale.ROOT));
          case TreeChange.SetAcl set ->
              line.addKeyValue("operation", "setAcl").addKeyValue("acl", text(set.acl()));
          case TreeChange.SetData _ -> line.addKeyValue("operation", "setData");
          case TreeChange.Delete _ -> line.addKeyValue("operation", "delete");
          case TreeChange.Check _ -> line.addKeyValue("operation", "check");
        };
    line.addKeyValue(
            "result",
            result
                .map(known -> known instanceof TreeResult.Failed ? "failure" : "success")
                .orElse("unknown"))
        .log("audit");
  }

  /// Logs that the end of a session has deleted a znode.
  public static void deletedWithSession(String path) {
    LOG.atInfo()
        .addKeyValue("znode", path)
        .addKeyValue("operation", "ephemeralZNodeDeletionOnSessionCloseOrExpire")
        .addKeyValue("result", "success")
        .log("audit");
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
