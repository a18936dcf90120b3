package io.quorate.server.call;

import io.grpc.Status;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.bytes.ControlCharacters;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.DeferredRequests;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.ReplyTask;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.keyspace.request.SessionIds;
import java.util.EnumSet;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Finds this member's replica of the keyspace that a call selects.
public final class KeyspaceSelector {
  /// Name of the metadata entry and of the HTTP header. etcd's messages have no field for it.
  public static final String NAME = "quorate-keyspace";

  /// Means that the request does not name a group. No group has this number.
  private static final long ANY_GROUP = 0;

  private static final Status INCOMPLETE =
      Status.UNAVAILABLE.withDescription(
          "quorate: this member still receives the restored keyspace; try again, or use another member");

  /// Executes a request with the service of one keyspace.
  public interface InKeyspace<S, Q, A> {
    void handle(S service, Q request, UnaryCall<Q, A> call);
  }

  private final Keyspaces keyspaces;
  private final SessionIds sessionIds;
  private final ResponseHeader ids;

  /// @param sessionIds for the first session of a keyspace, which begins its history
  /// @param ids of the cluster and this member
  public KeyspaceSelector(Keyspaces keyspaces, SessionIds sessionIds, ResponseHeader ids) {
    this.ids = ids;
    this.keyspaces = keyspaces;
    this.sessionIds = sessionIds;
  }

  /// The keyspace of calls without a name; see [Keyspaces#findDefault].
  public Optional<Keyspace> defaultKeyspace() {
    return keyspaces.findDefault();
  }

  /// The header of a response about the cluster, for a client of the keyspace with this name. Its
  /// term must be that keyspace's, or the client would see it fall. A member without a replica does
  /// not know it, and names none.
  public ResponseHeader clusterHeader(String name) {
    return keyspaces.find(name).map(Keyspace::header).orElse(ids);
  }

  /// A handler that gets the selected keyspace.
  public <Q, A> Handler<Q, A> atReplica(InKeyspace<Keyspace, Q, A> handler) {
    return atReplica((keyspace, _) -> keyspace, handler);
  }

  /// As [#atReplica(InKeyspace)], for the status of a replica. That of the default keyspace is the
  /// status of the member, which operators also need during a restore.
  public <Q, A> Handler<Q, A> forStatus(InKeyspace<Keyspace, Q, A> handler) {
    return new Handler.Unary<>(
        (request, call) -> {
          Consumer<Keyspace> execution = keyspace -> handler.handle(keyspace, request, call);
          keyspaces
              .findDefault()
              .filter(found -> !found.isOpen() && found.entry().name().equals(call.keyspace()))
              .ifPresentOrElse(
                  execution,
                  () -> new Search(call.scope().group(ANY_GROUP), call, execution).begin());
        },
        EnumSet.of(Handler.Trait.AT_REPLICA));
  }

  /// A handler that gets an object for one call in the selected keyspace.
  public <S, Q, A> Handler<Q, A> atReplica(
      BiFunction<Keyspace, CallHead, S> service, InKeyspace<S, Q, A> handler) {
    return atReplica(_ -> ANY_GROUP, service, handler);
  }

  /// Like [#atReplica(BiFunction, InKeyspace)], for requests that refer to data in a keyspace, such
  /// as a session. They also contain the group number, because the keyspace may have been dropped
  /// and created again with the same name.
  ///
  /// @param group returns the group number in a request, or 0 if there is none
  public <S, Q, A> Handler<Q, A> atReplica(
      ToLongFunction<Q> group,
      BiFunction<Keyspace, CallHead, S> service,
      InKeyspace<S, Q, A> handler) {
    return new Handler.Unary<>(
        (request, call) -> {
          long named = groupOf(call, group.applyAsLong(request));
          long wanted = call.scope().group(named);
          ReadOptions options = call.head().read();
          Keyspace found = keyspaces.find(call.keyspace()).orElse(null);
          if (found != null
              && named == ANY_GROUP
              && (wanted == ANY_GROUP || wanted == found.entry().group())
              && options.needsNoHistory()) {
            options.group().accept(found.entry().group());
            handler.handle(service.apply(found, call.head()), request, call);
          } else {
            Consumer<Keyspace> execution =
                keyspace -> handler.handle(service.apply(keyspace, call.head()), request, call);
            new Search(wanted, call, execution).begin();
          }
        },
        EnumSet.of(Handler.Trait.AT_REPLICA));
  }

  /// Finds the keyspace of a call that may have to wait for the catalogue or for the keyspace's
  /// history, and executes the call there.
  private final class Search {
    private final String name;
    private final long group;
    private final ReadOptions options;
    private final OpenCall call;
    private final Consumer<Keyspace> handler;

    Search(long group, Call<?, ?> call, Consumer<Keyspace> handler) {
      this.name = call.keyspace();
      this.group = group;
      this.options = call.head().read();
      this.call = call;
      this.handler = handler;
    }

    void begin() {
      Optional<Keyspace> found = find(name, group);
      if (found.filter(this::isOfSession).isPresent()) {
        execute(found.get());
      } else if (!KeyspaceEntry.isName(name)) {
        call.fail(unknown(name));
      } else {
        keyspaces.refreshFor(name, outcome -> resume(() -> refreshed(outcome)));
      }
    }

    /// A member that is behind may still have an earlier keyspace with this name.
    private boolean isOfSession(Keyspace keyspace) {
      return keyspace.requests().isOfSession(options);
    }

    private void refreshed(Outcome<?> outcome) {
      Optional<Keyspace> found = find(name, group);
      if (found.filter(this::isOfSession).isPresent()) {
        execute(found.get());
      } else if (found.isPresent() && outcome instanceof Outcome.Done<?>) {
        found
            .get()
            .requests()
            .confirmSession(options, call, () -> resume(() -> execute(found.get())));
      } else {
        call.fail(notFound(name, group, outcome));
      }
    }

