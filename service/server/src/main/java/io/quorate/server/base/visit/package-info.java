/// The queue of a server's periodic work for keyspaces. A [io.quorate.server.base.visit.Visit] runs
/// only if it was requested or its time has come, so a keyspace without work costs nothing.
@NullMarked
package io.quorate.server.base.visit;

import org.jspecify.annotations.NullMarked;
