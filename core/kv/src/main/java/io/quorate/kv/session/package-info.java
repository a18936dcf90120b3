/// Consistency levels between linearizable and eventual: which state of a replica may answer the
/// next read of a session.
///
/// A [io.quorate.kv.session.SessionLevel] derives the lowest revision that suffices from the
/// [io.quorate.kv.session.Dependencies] of the session. Replicas store nothing about sessions: the
/// client sends the dependencies with each request, to any replica.
package io.quorate.kv.session;
