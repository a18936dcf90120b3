package io.quorate.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.server.flags.SaslUsers;
import javax.security.sasl.SaslException;
import org.junit.jupiter.api.Test;

class SaslLoginTest {
  @Test
  void kerberos_is_refused_with_its_reason() throws SaslException {
    assertThatThrownBy(() -> new SaslLogin(SaslUsers.NONE).next(Bytes.utf8("ticket")))
        .isInstanceOf(SaslException.class)
        .hasMessageContaining("Kerberos");
    assertThat(new SaslLogin(SaslUsers.NONE).next(Bytes.EMPTY)).isPresent();
  }
}
