/// TLS with the same files as etcd: certificates and keys in PEM, trusted authorities, and
/// revocation lists.
///
/// Entry type: [io.quorate.net.tls.Tls], one for the client port and one for the peers.
///
/// # Invariants
///
/// - A missing file never weakens a check. If a configured file cannot be read, the server does not
///   start. If it becomes unreadable later, the earlier content stays in use, and a line in the log
///   says so.
/// - Exceptions and the log never contain keys or contents of files. They may contain names of
///   files, and subjects and serial numbers of certificates.
/// - [io.quorate.net.tls.TlsFailure] gives one reason for each refused connection. Its length is
///   limited, and the other side cannot use it to forge lines in the log.
package io.quorate.net.tls;
