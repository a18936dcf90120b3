/// Lets any member serve any keyspace.
@NullMarked
package io.quorate.server.forward;

import org.jspecify.annotations.NullMarked;
