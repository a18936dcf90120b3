/// Connects the coordinator of transactions with keyspaces on any member.
@org.jspecify.annotations.NullMarked
package io.quorate.server.transaction;
