package io.quorate.server.service.etcd;

import io.grpc.Status;
import io.quorate.api.etcd.DowngradeRequest;
import io.quorate.api.etcd.DowngradeResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.flags.EtcdVersion;
import java.util.regex.Pattern;

/// etcd's requests to downgrade the cluster, with its errors. No release of this server has the
/// data format of an earlier etcd, so every version is refused, and no downgrade is ever in
/// progress.
final class Downgrade {
  private static final Pattern VERSION =
      Pattern.compile("\\d{1,9}\\.\\d{1,9}(\\.\\d{1,9}(-[^+]*)?(\\+.*)?)?");

  private static final Status WRONG_FORMAT =
      Status.INVALID_ARGUMENT.withDescription("etcdserver: wrong downgrade target version format");
  private static final Status INVALID_TARGET =
      Status.INVALID_ARGUMENT.withDescription("etcdserver: invalid downgrade target version");
  private static final Status UNKNOWN_ACTION =
      Status.UNKNOWN.withDescription("etcdserver: unknown method");

  private Downgrade() {}

  static void answer(
      ResponseHeader header, DowngradeRequest request, Reply<DowngradeResponse> reply) {
    switch (request.getAction()) {
      case VALIDATE, ENABLE ->
          reply.fail(
              VERSION.matcher(request.getVersion()).matches() ? INVALID_TARGET : WRONG_FORMAT);
      case CANCEL -> // as in etcd, it also succeeds if there is nothing to cancel
          reply.answer(
              DowngradeResponse.newBuilder()
                  .setHeader(header)
                  .setVersion(EtcdVersion.MINOR)
                  .build());
      case UNRECOGNIZED -> reply.fail(UNKNOWN_ACTION);
    }
  }
}
