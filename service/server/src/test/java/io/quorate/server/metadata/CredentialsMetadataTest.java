package io.quorate.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.server.auth.Credentials;
import org.junit.jupiter.api.Test;

class CredentialsMetadataTest {
  private static final Credentials.CommonName ANN = new Credentials.CommonName("ann");

  private static final class Call extends ServerCall<PutRequest, PutResponse> {
    private final Attributes attributes;

    Call(Attributes attributes) {
      this.attributes = attributes;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(PutResponse message) {}

    @Override
    public void close(Status end, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public Attributes getAttributes() {
      return attributes;
    }

    @Override
    public MethodDescriptor<PutRequest, PutResponse> getMethodDescriptor() {
      return KVGrpc.getPutMethod();
    }
  }

  /// What a service sees.
  private record Seen(Credentials credentials, Context context) {}

  /// @param entries names and values of the metadata
  private static Seen seen(Attributes connection, String... entries) {
    Metadata headers = new Metadata();
    for (int i = 0; i < entries.length; i += 2) {
      headers.put(Metadata.Key.of(entries[i], Metadata.ASCII_STRING_MARSHALLER), entries[i + 1]);
    }
    Seen[] seen = new Seen[1];
    var _ =
        new CredentialsMetadata()
            .interceptCall(
                new Call(connection),
                headers,
                (_, _) -> {
                  seen[0] = new Seen(CredentialsMetadata.current(), Context.current());
                  return new ServerCall.Listener<>() {};
                });
    return seen[0];
  }

  private static Credentials found(String... entries) {
    return seen(Attributes.EMPTY, entries).credentials;
  }

  private static Credentials token(String text) {
    return new Credentials.Token(text);
  }

  @Test
  void the_token_is_found_as_by_etcd() {
    assertThat(found("token", "t")).isEqualTo(token("t"));
    assertThat(found("authorization", "t")).isEqualTo(token("t"));
    assertThat(found("authorization", "Bearer t")).isEqualTo(token("t"));
    assertThat(found("authorization", "a", "token", "t")).isEqualTo(token("t"));
  }

  @Test
  void a_certificate_counts_only_without_a_token() {
    Attributes connection =
        Attributes.newBuilder().set(CredentialsMetadata.COMMON_NAME, ANN).build();
    assertThat(seen(connection).credentials).isEqualTo(ANN);
    assertThat(seen(connection, "token", "t").credentials).isEqualTo(token("t"));
  }

  @Test
  void calls_without_credentials_need_no_context() {
    Seen seen = seen(Attributes.EMPTY, "hasleader", "true");
    assertThat(seen.credentials).isEqualTo(new Credentials.None());
    assertThat(seen.context).isSameAs(Context.current());
  }
}
