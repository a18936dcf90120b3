package io.quorate.server.port.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.server.port.http.JsonReader.MalformedJsonException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonRequestsTest {
  private static final RangeRequest RANGE =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFrom(new byte[] {-1, -17, 0, 62}))
          .setRangeEnd(ByteString.copyFromUtf8("b"))
          .setLimit(-5)
          .setRevision(Long.MAX_VALUE)
          .setSortOrder(RangeRequest.SortOrder.DESCEND)
          .setSortTargetValue(77)
          .setSerializable(true)
          .build();

  private static <M extends Message> M read(String json, M type) throws MalformedJsonException {
    Message.Builder builder = type.newBuilderForType();
    JsonRequests.read(json.getBytes(UTF_8), builder);
    @SuppressWarnings("unchecked")
    M message = (M) builder.build();
    return message;
  }

  private static RangeRequest range(String json) throws MalformedJsonException {
    return read(json, RangeRequest.getDefaultInstance());
  }

  private static TxnRequest nested(int depth) {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    for (int i = 1; i < depth; i++) {
      txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn)).build();
    }
    return txn;
  }

  @Test
  void json_written_by_protocol_buffers_is_accepted() throws Exception {
    PutRequest put =
        PutRequest.newBuilder().setKey(RANGE.getKey()).setLease(-1).setPrevKv(true).build();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setResult(Compare.CompareResult.NOT_EQUAL)
                    .setValue(ByteString.EMPTY))
            .addSuccess(RequestOp.newBuilder().setRequestRange(RANGE))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addFailure(
                RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.getDefaultInstance()))
            .addFailure(RequestOp.getDefaultInstance())
            .build();
    MemberAddRequest member =
        MemberAddRequest.newBuilder()
            .addPeerURLs("http://a:1")
            .addPeerURLs("\"\\/\b\f\n\r\t\u0001é\uD83D\uDE00")
            .setIsLearner(true)
            .build();
    for (Message message : List.of(RANGE, put, txn, member, nested(40))) {
      assertThat(read(JsonFormat.printer().print(message), message)).isEqualTo(message);
      assertThat(read(JsonFormat.printer().preservingProtoFieldNames().print(message), message))
          .isEqualTo(message);
    }
  }

  @Test
  void txns_can_be_nested_as_deeply_as_in_grpc() throws Exception {
    String around = "{\"success\":[{\"request_txn\":";
    int depth = 299;
    String json = around.repeat(depth) + "{}" + "}]}".repeat(depth);
    assertThat(read(json, TxnRequest.getDefaultInstance())).isEqualTo(nested(depth + 1));
    assertThatThrownBy(() -> read(around.repeat(100_000), TxnRequest.getDefaultInstance()))
        .hasMessageContaining("more than 900 nested");
    assertThatThrownBy(() -> range("{\"nothing\":" + "[".repeat(100_000)))
        .hasMessageContaining("more than 900 nested");
  }

  @Test
  void values_can_have_alternative_forms() throws Exception {
    assertThat(range("{\"key\":\"_-8A\"}")).isEqualTo(range("{ \"key\" : \"\\/+8A\" }"));
    assertThat(range("{\"key\":\"YQ\"}")).isEqualTo(range("{\"key\":\"YQ==\"}"));
    assertThat(range("{\"limit\":\"12\"}")).isEqualTo(range("{\"limit\":1.2e1}"));
    assertThat(range("{\"sort_order\":2}")).isEqualTo(range("{\"sortOrder\":\"DESCEND\"}"));
    assertThat(range("{\"key\":null,\"limit\":null}")).isEqualTo(range("{}"));
    assertThat(range("{\"other\":[1.5,{\"a\":[]},null,true,\"\\u00e9\"],\"limit\":1}"))
        .isEqualTo(range("{\"limit\":1}"));
  }

  @Test
  void base64_may_have_line_breaks() throws Exception {
    assertThat(range("{\"key\":\"YQ==\\n\"}")).isEqualTo(range("{\"key\":\"YQ==\"}"));
    assertThat(range("{\"key\":\"_-\\r\\n8A\\u000a\",\"limit\":1}"))
        .isEqualTo(range("{\"key\":\"_-8A\",\"limit\":1}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \n", "null", "{} and more"})
  void an_empty_text_and_null_mean_no_fields(String json) throws Exception {
    assertThat(range(json)).isEqualTo(RangeRequest.getDefaultInstance());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "7",
        "nonsense",
        "{",
        "{\"key\"",
        "{\"key\":",
        "{\"key\":}",
        "{\"key\":\"",
        "{,}",
        "{\"key\":\"YQ==\",}",
        "{\"key\":\"YQ==\" \"limit\":1}",
        "{\"key\":\"\\x\"}",
        "{\"key\":\"\\u12",
        "{\"key\":\"@\"}",
        "{\"key\":\"a\"}",
        "{\"key\":\"YQ==\n\"}",
        "{\"key\":\"\\u0159Q==\"}",
        "{\"key\":\"YQ==\\n",
        "{\"key\":7}",
        "{\"key\":{}}",
        "{\"key\":[]}",
        "{\"key\":nul}",
        "{\"key\":\"YQ==\",\"key\":\"YQ==\"}",
        "{\"limit\":\"x\"}",
        "{\"limit\":1.5}",
        "{\"limit\":9223372036854775808}",
        "{\"limit\":1e999999999}",
        "{\"limit\":1e-999999999}",
        "{\"limit\":true}",
        "{\"serializable\":1}",
        "{\"sort_order\":\"UP\"}",
        "{\"other\":tru}",
        "{\"other\":{1:2}}",
        "{\"other\":[1 2]}"
      })
  void malformed_requests_are_refused(String json) {
    assertThatThrownBy(() -> range(json)).isInstanceOf(MalformedJsonException.class);
  }

  @Test
  void only_one_field_of_a_oneof_can_be_set() throws InvalidProtocolBufferException {
    String both = "{\"success\":[{\"request_put\":{},\"request_range\":{}}]}";
    assertThatThrownBy(() -> read(both, TxnRequest.getDefaultInstance()))
        .hasMessageContaining("request_range is already set");
  }

  @Test
  void a_very_long_number_is_refused_quickly() {
    assertThatThrownBy(() -> range("{\"limit\":" + "9".repeat(2_000_000) + "}"))
        .hasMessageContaining("expected a whole number of 64 bits");
  }
}
