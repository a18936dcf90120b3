package io.quorate.grpc;

import java.util.List;

/// Several answers of a stream, which a handler sends in place of one. They share one buffer and
/// one task of the event loop. The client receives them as separate messages.
///
/// Only for calls whose connection [takes batches][CallConnection#takesBatches].
public record AnswerBatch<A>(List<A> answers) {}
