/// Quorate's own gRPC services, for what etcd's API does not offer: keyspaces, sessions,
/// transactions over several keyspaces, the state of replicas, and the events of a node.
package io.quorate.server.service.quorate;
