package io.quorate.cli.keys;

import com.google.protobuf.Message;
import io.quorate.api.etcd.DeleteRangeResponse;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.ResponseOp;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.bytes.Bytes;
import io.quorate.cli.OutputForm;
import io.quorate.cli.ValueWriter;
import io.quorate.cli.operate.GoText;
import io.quorate.cli.operate.Messages;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Prints responses of etcd's service KV as etcdctl does.
///
/// @param hex whether IDs are hexadecimal
/// @param shown how keys and values appear in the simple form
record ResponsePrinter(OutputForm form, boolean hex, UnaryOperator<Bytes> shown, ValueWriter out) {
  /// @param response of a range, a put, a deletion or a txn
  void print(Message response) {
    switch (form) {
      case JSON -> line(asInGo(Messages.json(response)).toString());
      case FIELDS -> fields(response);
      case SIMPLE, TABLE -> simple(response);
    }
  }

  private void line(String text) {
    out.println(Bytes.utf8(text));
  }

  private void simple(Message response) {
    switch (response) {
      case RangeResponse range -> range.getKvsList().forEach(this::key);
      case DeleteRangeResponse deletion -> {
        line(Long.toString(deletion.getDeleted()));
        deletion.getPrevKvsList().forEach(this::key);
      }
      case PutResponse put -> {
        line("OK");
        if (put.hasPrevKv()) {
          key(put.getPrevKv());
        }
      }
      case TxnResponse txn -> {
        line(txn.getSucceeded() ? "SUCCESS" : "FAILURE");
        for (ResponseOp each : txn.getResponsesList()) {
          line("");
          simple(within(each));
        }
      }
      default -> throw notOfKv(response);
    }
  }

  private void key(KeyValue found) {
    out.println(shown.apply(Messages.bytes(found.getKey())));
    out.println(shown.apply(Messages.bytes(found.getValue())));
  }

  private void fields(Message response) {
    switch (response) {
      case RangeResponse range -> {
        headerFields(range.getHeader());
        range.getKvsList().forEach(each -> keyFields("", each));
        field("More", range.getMore());
        field("Count", range.getCount());
      }
      case DeleteRangeResponse deletion -> {
        headerFields(deletion.getHeader());
        field("Deleted", deletion.getDeleted());
        deletion.getPrevKvsList().forEach(each -> keyFields("Prev", each));
      }
      case PutResponse put -> {
        headerFields(put.getHeader());
        if (put.hasPrevKv()) {
          keyFields("Prev", put.getPrevKv());
        }
      }
      case TxnResponse txn -> {
        headerFields(txn.getHeader());
        field("Succeeded", txn.getSucceeded());
        txn.getResponsesList().forEach(each -> fields(within(each)));
      }
      default -> throw notOfKv(response);
    }
  }

  private void headerFields(ResponseHeader header) {
    field("ClusterID", Long.toUnsignedString(header.getClusterId(), hex ? 16 : 10));
    field("MemberID", Long.toUnsignedString(header.getMemberId(), hex ? 16 : 10));
    field("Revision", header.getRevision());
    field("RaftTerm", Long.toUnsignedString(header.getRaftTerm()));
  }

  private void keyFields(String prefix, KeyValue found) {
    field(prefix + "Key", GoText.quote(Messages.bytes(found.getKey())));
    field(prefix + "CreateRevision", found.getCreateRevision());
    field(prefix + "ModRevision", found.getModRevision());
    field(prefix + "Version", found.getVersion());
    field(prefix + "Value", GoText.quote(Messages.bytes(found.getValue())));
    field(prefix + "Lease", hex ? "%016x".formatted(found.getLease()) : found.getLease());
  }

  private void field(String name, Object value) {
    line("\"%s\" : %s".formatted(name, value));
  }

  private static Message within(ResponseOp operation) {
    return switch (operation.getResponseCase()) {
      case RESPONSE_RANGE -> operation.getResponseRange();
      case RESPONSE_PUT -> operation.getResponsePut();
      case RESPONSE_DELETE_RANGE -> operation.getResponseDeleteRange();
      case RESPONSE_TXN, RESPONSE_NOT_SET -> operation.getResponseTxn();
    };
  }

  private static IllegalArgumentException notOfKv(Message response) {
    return new IllegalArgumentException(
        "not a response of the service KV: " + response.getDescriptorForType().getName());
  }

  /// etcdctl prints its own structures, which have one more level for the operations of a txn.
  private static JsonNode asInGo(JsonNode response) {
    ObjectNode changed = ((ObjectNode) response).deepCopy();
    if (changed.has("responses")) {
      var operations = changed.putArray("responses");
      response
          .path("responses")
          .forEach(
              each -> operations.add(JsonNodeFactory.instance.objectNode().set("Response", each)));
    }
    return changed;
  }
}
