package io.quorate.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.quorate.bytes.Encoder;
import io.quorate.server.auth.Credentials;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.metadata.CredentialsMetadata;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.metadata.RequireLeader;
import io.quorate.server.metadata.StreamGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CallContextTest {
  @Test
  void the_services_of_a_replica_find_the_metadata_of_the_client() throws Exception {
    List<Long> responseHeaders = new ArrayList<>();
    ReadOptions read =
        new ReadOptions(
            Optional.of(Duration.ofMillis(7)),
            8,
            Optional.empty(),
            _ -> {},
            _ -> {},
            Optional.empty());
    StreamGroup stream =
        new StreamGroup(1000, responseHeaders::add, OptionalLong.of(-9), responseHeaders::add);
    Context client =
        CredentialsMetadata.context(
            KeyspaceSelector.context("orders"), new Credentials.CommonName("ann"));
    CallContext sent =
        RequireLeader.context(read.context(client), true)
            .withValue(StreamGroup.KEY, stream)
            .call(() -> CallContext.current(_ -> false));
    Encoder out = new Encoder();
    sent.writeTo(out);
    ResponseMetadata results = new ResponseMetadata();

    CallContext found =
        CallContext.read(Wire.decoder(out.toBytes()), results)
            .toContext()
            .call(() -> CallContext.current(_ -> false));
    assertThat(found.keyspace()).isEqualTo("orders");
    assertThat(found.credentials()).isEqualTo(sent.credentials());
    assertThat(found.requiresLeader()).isTrue();
    assertThat(found.read().maxStaleness()).contains(Duration.ofMillis(7));
    assertThat(found.read().minRevision()).isEqualTo(8);
    assertThat(found.stream().known()).isEqualTo(1000);
    assertThat(found.stream().knownHistory()).hasValue(-9);

    found.stream().serving().accept(1000);
    found.stream().servingHistory().accept(5);
    ResponseMetadata.apply(results.take(), sent);
    assertThat(responseHeaders).containsExactly(1000L, 5L);
  }
}
