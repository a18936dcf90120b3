package io.quorate.zookeeper.session;

import io.grpc.Status;
import io.quorate.kv.LostValueException;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Identity;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreeReader;
import io.quorate.memory.Account;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.keyspace.LongRead;
import io.quorate.zookeeper.login.ClientIdentities;
import io.quorate.zookeeper.watch.MissedEvents;
import io.quorate.zookeeper.watch.Watches;
import io.quorate.zookeeper.wire.Answer;
import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.RecordWriter;
import io.quorate.zookeeper.wire.Request;
import io.quorate.zookeeper.wire.WatchEvent;
import io.quorate.zookeeper.wire.WatchKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Executes requests of one connection that read nodes or concern watches.
///
/// The node's thread sets the watches between two commands, and so knows the state to which they
/// belong. It also reads single nodes whose data are in memory. Other threads read the rest from a
/// view of the same state, each when the account for responses has room.
final class LocalRequests {
  /// Answers that are longer together are prepared one after the other.
  private static final int BATCH_BYTES_MAX = 1 << 20;

  /// What counts for an answer with the data of one znode, whose length is not known yet.
  private static final int LONG_READ_BYTES = 128 << 10;

  private final TreeClients clients;
  private final ClientConnection connection;
  private final long session;
  private final PortContext port;

  /// @param answers empty for requests that need the view
  private record Begun(List<Optional<Answer>> answers, long zxid, Optional<LongRead> read) {}

  LocalRequests(TreeClients clients, ClientConnection connection, long session, PortContext port) {
    this.clients = clients;
    this.connection = connection;
    this.session = session;
    this.port = port;
  }

  /// @param then gets answers for the first requests, at least for one: the others would make them
  ///   too long
  void execute(List<Received> batch, Consumer<List<Answer>> then) {
    clients
        .keyspace()
        .keys()
        .query(
            Consistency.SERIALIZABLE,
            store -> begin(batch, store),
            outcome -> {
              switch (outcome) {
                case Outcome.Done(var begun, _) when begun.read.isEmpty() ->
                    then.accept(begun.answers.stream().map(Optional::orElseThrow).toList());
                case Outcome.Done(var begun, _) -> readWithin(BATCH_BYTES_MAX, batch, begun, then);
                case Outcome.Refused<?> _, Outcome.Unknown<?> _ ->
                    connection.fail(TreeCommands.failure(outcome));
              }
            });
  }

  // ---- on the node's thread

