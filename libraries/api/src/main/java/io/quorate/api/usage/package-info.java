/// Quorate's service that reports what takes the space of a keyspace.
package io.quorate.api.usage;
