/// Creates the data directories of a new cluster from backups ([Restore]).
@org.jspecify.annotations.NullMarked
package io.quorate.server.recovery.restore;
