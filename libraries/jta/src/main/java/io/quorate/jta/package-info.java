/// Transactions over databases and keyspaces that no crash leaves half done.
///
/// A transaction is committed when its decision is in the replicated log of a Quorate cluster. So
/// any instance of the application can finish what another one has prepared.
package io.quorate.jta;
