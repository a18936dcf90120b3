/// One keyspace on a server: a key-value store that is replicated in its own group. [Keyspaces]
/// finds a [Keyspace] by name.
///
/// A keyspace is made of the packages `request` and `space`, which do not know it. The packages
/// `status` and `hosting` use it.
@org.jspecify.annotations.NullMarked
package io.quorate.server.keyspace;
