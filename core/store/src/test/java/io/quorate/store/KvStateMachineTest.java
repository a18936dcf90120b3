package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.runtime.session.SessionResult;
import io.quorate.runtime.session.Sessions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class KvStateMachineTest {

  /// Its encoding would exceed every array, and the memory of most nodes.
  @Test
  void a_txn_in_a_session_with_a_result_of_3_gb_is_executed() {
    Sessions<KvStateMachine, KvResult> sessions = new KvStateMachine().withSessions();
    for (int i = 0; i < 25; i++) {
      Command.Put put = new Command.Put(Bytes.utf8("v" + i), Bytes.wrap(new byte[1_000_000]));
      sessions.apply(1 + i, Sessions.plainCommand(KvCodec.encode(put)));
    }
    sessions.apply(100, Sessions.openCommand());
    List<KvOperation> operations = new ArrayList<>();
    operations.add(new Command.Put(Bytes.utf8("x"), Bytes.utf8("1")));
    operations.addAll(
        Collections.nCopies(120, new KvOperation.Range(Bytes.utf8("v"), Bytes.utf8("w"))));
    Bytes txn = KvCodec.encode(new Command.Txn(List.of(), operations, List.of()));
    SessionResult<KvResult> result = sessions.apply(101, Sessions.executeCommand(100, 1, 1, txn));
    assertThat(result).isInstanceOf(SessionResult.Executed.class);
    assertThat(((SessionResult.Executed<KvResult>) result).result())
        .isInstanceOfSatisfying(
            KvResponse.Txn.class, response -> assertThat(response.responses()).hasSize(121));
    assertThat(sessions.state().store().revision()).isEqualTo(27);
  }
}
