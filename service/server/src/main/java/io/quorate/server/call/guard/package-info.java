/// Decides whether a request may be executed: by the rights of its user
/// ([io.quorate.server.call.guard.AccessGuard]), and by the active alarms.
package io.quorate.server.call.guard;
