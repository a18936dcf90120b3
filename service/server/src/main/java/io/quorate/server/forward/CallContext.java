package io.quorate.server.forward;

import io.grpc.Context;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.grpc.ClientAddress;
import io.quorate.kv.session.SessionLevel;
import io.quorate.server.auth.Credentials;
import io.quorate.server.auth.KeyspaceBinding;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.keyspace.request.SessionOptions;
import io.quorate.server.keyspace.request.SessionToken;
import io.quorate.server.metadata.CallScope;
import io.quorate.server.metadata.CredentialsMetadata;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.metadata.RequireLeader;
import io.quorate.server.metadata.StreamGroup;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// The metadata of a client's call, which a replica needs to execute it as if it had the client's
/// connection.
///
/// @param isAuthenticated whether the forwarding member accepts the credentials. A simple token
///   expires when a member has not seen it for a while, and only that member sees all its uses
record CallContext(
    String keyspace,
    String clientAddress,
    CallScope scope,
    Credentials credentials,
    boolean isAuthenticated,
    boolean requiresLeader,
    ReadOptions read,
    StreamGroup stream) {
  private static final int NO_CREDENTIALS = 0;
  private static final int TOKEN = 1;
  private static final int COMMON_NAME = 2;

  static CallContext current(Predicate<Credentials> isAuthenticated) {
    Credentials credentials = CredentialsMetadata.current();
    return new CallContext(
        KeyspaceSelector.selected(),
        ClientAddress.current(),
        CallScope.current(),
        credentials,
        isAuthenticated.test(credentials),
        RequireLeader.isRequired(),
        ReadOptions.current(),
        StreamGroup.KEY.get());
  }

  /// Lets a token live on that the forwarding member has accepted. This may check its signature.
  void noteUse(ForwardingParts parts) {
    if (isAuthenticated) {
      parts.logins().noteUse(credentials, parts.users().latest().state());
    }
  }

  /// The context in which the services find this metadata.
  Context toContext() {
    Context outer = Context.ROOT.attach();
    try {
      Context context =
          read.context(KeyspaceSelector.context(keyspace)).withValue(StreamGroup.KEY, stream);
      return RequireLeader.context(
          CredentialsMetadata.context(
              scope.context(ClientAddress.context(context, clientAddress)), credentials),
          requiresLeader);
    } finally {
      Context.ROOT.detach(outer);
    }
  }

  void writeTo(Encoder out) {
    Wire.writeText(keyspace, out);
    Wire.writeText(clientAddress, out);
    Wire.writeText(scope.address().orElse(""), out);
    KeyspaceBinding.write(scope.binding(), out);
    switch (credentials) {
      case Credentials.None() -> out.u8(NO_CREDENTIALS);
      case Credentials.Token(String text) -> Wire.writeText(text, out.u8(TOKEN));
      case Credentials.CommonName(String name) -> Wire.writeText(name, out.u8(COMMON_NAME));
    }
    out.flag(isAuthenticated).flag(requiresLeader);
    Wire.writeDuration(read.maxStaleness(), out);
    out.varint(read.minRevision()).flag(read.session().isPresent());
    read.session()
        .ifPresent(session -> {
          Wire.writeText(session.level().map(SessionLevel::word).orElse(""), out);
          Wire.writeText(session.token().map(SessionToken::text).orElse(""), out);
        });
    out.flag(read.history().isPresent());
    out.u64(stream.known()).flag(stream.knownHistory().isPresent());
    stream.knownHistory().ifPresent(out::u64);
  }

  /// @param results receives the metadata of the responses
  static CallContext read(Decoder<IllegalArgumentException> in, ResponseMetadata results) {
    return new CallContext(
        Wire.readText(in),
        Wire.readText(in),
        new CallScope(
            Optional.of(Wire.readText(in)).filter(name -> !name.isEmpty()),
            KeyspaceBinding.read(in)),
        switch (in.u8()) {
          case NO_CREDENTIALS -> new Credentials.None();
          case TOKEN -> new Credentials.Token(Wire.readText(in));
          case COMMON_NAME -> new Credentials.CommonName(Wire.readText(in));
          default -> throw in.malformed("unknown credentials");
        },
        in.flag(),
        in.flag(),
        new ReadOptions(
            Wire.readDuration(in),
            in.varint(),
            in.flag()
                ? Optional.of(
                    new SessionOptions(
                        SessionLevel.of(Wire.readText(in)),
                        Wire.readSessionToken(in),
                        results::session))
                : Optional.empty(),
            results::staleness,
            results::group,
            in.flag() ? Optional.of(results::history) : Optional.empty()),
        new StreamGroup(
            in.u64(),
            results::streamGroup,
            in.flag() ? OptionalLong.of(in.u64()) : OptionalLong.empty(),
            results::streamHistory));
  }
}
