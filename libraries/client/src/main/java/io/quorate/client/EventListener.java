package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// Receives the events of a server.
@API(status = STABLE)
public interface EventListener {
  void happened(ServerEvent event);

  /// This many events were dropped before the next one: the listener was too slow, or began too
  /// late.
  void missed(long count);
}
