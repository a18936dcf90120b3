package io.quorate.kv.tree;

import java.util.List;

/// The answer to a [TreeRequest].
///
/// @param zxid the revision of the store after the request
/// @param results one for each change, in order. If one has failed, those before it are
///   [TreeResult.Failed] with [TreeError#OK], and those after it with
///   [TreeError#RUNTIME_INCONSISTENCY]
public record TreeAnswer(long zxid, List<TreeResult> results) {
  public TreeAnswer {
    results = List.copyOf(results);
  }
}
