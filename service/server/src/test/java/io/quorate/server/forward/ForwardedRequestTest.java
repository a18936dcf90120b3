package io.quorate.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.server.auth.Credentials;
import io.quorate.server.auth.Identity;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.CallScope;
import io.quorate.server.call.StreamGroup;
import io.quorate.server.call.TestCalls;
import io.quorate.server.keyspace.request.ReadOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ForwardedRequestTest {
  @Test
  void the_services_of_a_replica_find_the_metadata_of_the_client() {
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
    Identity ann = TestCalls.IDENTITIES.of(new Credentials.CommonName("ann"));
    CallHead sent =
        new CallHead("10.0.0.7:5", ann, CallScope.UNCONFINED, "orders", true, read, stream);
    Bytes encoded =
        new ForwardedRequest(true, 3, sent, false, ForwardedRequest.Body.ofStream("a/b")).encode();

    ResponseMetadata results = new ResponseMetadata();
    CallHead found = ForwardedRequest.decode(encoded, TestCalls.IDENTITIES, results).head();

    assertThat(found.keyspace()).isEqualTo("orders");
    assertThat(found.identity().credentials()).isEqualTo(ann.credentials());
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
