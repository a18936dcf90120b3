package io.quorate.server.auth;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.quorate.server.flags.LoginOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// JSON web tokens (RFC 7519) with the claims of etcd: the user, the revision of the auth state,
/// and the time until which the token is valid. Other programs that have the private key can issue
/// them, too.
///
/// Only the algorithm of the flags is ever used, so the header of a token is not read. A token
/// stays valid when its user changes the password, but with any such change its revision is old,
/// and requests for keys are refused.
final class JsonWebTokens implements Tokens {
  private static final Logger LOG = LoggerFactory.getLogger(JsonWebTokens.class);

  private static final Status VERIFY_ONLY =
      Status.UNKNOWN.withDescription("auth: token signing attempted with verify-only key");

  private static final int REMEMBERED_MAX = 10_000;

  private final JwtKey key;
  private final Duration lifetime;
  private final InstantSource clock;
  private final String header;

  /// Verifying a signature takes much longer than finding it here.
  private final RecentlyUsed<String, Claims> verified = new RecentlyUsed<>(REMEMBERED_MAX);

  /// By user, the last issued token.
  private final RecentlyUsed<String, Issued> issued = new RecentlyUsed<>(REMEMBERED_MAX);

  JsonWebTokens(LoginOptions.JsonWeb options, InstantSource clock) {
    this.key = JwtKey.load(options);
    this.lifetime = options.lifetime();
    this.clock = clock;
    this.header =
        base64(
            "{\"alg\":\"%s\",\"typ\":\"JWT\"}"
                .formatted(key.algorithm().title())
                .getBytes(StandardCharsets.UTF_8));
  }

  /// @param notBefore in seconds since 1970
  /// @param expiry in seconds since 1970
  private record Claims(String user, long authRevision, double notBefore, double expiry) {}

  private record Issued(String content, String token) {}

  /// Logins of a user within a second get the same token, because a signature can take a
  /// millisecond.
  @Override
  public String issue(String name, User user, AuthState state) {
    if (key.signing().isEmpty()) {
      throw VERIFY_ONLY.asRuntimeException();
    }
    String claims =
        "{\"exp\":%d,\"revision\":%d,\"username\":%s}"
            .formatted(
                clock.instant().plus(lifetime).getEpochSecond(), state.revision(), quoted(name));
    String content = header + "." + base64(claims.getBytes(StandardCharsets.UTF_8));
    Issued last = issued.get(name);
    if (last != null && last.content.equals(content)) {
      return last.token;
    }
    String token = content + "." + base64(key.sign(content.getBytes(StandardCharsets.US_ASCII)));
    issued.put(name, new Issued(content, token));
    return token;
  }

  private static String quoted(String text) {
    try {
      return JsonFormat.printer().print(StringValue.of(text));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot convert a text to JSON", e);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public Optional<Caller> verify(String token, AuthState state) {
    double now = clock.millis() / 1000.0;
    return claims(token)
        .filter(claims -> now >= claims.notBefore && now < claims.expiry)
        .map(claims -> new Caller(claims.user, claims.authRevision));
  }

  @Override
  public Optional<String> owner(String token, AuthState state) {
    return claims(token).map(claims -> claims.user);
  }

  /// The content of a token with a correct signature.
  private Optional<Claims> claims(String token) {
    Claims claims = verified.get(token);
    if (claims == null) {
      claims = authentic(token);
      if (claims != null) {
        verified.put(token, claims);
      }
    }
    return Optional.ofNullable(claims);
  }

  private @Nullable Claims authentic(String token) {
    String[] parts = token.split("\\.", -1);
    if (parts.length != 3) {
      return null;
    }
    try {
      byte[] content = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.UTF_8);
      if (!key.verifies(content, Base64.getUrlDecoder().decode(parts[2]))) {
        return null;
      }
      Struct.Builder claims = Struct.newBuilder();
      JsonFormat.parser()
          .merge(
              new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8), claims);
      return claims(claims.build());
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      LOG.debug("a token is not a JSON web token: {}", e.toString());
      return null;
    }
  }

  private static @Nullable Claims claims(Struct claims) {
    Value user = claims.getFieldsOrDefault("username", Value.getDefaultInstance());
    Value revision = claims.getFieldsOrDefault("revision", Value.getDefaultInstance());
    if (!user.hasStringValue() || !revision.hasNumberValue()) {
      LOG.warn("a JSON web token has no claims username and revision");
      return null;
    }
    return new Claims(
        user.getStringValue(),
        (long) revision.getNumberValue(),
        time(claims, "nbf", Double.NEGATIVE_INFINITY),
        time(claims, "exp", Double.POSITIVE_INFINITY));
  }

  /// @throws IllegalArgumentException if the claim is not a number
  private static double time(Struct claims, String name, double otherwise) {
    Value value = claims.getFieldsOrDefault(name, Value.getDefaultInstance());
    return switch (value.getKindCase()) {
      case KIND_NOT_SET -> otherwise;
      case NUMBER_VALUE -> value.getNumberValue();
      default -> throw new IllegalArgumentException(name + " is not a number");
    };
  }
}
