/// Decides whether a request may be executed: by the rights of its user
/// ([io.quorate.server.guard.AccessGuard]), the active alarms, and whether this server is a
/// learner. [io.quorate.server.guard.MethodGuard] adds all checks to a method.
package io.quorate.server.guard;
