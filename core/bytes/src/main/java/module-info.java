/// What all modules share: byte sequences, binary encoding, escaped text and JSON; retries, durable
/// files and child processes.
@org.jspecify.annotations.NullMarked
module io.quorate.bytes {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;

  exports io.quorate.bytes;
  exports io.quorate.bytes.system to
      io.quorate.app,
      io.quorate.archive,
      io.quorate.bench,
      io.quorate.cli,
      io.quorate.client,
      io.quorate.jta,
      io.quorate.migrate,
      io.quorate.net,
      io.quorate.optimistic,
      io.quorate.runtime,
      io.quorate.server,
      io.quorate.serversimulator,
      io.quorate.simulator,
      io.quorate.testkit,
      io.quorate.transaction,
      io.quorate.verify,
      io.quorate.wal,
      io.quorate.workloads,
      io.quorate.zookeeper,
      io.quorate.zookeeperimport;
}
