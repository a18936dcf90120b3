/// `quorate du`: what takes the space of a keyspace. The console shows the same report, a
/// [io.quorate.cli.usage.SpaceUsage].
@org.jspecify.annotations.NullMarked
package io.quorate.cli.usage;
