package io.quorate.client;

/// Receives the events of a server.
public interface EventListener {
  void happened(ServerEvent event);

  /// This many events were dropped before the next one: the listener was too slow, or began too
  /// late.
  void missed(long count);
}
