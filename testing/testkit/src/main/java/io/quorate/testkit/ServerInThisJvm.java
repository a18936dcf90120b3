package io.quorate.testkit;

import io.quorate.server.EtcdServer;
import io.quorate.server.flags.ServerOptions;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A server in the JVM of the tests. Only this class and [ServerMain] need the server's classes,
/// and so its Java.
record ServerInThisJvm(EtcdServer server) implements NodeServer {
  /// @param flags as for the command `quorate server`
  static NodeServer start(List<String> flags) {
    return new ServerInThisJvm(EtcdServer.startWithoutSyncs(ServerOptions.parse(flags)));
  }

  @Override
  public void awaitReady() {
    server.ready().orTimeout(QuorateServer.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Override
  public void stop() {
    server.close();
  }

  @Override
  public void kill() {
    server.kill();
  }
}
