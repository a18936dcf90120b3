/// The gRPC services of etcd. [io.quorate.server.service.etcd.EtcdServices] creates them. They
/// check and map requests, pass them to the keyspace's group, and answer with etcd's responses and
/// errors.
package io.quorate.server.service.etcd;
