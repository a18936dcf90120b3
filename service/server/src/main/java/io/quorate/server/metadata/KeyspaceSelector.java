package io.quorate.server.metadata;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.bytes.ControlCharacters;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.keyspace.request.SessionIds;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.DeferredRequests;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.ReplyTask;
import io.quorate.server.rpc.StreamMethod;
import io.quorate.server.rpc.StreamMethod.Answers;
import io.quorate.server.rpc.StreamMethod.Requests;
import io.quorate.server.rpc.UnaryMethod;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Finds the keyspace of a call. etcd's messages have no field for its name, so the name is passed
/// in gRPC metadata ([KeyspaceMetadata]) or in a header of the JSON gateway. Calls without a name
/// use that of their [CallScope].
public final class KeyspaceSelector {
  /// Name of the metadata entry and of the HTTP header.
  public static final String NAME = "quorate-keyspace";

  /// Means that the request does not name a group. No group has this number.
  private static final long ANY_GROUP = 0;

  private static final Context.Key<String> KEY = Context.key(NAME);

  /// Executes a request with the service of one keyspace.
  public interface Handler<S, Q, A> {
    void handle(S service, Q request, Reply<A> reply);
  }

  private final Keyspaces keyspaces;
  private final SessionIds sessionIds;
  private final Set<String> unaryMethods = new HashSet<>();

  /// @param sessionIds for the first session of a keyspace, which begins its history
  public KeyspaceSelector(Keyspaces keyspaces, SessionIds sessionIds) {
    this.keyspaces = keyspaces;
    this.sessionIds = sessionIds;
  }

  /// A context in which calls use the keyspace with this name.
  public static Context context(String name) {
    return Context.current().withValue(KEY, name);
  }

  /// The name of the keyspace that the current call has selected.
  public static String selected() {
    String named = KEY.get();
    return named == null ? CallScope.current().keyspace() : named;
  }

  /// The keyspace of calls without a name, which every server hosts.
  public Keyspace defaultKeyspace() {
    return keyspaces.find(Keyspaces.DEFAULT).orElseThrow();
  }

  /// Creates a method that is executed by the service of the selected keyspace.
  public <S, Q, A> UnaryMethod<Q, A> method(
      MethodDescriptor<Q, A> method, Function<Keyspace, S> service, Handler<S, Q, A> handler) {
    return method(method, _ -> ANY_GROUP, service, handler);
  }

  /// Like [#method(MethodDescriptor, Function, Handler)], for requests that refer to data in a
  /// keyspace, such as a session. They also contain the group number, because the keyspace may have
  /// been dropped and created again with the same name.
  ///
  /// @param group returns the group number in a request, or 0 if there is none
  public <S, Q, A> UnaryMethod<Q, A> method(
      MethodDescriptor<Q, A> method,
      ToLongFunction<Q> group,
      Function<Keyspace, S> service,
      Handler<S, Q, A> handler) {
    unaryMethods.add(method.getFullMethodName());
    return new UnaryMethod<>(
        method,
        (request, reply) -> {
          long named = group.applyAsLong(request);
          long wanted = CallScope.current().group(named);
          ReadOptions options = ReadOptions.current();
          Keyspace found = keyspaces.find(selected()).orElse(null);
          if (found != null
              && named == ANY_GROUP
              && (wanted == ANY_GROUP || wanted == found.entry().group())
              && options.needsNoHistory()) {
            options.group().accept(found.entry().group());
            handler.handle(service.apply(found), request, reply);
          } else {
            new Search(
                    wanted,
                    reply,
                    keyspace -> handler.handle(service.apply(keyspace), request, reply))
                .begin();
          }
        });
  }

  /// Whether a method needs a replica of the selected keyspace: every stream, and the methods that
  /// this object has created.
  public boolean needsReplica(ApiMethod method) {
    return method instanceof StreamMethod<?, ?>
        || unaryMethods.contains(method.method().getFullMethodName());
  }

  /// Finds the keyspace of a call that may have to wait for the catalogue or for the keyspace's
  /// history, and executes the call there.
  private final class Search {
    private final String name = selected();
    private final long group;
    private final ReadOptions options = ReadOptions.current();
    private final Context context = Context.current();
    private final OpenCall call;
    private final Consumer<Keyspace> handler;

    Search(long group, OpenCall call, Consumer<Keyspace> handler) {
      this.group = group;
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
      context.run(new ReplyTask(call, action));
    }
  }

  /// Begins a call with a stream of requests, which the selected keyspace executes. A member that
  /// is behind may execute it in an earlier keyspace with this name.
  public <Q, A> Requests<Q> stream(Answers<A> client, Function<Keyspace, Requests<Q>> call) {
    return stream(client, ANY_GROUP, true, call);
  }

  /// As [#stream], for calls that should not begin in an earlier keyspace. A member that cannot
  /// read the catalogue serves what it has. When it can again, the calls of dropped keyspaces end.
  public <Q, A> Requests<Q> currentStream(Answers<A> client, Function<Keyspace, Requests<Q>> call) {
    StreamGroup group = StreamGroup.KEY.get();
    boolean isCertain = selected().equals(Keyspaces.DEFAULT) || group.known() != ANY_GROUP;
    return stream(
        client,
        group.known(),
        isCertain,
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
  private <Q, A> Requests<Q> stream(
      Answers<A> client, long named, boolean isCertain, Function<Keyspace, Requests<Q>> call) {
    long group = CallScope.current().group(named);
    String name = selected();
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
              : Errors.NOT_SERVED_HERE);
    }
    return switch (refreshed) {
      case Outcome.Done<?> _ when group == ANY_GROUP -> unknown(name);
      case Outcome.Done<?> _ ->
          Status.NOT_FOUND.withDescription(
              "quorate: keyspace '%s' with group %s was dropped"
                  .formatted(name, Long.toUnsignedString(group)));
      case Outcome.Refused(var reason) -> Errors.ofRepeatable(reason);
      case Outcome.Unknown(var doubt) -> Errors.of(doubt);
    };
  }

  /// The error for a keyspace that does not exist. Clients should not retry.
  public static Status unknown(String name) {
    return Status.NOT_FOUND.withDescription(
        "quorate: keyspace '%s' does not exist".formatted(ControlCharacters.escape(name)));
  }

  /// The error for a keyspace that [is being restored][KeyspaceEntry#isRestoring].
  public static Status restoring(String name) {
    return Status.UNAVAILABLE.withDescription(
        "quorate: keyspace '%s' is closed until 'quorate keyspace restore' has filled it; if that is not running, run it, or drop the keyspace"
            .formatted(name));
  }
}
