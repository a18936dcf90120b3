package io.quorate.server.metadata;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.channel.Channel;
import io.quorate.server.auth.ClientCertificate;
import io.quorate.server.auth.Credentials;

/// Finds the credentials of a call as etcd does: the metadata `token` or `authorization`, otherwise
/// the common name of the client's certificate. Calls without credentials are not changed.
public final class CredentialsMetadata implements ServerInterceptor {
  /// Attribute of a connection whose client has a certificate that may name a user.
  public static final Attributes.Key<Credentials.CommonName> COMMON_NAME =
      Attributes.Key.create("common name");

  private static final Metadata.Key<String> TOKEN = key("token");
  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
  private static final String BEARER = "Bearer ";

  private static final Context.Key<Credentials> KEY =
      Context.keyWithDefault("credentials", new Credentials.None());

  public CredentialsMetadata() {}

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /// The credentials of the current call. Must be called on the thread that handles the call.
  public static Credentials current() {
    return KEY.get();
  }

  /// A context in which calls have the token in this HTTP header.
  public static Context context(Context outer, String authorization) {
    return outer.withValue(KEY, token(authorization));
  }

  /// A context in which calls have these credentials.
  public static Context context(Context outer, Credentials credentials) {
    return outer.withValue(KEY, credentials);
  }

  private static Credentials token(String text) {
    return new Credentials.Token(text.startsWith(BEARER) ? text.substring(BEARER.length()) : text);
  }

  /// The attributes of a connection: the name in the client's certificate, if there is one.
  public static Attributes attributes(Channel connection) {
    return ClientCertificate.commonName(connection)
        .map(name -> Attributes.newBuilder().set(COMMON_NAME, name).build())
        .orElse(Attributes.EMPTY);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String token = headers.get(TOKEN);
    if (token == null) {
      token = headers.get(AUTHORIZATION);
    }
    Credentials found = token == null ? call.getAttributes().get(COMMON_NAME) : token(token);
    return found == null
        ? next.startCall(call, headers)
        : Contexts.interceptCall(Context.current().withValue(KEY, found), call, headers, next);
  }
}
