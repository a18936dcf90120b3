package io.quorate.server.call;

import io.grpc.MethodDescriptor;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.rpc.MessageEncoder;
import io.quorate.server.base.rpc.PartEncoder;
import io.quorate.server.base.rpc.RangeStreamEncoder;
import io.quorate.server.base.rpc.RequestParser;
import io.quorate.server.call.auth.Access;
import io.quorate.server.keyspace.request.ReadOptions;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// One row of the table of methods: all that the server knows of a method. The steps of a call read
/// it, and none of them looks at the type of a request.
///
/// @param descriptor the name and the message types
/// @param shortName such as `KV/Put`
/// @param reach which confined calls may use it
/// @param access what a request needs while users are enabled
/// @param effect what a request does, given the read options of its call
/// @param repeat who may send a request again
/// @param audit what the audit log records
/// @param paths those of the JSON gateway, without the version prefix
public record ApiMethod<Q, A>(
    MethodDescriptor<Q, A> descriptor,
    String shortName,
    Reach reach,
    AccessRule<Q> access,
    BiFunction<Q, ReadOptions, Work> effect,
    Function<Q, Repeat> repeat,
    Audit<Q, A> audit,
    List<String> paths,
    Handler<Q, A> handler) {

  public ApiMethod(
      MethodDescriptor<Q, A> descriptor,
      Reach reach,
      AccessRule<Q> access,
      BiFunction<Q, ReadOptions, Work> effect,
      Function<Q, Repeat> repeat,
      Audit<Q, A> audit,
      List<String> paths,
      Handler<Q, A> handler) {
    String full = descriptor.getFullMethodName();
    this(
        descriptor,
        full.substring(full.lastIndexOf('.') + 1),
        reach,
        access,
        effect,
        repeat,
        audit,
        paths,
        handler);
  }

  /// Finds the access that a request needs.
  public interface AccessRule<Q> {
    /// @param keyspace the one that the call has selected
    Access of(Q request, String keyspace);
  }

  /// Such as `etcdserverpb.KV/Put`.
  public String fullName() {
    return descriptor.getFullMethodName();
  }

  public boolean has(Handler.Trait trait) {
    return handler.traits().contains(trait);
  }

  /// A parser whose error for overload follows [#repeat].
  public RequestParser<Q> newParser(RequestParser.Limits limits) {
    return new RequestParser<>(
        descriptor, limits, () -> repeatOfUnparsed().error(Reason.OVERLOADED));
  }

  /// The empty request stands for an unparsed one, unless the method has both reads and writes.
  private Repeat repeatOfUnparsed() {
    @SuppressWarnings("unchecked") // the prototype has the type of the request
    Q empty = (Q) RequestParser.prototype(descriptor);
    return repeat instanceof Repeat.IfReadOnly<?> ? Repeat.NEVER : repeat.apply(empty);
  }

  /// An encoder for a long response over gRPC.
  public PartEncoder newGrpcEncoder() {
    return has(Handler.Trait.PARTS_ARE_MESSAGES) ? new RangeStreamEncoder() : new MessageEncoder();
  }
}