    private void execute(Keyspace keyspace) {
      options.group().accept(keyspace.entry().group());
      options
          .history()
          .ifPresentOrElse(
              asked ->
                  keyspace
                      .history()
                      .name(
                          sessionIds,
                          asked,
                          call::fail,
                          () -> resume(() -> handler.accept(keyspace))),
              () -> handler.accept(keyspace));
    }

    /// Continues the call on the node's thread, where nobody else would tell the client of a
    /// failure.
    private void resume(Runnable action) {
      new ReplyTask(call, action).run();
    }
  }

  /// Begins a call with a stream of requests, which the selected keyspace executes. A member that
  /// is behind may execute it in an earlier keyspace with this name.
  public <Q> Requests<Q> stream(StreamCall<Q, ?> client, Function<Keyspace, Requests<Q>> call) {
    return stream(client, ANY_GROUP, true, call);
  }

  /// As [#stream], for calls that should not begin in an earlier keyspace. A member that cannot
  /// read the catalogue serves what it has. When it can again, the calls of dropped keyspaces end.
  public <Q> Requests<Q> currentStream(
      StreamCall<Q, ?> client, Function<Keyspace, Requests<Q>> call) {
    StreamGroup group = client.head().stream();
    boolean isPermanent = Catalogue.isPermanent(client.keyspace());
    // Another history tells a watcher of a restore, as a compaction after which it can go on.
    boolean followsRestore = isPermanent && group.knownHistory().orElse(0) != 0;
    return stream(
        client,
        followsRestore ? ANY_GROUP : group.known(),
        isPermanent || groupOf(client, group.known()) != ANY_GROUP,
        keyspace -> {
          group.serving().accept(keyspace.entry().group());
          if (group.knownHistory().isEmpty()) {
            return call.apply(keyspace);
          }
          DeferredRequests<Q> requests = new DeferredRequests<>();
          keyspace
              .history()
              .name(
                  sessionIds,
                  group.servingHistory(),
                  client::fail,
                  () -> requests.passTo(call.apply(keyspace)));
          return requests;
        });
  }

  /// @param isCertain whether to use a keyspace that this member hosts without a look at the
  ///   catalogue
  private <Q> Requests<Q> stream(
      StreamCall<Q, ?> client,
      long named,
      boolean isCertain,
      Function<Keyspace, Requests<Q>> call) {
    long group = client.scope().group(groupOf(client, named));
    String name = client.keyspace();
    Optional<Keyspace> keyspace = find(name, group);
    if (isCertain && keyspace.isPresent()) {
      return call.apply(keyspace.get());
    }
    DeferredRequests<Q> requests = new DeferredRequests<>();
    Consumer<Outcome<?>> begin =
        outcome ->
            find(name, group)
                .ifPresentOrElse(
                    found -> requests.passTo(call.apply(found)),
                    () -> client.fail(notFound(name, group, outcome)));
    if (keyspace.isPresent()) {
      keyspaces.tryRefresh(begin);
    } else if (KeyspaceEntry.isName(name)) {
      keyspaces.refreshFor(name, begin);
    } else {
      client.fail(unknown(name));
    }
    return requests;
  }

  /// A resumed call stays in its group, whichever has the keyspace's name by now.
  private static long groupOf(OpenCall call, long named) {
    return call.attachment().isResumed() ? call.attachment().start().group() : named;
  }

  private Optional<Keyspace> find(String name, long group) {
    return keyspaces
        .find(name)
        .filter(found -> group == ANY_GROUP || group == found.entry().group());
  }

  /// The error for a keyspace that was not found. It is reported as unknown only after the
  /// catalogue was read successfully.
  private Status notFound(String name, long group, Outcome<?> refreshed) {
    if (keyspaces
        .findPlaced(name)
        .filter(entry -> group == ANY_GROUP || group == entry.group())
        .isPresent()) {
      return Errors.withoutEffect(
          keyspaces.findPlaced(name).filter(KeyspaceEntry::isRestoring).isPresent()
              ? restoring(name)
              : Catalogue.isPermanent(name) ? INCOMPLETE : Errors.NOT_SERVED_HERE);
    }
    return switch (refreshed) {
      case Outcome.Done<?> _ when group == ANY_GROUP ->
          Catalogue.isPermanent(name) ? Errors.withoutEffect(INCOMPLETE) : unknown(name);
      case Outcome.Done<?> _ -> dropped(name, group);
      case Outcome.Refused(var reason) -> Errors.ofRepeatable(reason);
      case Outcome.Unknown(var doubt) -> Errors.of(doubt);
    };
  }

  /// The error for a call that names the group of a former keyspace.
  public static Status dropped(String name, long group) {
    return Status.NOT_FOUND.withDescription(
        "quorate: keyspace '%s' with group %s was dropped"
            .formatted(name, Long.toUnsignedString(group)));
  }

  /// The error for a keyspace that does not exist. Clients should not retry.
  public static Status unknown(String name) {
    return Status.NOT_FOUND.withDescription(
        "quorate: keyspace '%s' does not exist".formatted(ControlCharacters.escape(name)));
  }

  /// The error for a keyspace that [is being restored][KeyspaceEntry#isRestoring].
  public static Status restoring(String name) {
    return Status.UNAVAILABLE.withDescription(
        "quorate: keyspace '%s' is closed until 'quorate keyspace restore' has filled it; if that is not running, run it%s"
            .formatted(name, Catalogue.isPermanent(name) ? "" : ", or drop the keyspace"));
  }
}
