/// Users, roles and their permissions, as values in the cluster state.
@org.jspecify.annotations.NullMarked
package io.quorate.server.cluster.user;
