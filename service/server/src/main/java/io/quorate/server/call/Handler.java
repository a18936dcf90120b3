package io.quorate.server.call;

import com.google.protobuf.Message;
import io.quorate.server.base.rpc.Requests;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Executes the calls of a method that have passed all steps. It must not block.
public sealed interface Handler<Q, A> {
  /// What a handler needs or offers beyond the usual.
  enum Trait {
    /// It needs a replica of the selected keyspace, so other members forward its calls.
    AT_REPLICA,

    /// A learner executes it, too, except for reads that need the leader.
    AT_LEARNERS,

    /// It may be called after a login at a member without a leader.
    LOCAL_LOGIN,
    /// It takes the options of [ReadMetadata].
    READ_OPTIONS,

    /// It takes these options if they name a session.
    SESSION_OPTIONS,

    /// Each part of its long answer is a message of its own.
    PARTS_ARE_MESSAGES,

    /// Its stream has a fixed state, and goes on when the replica gets no more changes.
    FIXED_STATE
  }

  record Unary<Q, A>(BiConsumer<Q, UnaryCall<Q, A>> body, Set<Trait> traits)
      implements Handler<Q, A> {}

  /// @param message returns an answer as a protocol buffer, for JSON
  /// @param length returns the length of that
  /// @param position only for streams that outlast their replica
  record Streaming<Q, A>(
      Function<StreamCall<Q, A>, Requests<Q>> body,
      Function<A, Message> message,
      ToIntFunction<A> length,
      Optional<Supplier<StreamPosition<Q, A>>> position,
      Set<Trait> traits)
      implements Handler<Q, A> {}

  Set<Trait> traits();

  /// The member that has the client's connection executes the call. For a replica, see
  /// [KeyspaceSelector#atReplica].
  static <Q, A> Handler<Q, A> atMember(BiConsumer<Q, UnaryCall<Q, A>> body) {
    return new Unary<>(body, Set.of());
  }

  static <Q, A extends Message> Handler<Q, A> streamAtMember(
      Function<StreamCall<Q, A>, Requests<Q>> body) {
    return new Streaming<>(
        body, answer -> answer, Message::getSerializedSize, Optional.empty(), Set.of());
  }

  /// @param body finds its replica with [KeyspaceSelector#stream]
  static <Q, A extends Message> Handler<Q, A> streamAtReplica(
      Function<StreamCall<Q, A>, Requests<Q>> body) {
    return new Streaming<>(
        body,
        answer -> answer,
        Message::getSerializedSize,
        Optional.empty(),
        Set.of(Trait.AT_REPLICA));
  }

  /// As [#streamAtReplica], for a stream that continues at another replica if its own is lost.
  static <Q, A extends Message> Handler<Q, A> lastingStream(
      Supplier<StreamPosition<Q, A>> position, Function<StreamCall<Q, A>, Requests<Q>> body) {
    return new Streaming<>(
        body,
        answer -> answer,
        Message::getSerializedSize,
        Optional.of(position),
        Set.of(Trait.AT_REPLICA));
  }

  /// The same handler with more traits.
  static <Q, A> Handler<Q, A> with(Handler<Q, A> handler, Trait first, Trait... more) {
    Set<Trait> traits = EnumSet.of(first, more);
    traits.addAll(handler.traits());
    return switch (handler) {
      case Unary<Q, A> unary -> new Unary<>(unary.body, traits);
      case Streaming<Q, A> stream ->
          new Streaming<>(stream.body, stream.message, stream.length, stream.position, traits);
    };
  }
}
