package io.quorate.net;

import io.quorate.bytes.Bytes;

/// Answers the join requests of servers without data; see [InquiryClient#requestJoin].
@FunctionalInterface
public interface JoinHandler {
  /// The longest request.
  int REQUEST_BYTES_MAX = HandshakeCodec.BODY_MAX;

  /// Called on the loop. Returns up to 65,535 bytes.
  ///
  /// @param hasCertificate whether the dialer has shown a certificate of a trusted authority
  Bytes answer(Bytes request, boolean hasCertificate);
}
