package io.quorate.server.base.process;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells systemd the state of a service with `Type=notify`, as `sd_notify(3)` does: a datagram to
/// the socket that the environment variable `NOTIFY_SOCKET` names.
///
/// Failures are logged. Datagrams are sent by a thread of their own, because sending blocks while
/// the queue of the socket is full.
public final class ServiceManager {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);

  private final Optional<String> socket;

  private ServiceManager(Optional<String> socket) {
    this.socket = socket;
  }

  /// @param environment the environment variables of this process
  public static ServiceManager of(Map<String, String> environment) {
    return new ServiceManager(
        Optional.ofNullable(environment.get("NOTIFY_SOCKET")).filter(name -> !name.isEmpty()));
  }

  /// The server serves clients.
  public void ready() {
    send("READY=1");
  }

  /// The server has begun to shut down.
  public void stopping() {
    send("STOPPING=1");
  }

  private void send(String state) {
    socket.ifPresent(name ->
        Thread.ofPlatform()
            .daemon()
            .name("service-manager")
            .start(() -> {
              try {
                LocalDatagram.send(name, state);
              } catch (IOException e) {
                LOG.warn("cannot send {} to NOTIFY_SOCKET {}: {}", state, name, e.getMessage());
              }
            }));
  }
}
