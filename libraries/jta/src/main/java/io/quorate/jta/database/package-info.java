/// Databases: their connections, and how each kind of them executes branches.
///
/// An application's connection inside a transaction is a [TransactionalConnection] over a pooled
/// one. [Branches] has an implementation for each kind of database; nothing else knows which one it
/// is.
package io.quorate.jta.database;
