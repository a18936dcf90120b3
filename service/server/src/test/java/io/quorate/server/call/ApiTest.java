package io.quorate.server.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.server.call.auth.Credentials;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ApiTest {
  private static final Credentials.CommonName ANN = new Credentials.CommonName("ann");

  /// @param entries names and values of the metadata
  private static Credentials found(Optional<Credentials.CommonName> certificate, String... entries)
      throws InvalidMetadataException {
    Metadata headers = new Metadata();
    for (int i = 0; i < entries.length; i += 2) {
      headers.put(CallMetadata.key(entries[i]), entries[i + 1]);
    }
    var put = TestCalls.method(KVGrpc.getPutMethod(), Handler.atMember((_, _) -> {}));
    return TestCalls.api()
        .head(new Api.Connection("", certificate, Optional.empty()), new CallMetadata(put, headers))
        .identity()
        .credentials();
  }

  @Test
  void the_token_is_found_as_by_etcd() throws InvalidMetadataException {
    Credentials token = new Credentials.Token("t");
    assertThat(found(Optional.empty(), "token", "t")).isEqualTo(token);
    assertThat(found(Optional.empty(), "authorization", "t")).isEqualTo(token);
    assertThat(found(Optional.empty(), "authorization", "Bearer t")).isEqualTo(token);
    assertThat(found(Optional.empty(), "authorization", "a", "token", "t")).isEqualTo(token);
    assertThat(found(Optional.empty(), "hasleader", "true")).isEqualTo(new Credentials.None());
  }

  @Test
  void a_certificate_counts_only_without_a_token() throws InvalidMetadataException {
    assertThat(found(Optional.of(ANN))).isEqualTo(ANN);
    assertThat(found(Optional.of(ANN), "token", "t")).isEqualTo(new Credentials.Token("t"));
  }
}
