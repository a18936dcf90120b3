package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// How an idempotent command has ended.
///
/// @param last the outcome of the last attempt
/// @param several whether an earlier attempt may have been executed as well. Then the last outcome
///   need not be that of the whole command: it may be refused although the command was executed
@API(status = STABLE)
public record Attempts<R>(Outcome<R> last, boolean several) {}
