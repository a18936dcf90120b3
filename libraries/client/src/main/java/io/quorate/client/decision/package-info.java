/// How the cluster stores decisions about transactions over databases, for the module `jta`, which
/// writes them.
@org.jspecify.annotations.NullMarked
package io.quorate.client.decision;
