/// The API: the protocol buffers of etcd 3.6 and gRPC's health protocol, those of Quorate's own
/// services, and the classes generated from them.
///
/// Names of services and methods, field numbers, types, enum numbers and the field names in JSON
/// are the same as in etcd. Names of files and Java packages are not. The packages `finding`,
/// `keyspace`, `observation`, `replica`, `session` and `transaction` contain Quorate's own
/// services.
@org.jspecify.annotations.NullMarked
module io.quorate.api {
  requires static transitive org.jspecify;
  requires transitive com.google.common;
  requires transitive com.google.protobuf;
  requires transitive io.grpc;
  requires transitive io.grpc.stub;
  requires io.grpc.protobuf;

  exports io.quorate.api.activity;
  exports io.quorate.api.archive;
  exports io.quorate.api.usage;
  exports io.quorate.api.auth;
  exports io.quorate.api.election;
  exports io.quorate.api.etcd;
  exports io.quorate.api.finding;
  exports io.quorate.api.health;
  exports io.quorate.api.keyspace;
  exports io.quorate.api.lock;
  exports io.quorate.api.mvcc;
  exports io.quorate.api.observation;
  exports io.quorate.api.replica;
  exports io.quorate.api.session;
  exports io.quorate.api.transaction;
}
