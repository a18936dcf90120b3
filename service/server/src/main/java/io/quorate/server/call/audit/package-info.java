/// The audit log of both protocols: who has logged in or changed something, and from where.
///
/// [io.quorate.server.call.audit.AuditLog] writes the lines, and
/// [io.quorate.server.call.steps.CallAudit] creates those of etcd's API. No line contains a value,
/// a password or a token.
@org.jspecify.annotations.NullMarked
package io.quorate.server.call.audit;
