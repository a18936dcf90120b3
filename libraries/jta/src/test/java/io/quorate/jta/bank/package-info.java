/// A bank with accounts in two databases, whose application, databases, connections and cluster
/// fail. It works with any transaction manager.
package io.quorate.jta.bank;
