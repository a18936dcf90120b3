package io.quorate.cli.keys;

import com.google.protobuf.ByteString;
import io.quorate.bytes.Bytes;
import io.quorate.cli.Json;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// What identifies an object that kube-apiserver has stored, as JSON or in its protobuf envelope.
/// It has no annotations, because `kubectl apply` copies the data of a secret into one.
///
/// @param namespace empty for an object of the whole cluster
record KubernetesObject(String apiVersion, String kind, String name, String namespace) {
  private static final Bytes PROTOBUF_MAGIC = Bytes.utf8("k8s\0");
  private static final Bytes SECRETS = Bytes.utf8("/registry/secrets/");

  // The numbers of fields in the envelope, in TypeMeta, in an object and in ObjectMeta.
  private static final int TYPE_META = 1;
  private static final int OBJECT = 2;
  private static final int API_VERSION = 1;
  private static final int KIND = 2;
  private static final int METADATA = 1;
  private static final int NAME = 1;
  private static final int NAMESPACE = 3;

  /// Empty for any other value, and for an encrypted object.
  static Optional<KubernetesObject> of(Bytes value) {
    return envelope(value)
        .map(KubernetesObject::ofEnvelope)
        .or(() -> ofJson(value))
        .filter(object -> !object.apiVersion.isEmpty() && !object.kind.isEmpty());
  }

  /// The kind identifies a secret below any `--etcd-prefix`, and the key identifies one that cannot
  /// be decoded.
  static boolean isSecret(Bytes key, Bytes value) {
    return key.startsWith(SECRETS)
        || of(value).filter(object -> object.kind.equals("Secret")).isPresent();
  }

  /// The fields of an object as text; empty unless the value is an object in protobuf.
  static Optional<String> outline(Bytes value) {
    return envelope(value).flatMap(each -> ProtobufOutline.of(field(each, OBJECT)));
  }

  private static Optional<ByteString> envelope(Bytes value) {
    return value.startsWith(PROTOBUF_MAGIC)
        ? Optional.of(ByteString.copyFrom(value.toArray()).substring(PROTOBUF_MAGIC.length()))
        : Optional.empty();
  }

  private static KubernetesObject ofEnvelope(ByteString envelope) {
    ByteString type = field(envelope, TYPE_META);
    ByteString metadata = field(field(envelope, OBJECT), METADATA);
    return new KubernetesObject(
        field(type, API_VERSION).toStringUtf8(),
        field(type, KIND).toStringUtf8(),
        field(metadata, NAME).toStringUtf8(),
        field(metadata, NAMESPACE).toStringUtf8());
  }

  private static ByteString field(ByteString message, int number) {
    return ProtobufOutline.parse(message)
        .flatMap(fields -> fields.getField(number).getLengthDelimitedList().stream().findFirst())
        .orElse(ByteString.EMPTY);
  }

  private static Optional<KubernetesObject> ofJson(Bytes value) {
    String text = value.toUtf8().stripLeading();
    if (!text.startsWith("{")) {
      return Optional.empty();
    }
    try {
      JsonNode object = Json.read(text, JsonNode.class);
      return Optional.of(
          new KubernetesObject(
              object.at("/apiVersion").asString(""),
              object.at("/kind").asString(""),
              object.at("/metadata/name").asString(""),
              object.at("/metadata/namespace").asString("")));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }
}
