/// Requests by the names that etcd's API has for them, for the command `quorate`.
@org.jspecify.annotations.NullMarked
package io.quorate.client.command;
