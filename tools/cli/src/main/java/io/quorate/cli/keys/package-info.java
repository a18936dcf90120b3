/// `quorate put`, `get`, `del` and `compact`: the keys of a keyspace, from the command line.
@org.jspecify.annotations.NullMarked
package io.quorate.cli.keys;
