package io.quorate.kv.tree;

import java.util.List;

/// Changes that a client has asked for together: all of them are made, or none.
///
/// @param changes one, unless the request is a `multi`, which may also have none
public record TreeRequest(List<TreeChange> changes) {
  public TreeRequest {
    changes = List.copyOf(changes);
  }
}
