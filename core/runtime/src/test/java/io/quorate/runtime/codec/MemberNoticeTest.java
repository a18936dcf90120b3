package io.quorate.runtime.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MemberNoticeTest {
  private static final List<MemberNotice> NOTICES =
      List.of(
          new MemberNotice.Addresses(
              Map.of(
                  new NodeId(1),
                  List.of(),
                  new NodeId(2),
                  List.of(new HostPort("::1", 65535, true)))),
          new MemberNotice.Change(
              3, Configuration.of(List.of(new NodeId(1))).withLearners(List.of(new NodeId(2))), 9));

  @Test
  void a_notice_is_read_as_it_was_written() {
    assertThat(NOTICES)
        .allMatch(notice -> MemberNotice.decode(notice.encode().content()).equals(notice));
  }

  @Test
  void a_truncated_notice_is_malformed() {
    for (MemberNotice notice : NOTICES) {
      Bytes whole = notice.encode().content();
      for (int length = 0; length < whole.length(); length++) {
        Bytes part = whole.slice(0, length);
        assertThatThrownBy(() -> MemberNotice.decode(part)).isInstanceOf(MalformedException.class);
      }
    }
  }
}
