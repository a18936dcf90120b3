/// `quorate tenant`: creates the keyspaces and bound users that a file lists. It never deletes
/// anything, and never changes an existing binding.
@org.jspecify.annotations.NullMarked
package io.quorate.cli.tenant;