  private Begun begin(List<Received> batch, KvStore store) {
    TreeReader tree = store.nodes();
    long zxid = store.revision();
    List<Optional<Answer>> answers = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < batch.size() && bytes < BATCH_BYTES_MAX; i++) {
      Optional<Answer> answer = begin(batch.get(i), zxid, tree, store);
      answers.add(answer);
      bytes += answer.isPresent() ? answer.get().size() : expectedBytes(batch.get(i));
    }
    if (!connection.isOpen()) { // its watches may have been removed while this waited
      clients.watches().removeAll(connection);
    }
    Optional<LongRead> read =
        answers.stream().allMatch(Optional::isPresent)
            ? Optional.empty()
            : Optional.of(
                clients.keyspace().views().newRead(() -> !connection.isOpen()).begin(store));
    return new Begun(answers, zxid, read);
  }

  /// A list of children, an ACL or a `multi` may be of any length. It ends its batch.
  private static long expectedBytes(Received longRead) {
    return longRead.request() instanceof Request.NodeRead read && isBounded(read)
        ? LONG_READ_BYTES
        : BATCH_BYTES_MAX;
  }

  private static boolean isBounded(Request.NodeRead read) {
    return switch (read) {
      case Request.Exists _, Request.GetData _, Request.CountDescendants _ -> true;
      case Request.GetChildren _, Request.GetAcl _ -> false;
    };
  }

  /// Sets or removes the watches of a request, and answers it if that is quick.
  private Optional<Answer> begin(Received received, long zxid, TreeReader tree, KvStore store) {
    int xid = received.xid();
    Watches<ClientConnection> watches = clients.watches();
    return switch ((Request.Local) received.request()) {
      case Request.NodeRead read -> begin(received, read, zxid, tree);
      case Request.AddWatch(var path, var mode) -> {
        watches.add(mode, path, connection);
        yield Optional.of(new Answer(xid, zxid, out -> out.int32(0)));
      }
      case Request.FindWatches find ->
          Optional.of(
              find(find)
                  ? new Answer(xid, zxid, Answer.Body.EMPTY)
                  : new Answer(xid, zxid, TreeError.NO_WATCHER));
      case Request.SetWatches set -> {
        List<WatchEvent> missed =
            MissedEvents.of(set, tree, zxid, (kind, path) -> watches.add(kind, path, connection));
        yield Optional.of(
            new Answer(xid, zxid, TreeError.OK, Answer.Body.EMPTY, received.bytes(), missed));
      }
      case Request.GetEphemerals(var prefix) ->
          Optional.of(
              TreeReader.ephemerals(store.keysOf(session), prefix, port.answerBytesMax())
                  .map(paths ->
                      new Answer(
                          xid,
                          zxid,
                          TreeError.OK,
                          out -> out.strings(paths),
                          paths.stream().mapToLong(String::length).sum(),
                          List.of()))
                  .orElseGet(() -> new Answer(xid, zxid, TreeError.MARSHALLING_ERROR)));
      case Request.WhoAmI() ->
          Optional.of(
              new Answer(
                  xid, zxid, out -> write(ClientIdentities.shown(received.identities()), out)));
      case Request.Refused(var error) -> Optional.of(new Answer(xid, zxid, error));
      case Request.MultiRead _ -> Optional.empty();
    };
  }

  /// Only [Request.Exists] watches a node that does not exist. If the client may not read the node,
  /// it gets no events.
  private Optional<Answer> begin(
      Received received, Request.NodeRead read, long zxid, TreeReader tree) {
    if (read.isWatching()
        && (read instanceof Request.Exists || tree.zxids(read.path()).isPresent())) {
      clients.watches().add(kindOf(read), read.path(), connection);
    }
    boolean isList = read instanceof Request.GetChildren;
    if (tree.takesLong(read.path(), isList)) {
      return Optional.empty();
    }
    // Data are shared with the store, but names are copied.
    long bytesMax =
        isList ? Math.min(LONG_READ_BYTES, port.answerBytesMax()) : port.answerBytesMax();
    Answer answer =
        new NodeReads(tree, received.identities(), bytesMax).answer(received.xid(), zxid, read);
    return !isList || (answer.size() <= bytesMax && connection.tryPrepare(answer.size()))
        ? Optional.of(answer)
        : Optional.empty();
  }

  private static WatchKind kindOf(Request.NodeRead read) {
    return read instanceof Request.GetChildren ? WatchKind.CHILDREN : WatchKind.DATA;
  }

  private boolean find(Request.FindWatches find) {
    Watches<ClientConnection> watches = clients.watches();
    boolean isFound = false;
    for (WatchKind kind : find.kinds()) {
      isFound |=
          find.removes()
              ? watches.remove(kind, find.path(), connection)
              : watches.contains(kind, find.path(), connection);
    }
    return isFound;
  }

  private static void write(List<Identity> identities, RecordWriter out) {
    out.int32(identities.size());
    identities.forEach(each -> out.string(each.scheme()).string(each.id()));
  }

  // ---- on other threads

  /// The client, as the threads for reads see it. They let clients take turns.
  private final class Reading implements OpenCall {
    private final Account reservation;

    Reading(Account reservation) {
      this.reservation = reservation;
    }

    @Override
    public void fail(Status status) {
      reservation.close();
      connection.fail("a request was not executed: " + status);
    }

    @Override
    public Object client() {
      return connection;
    }

    @Override
    public void drop() {
      reservation.close();
      connection.dropRequests();
    }

    @Override
    public boolean isAbandoned() {
      return !connection.isOpen();
    }
  }

  /// Reads when the account for responses has room for so many bytes. The length of an answer is
  /// known only afterwards, so longer answers are read again, with the whole account.
  private void readWithin(
      long bytes, List<Received> batch, Begun begun, Consumer<List<Answer>> then) {
    Consumer<Account> read =
        reservation -> {
          Optional<List<Answer>> answers = answers(batch, begun, bytes);
          if (answers.isEmpty()) {
            reservation.close();
            readWithin(port.answerBytesMax(), batch, begun, then);
            return;
          }
          begun.read.orElseThrow().end();
          then.accept(answers.get());
          connection.eventLoop().execute(reservation::close); // the connection is charged by then
        };
    clients
        .keyspace()
        .responses()
        .reserve(
            bytes,
            granted -> new Reading(granted).answerBy(port.readers(), () -> read.accept(granted)));
  }

  /// Empty if the answers need more than the reserved bytes, and more can be reserved.
  private Optional<List<Answer>> answers(List<Received> batch, Begun begun, long reservedBytes) {
    TreeReader tree = begun.read.orElseThrow().view().nodes();
    boolean isLastTry = reservedBytes >= port.answerBytesMax();
    long restBytes = reservedBytes;
    List<Answer> answers = new ArrayList<>();
    for (Optional<Answer> known : begun.answers) {
      Received request = batch.get(answers.size());
      long bytesMax = isLastTry ? port.answerBytesMax() : restBytes;
      answers.add(known.orElseGet(() -> answer(request, begun.zxid, tree, bytesMax)));
      restBytes -= known.isPresent() ? 0 : answers.getLast().size();
      if (restBytes < 0 && !isLastTry) {
        return Optional.empty();
      }
    }
    return Optional.of(answers);
  }

  private Answer answer(Received received, long zxid, TreeReader tree, long bytesMax) {
    int xid = received.xid();
    NodeReads reads = new NodeReads(tree, received.identities(), bytesMax);
    try {
      return switch ((Request.Local) received.request()) {
        case Request.NodeRead read -> reads.answer(xid, zxid, read);
        case Request.MultiRead multi -> reads.answer(xid, zxid, multi);
        case Request.SetWatches _,
            Request.AddWatch _,
            Request.FindWatches _,
            Request.GetEphemerals _,
            Request.WhoAmI _,
            Request.Refused _ ->
            throw new IllegalStateException("answered at once: " + received);
      };
    } catch (LostValueException _) {
      return new Answer(xid, zxid, TreeError.RUNTIME_INCONSISTENCY); // the log has named the file
    }
  }
}
