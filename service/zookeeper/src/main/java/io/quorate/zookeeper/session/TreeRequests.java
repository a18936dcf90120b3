package io.quorate.zookeeper.session;

import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.tree.TreeAnswer;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreeRequest;
import io.quorate.kv.tree.TreeResult;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.zookeeper.login.TreeAudit;
import io.quorate.zookeeper.wire.Answer;
import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.Request;
import io.quorate.zookeeper.wire.Results;
import io.quorate.zookeeper.wire.TreeSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Executes the requests of one connection. Thread-safe.
final class TreeRequests {
  /// The zxid in answers to unknown operations.
  private static final long UNKNOWN_ZXID = -1;

  private final TreeClients clients;
  private final ClientConnection connection;
  private final TreeSession session;
  private final LocalRequests local;
  private final TreeAudit audit;

  TreeRequests(
      TreeClients clients, ClientConnection connection, TreeSession session, PortContext port) {
    this.audit = port.audit();
    this.clients = clients;
    this.connection = connection;
    this.session = session;
    this.local = new LocalRequests(clients, connection, session.id(), port);
  }

  Keyspace keyspace() {
    return clients.keyspace();
  }

  /// Executes requests of the same kind that follow each other.
  ///
  /// If they were not executed, or if that is unknown, the connection fails.
  ///
  /// @param then gets an answer for each of them, in order
  void execute(List<Received> batch, Consumer<List<Answer>> then) {
    Received first = batch.getFirst();
    switch (first.request()) {
      case Request.Write _, Request.Sync _ when session.isReadOnly() ->
          then.accept(
              batch.stream()
                  .map(each -> new Answer(each.xid(), Answer.NO_ZXID, TreeError.NOT_READ_ONLY))
                  .toList());
      case Request.CloseSession() when session.isReadOnly() ->
          then.accept(List.of(new Answer(first.xid(), Answer.NO_ZXID, Answer.Body.EMPTY)));
      case Request.Write _ -> write(batch, then);
      case Request.Local _ -> local.execute(batch, then);
      case Request.Sync(var path) -> sync(first.xid(), path, then);
      case Request.CloseSession() -> close(first.xid(), then);
      case Request.Unknown() ->
          then.accept(List.of(new Answer(first.xid(), UNKNOWN_ZXID, TreeError.UNIMPLEMENTED)));
    }
  }

  // ---- changes

  private void write(List<Received> batch, Consumer<List<Answer>> then) {
    long growth = batch.stream().mapToLong(TreeRequests::growth).sum();
    boolean hasRoom = growth == 0 || clients.hasRoomFor(growth);
    Predicate<Received> isAllowed = request -> hasRoom || growth(request) == 0;
    List<TreeRequest> allowed =
        batch.stream().filter(isAllowed).map(request -> write(request).changes()).toList();
    if (allowed.isEmpty()) {
      answer(batch, isAllowed, List.of(), then);
      return;
    }
    clients
        .commands()
        .submit(
            connection,
            new Command.ChangeTree(
                session.id(),
                session.attachment(),
                clients.commands().wallMillis(),
                batch.getFirst().identities(),
                allowed,
                clients.haveQuotas()),
            connection::isOpen,
            outcome -> {
              if (outcome instanceof Outcome.Done(KvResponse.ChangeTree(_, var answers), _)) {
                answer(batch, isAllowed, answers, then);
              } else {
                boolean isUnknown = outcome instanceof Outcome.Unknown;
                List<TreeAudit.Write> audited =
                    batch.stream()
                        .filter(audit::records)
                        .map(request ->
                            new TreeAudit.Write(
                                request,
                                isUnknown && isAllowed.test(request)
                                    ? List.of()
                                    : notExecuted(request)))
                        .toList();
                audit.logWrites(
                    session.id(), audited, () -> connection.fail(TreeCommands.failure(outcome)));
              }
            });
  }

  private static Request.Write write(Received request) {
    return (Request.Write) request.request();
  }

  /// How much memory the keyspace needs for a request.
  private static long growth(Received request) {
    return write(request).changes().changes().stream().anyMatch(TreeRequests::needsRoom)
        ? request.bytes()
        : 0;
  }

  /// Rights can be revoked in a full keyspace, too.
  private static boolean needsRoom(TreeChange change) {
    return switch (change) {
      case TreeChange.Create _, TreeChange.SetData _ -> true;
      case TreeChange.SetAcl _, TreeChange.Delete _, TreeChange.Check _ -> false;
    };
  }

  /// @param isAllowed whether a request was executed. The others have found the quota exceeded
  /// @param results of those that were executed
  private void answer(
      List<Received> batch,
      Predicate<Received> isAllowed,
      List<TreeAnswer> results,
      Consumer<List<Answer>> then) {
    Iterator<TreeAnswer> next = results.iterator();
    List<Answer> answers = new ArrayList<>();
    List<TreeAudit.Write> audited = new ArrayList<>();
    for (Received request : batch) {
      if (isAllowed.test(request)) {
        TreeAnswer result = next.next();
        answers.add(Results.answer(request.xid(), write(request), result));
        if (audit.records(request)) {
          audited.add(new TreeAudit.Write(request, result.results()));
        }
      } else {
        answers.add(new Answer(request.xid(), Answer.NO_ZXID, TreeError.SYSTEM_ERROR));
        if (audit.records(request)) {
          audited.add(new TreeAudit.Write(request, notExecuted(request)));
        }
      }
    }
    audit.logWrites(session.id(), audited, () -> then.accept(answers));
  }

  private static List<TreeResult> notExecuted(Received request) {
    return Collections.nCopies(
        write(request).changes().changes().size(),
        new TreeResult.Failed(TreeError.RUNTIME_INCONSISTENCY));
  }

  // ---- others

  /// Waits until this server has everything that was written before anywhere.
  private void sync(int xid, String path, Consumer<List<Answer>> then) {
    clients
        .keyspace()
        .keys()
        .query(
            Consistency.LINEARIZABLE,
            store -> new Answer(xid, store.revision(), out -> out.string(path)),
            outcome -> answer(outcome, then));
  }

  private void close(int xid, Consumer<List<Answer>> then) {
    clients.end(
        connection,
        session.id(),
        outcome ->
            answer(outcome.map(_ -> new Answer(xid, clients.revision(), Answer.Body.EMPTY)), then));
  }

  private void answer(Outcome<Answer> outcome, Consumer<List<Answer>> then) {
    if (outcome instanceof Outcome.Done(var answer, _)) {
      then.accept(List.of(answer));
    } else {
      connection.fail(TreeCommands.failure(outcome));
    }
  }
}
