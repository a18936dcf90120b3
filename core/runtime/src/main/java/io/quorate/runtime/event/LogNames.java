package io.quorate.runtime.event;

import static org.apiguardian.api.API.Status.DEPRECATED;

import io.quorate.protocol.NodeId;
import org.apiguardian.api.API;

/// Groups and nodes as the log shows them: the number, and the name if the application has given
/// one. Thread-safe.
///
/// @deprecated internal to the node; implement [EventNames]
@API(status = DEPRECATED)
@Deprecated
public final class LogNames {
  private volatile EventNames names = EventNames.NONE;

  public LogNames() {}

  public void use(EventNames given) {
    names = given;
  }

  /// As in `group 1000 (keyspace orders)`.
  public String of(long group) {
    return "group " + group + names.group(group).map(name -> " (" + name + ")").orElse("");
  }

  /// As in `8e9e05c52164694d (n1)`.
  public String of(NodeId node) {
    return node + names.node(node).map(name -> " (" + name + ")").orElse("");
  }
}
