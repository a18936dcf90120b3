package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A store with a tree and one client. Commands are encoded and decoded, as in a log.
final class TestTree {
  static final long SESSION = 0x8000000000000001L;
  static final Bytes PASSWORD = Bytes.utf8("password");

  final KvStore store = new KvStore();
  long time = 1_000;
  boolean hasQuotas = true;
  long session = SESSION;
  long attachment = open(SESSION);
  List<Identity> identities = List.of(new Identity("ip", "10.1.2.3"));

  KvResult apply(Command command) {
    return store.apply(KvCodec.encode(command));
  }

  long open(long session) {
    return ((KvResponse.AttachTreeSession)
            apply(new Command.AttachTreeSession(session, PASSWORD, 10, true)))
        .attachment();
  }

  /// Executes each of the changes for itself, and returns the results.
  List<TreeResult> run(TreeChange... changes) {
    List<TreeRequest> requests =
        List.of(changes).stream().map(each -> new TreeRequest(List.of(each))).toList();
    return answers(requests).stream().map(answer -> answer.results().getFirst()).toList();
  }

  /// Executes the changes together.
  List<TreeResult> multi(TreeChange... changes) {
    return answers(List.of(new TreeRequest(List.of(changes)))).getFirst().results();
  }

  List<TreeAnswer> answers(List<TreeRequest> requests) {
    Command change =
        new Command.ChangeTree(session, attachment, time, identities, requests, hasQuotas);
    return ((KvResponse.ChangeTree) apply(change)).answers();
  }

  /// Another store from a snapshot of this one.
  KvStore restored() throws Exception {
    List<Bytes> chunks = new ArrayList<>();
    store.snapshot().writeTo(chunk -> chunks.add(Bytes.copyOf(chunk, chunk.remaining())));
    return KvStore.restore(chunks);
  }

  // ---- requests

  static TreeChange.Create create(String path, TreeChange.Mode mode, Acl... acl) {
    return new TreeChange.Create(
        path,
        Optional.of(Bytes.utf8("data")),
        acl.length == 0 ? List.of(Acl.OPEN) : List.of(acl),
        mode,
        mode.hasTtl() ? 1_000 : 0);
  }

  static TreeChange.Create create(String path, Acl... acl) {
    return create(path, TreeChange.Mode.PERSISTENT, acl);
  }

  static TreeChange.Delete delete(String path) {
    return new TreeChange.Delete(path, TreeChange.ANY_VERSION);
  }

  static TreeChange.SetData set(String path, String data) {
    return new TreeChange.SetData(path, Optional.of(Bytes.utf8(data)), TreeChange.ANY_VERSION);
  }
}
