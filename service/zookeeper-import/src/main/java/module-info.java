/// Reads and writes the data directory of a ZooKeeper server. It runs on a class path of its own,
/// with ZooKeeper's library, which no server loads.
@org.jspecify.annotations.NullMarked
module io.quorate.zookeeperimport {
  requires static org.jspecify;
  requires io.quorate.backup;
  requires io.quorate.kv;

  provides io.quorate.backup.ZooKeeperDirectory.Reader with
      io.quorate.zookeeperimport.DirectoryReader;
  provides io.quorate.backup.ZooKeeperDirectory.Writer with
      io.quorate.zookeeperimport.DirectoryWriter;
}
