package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.Retention;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import java.time.Duration;
import org.apiguardian.api.API;

/// The settings of a keyspace that can be changed while it is in use. A setting that is not named
/// keeps its value, or gets its default in a new keyspace. Immutable.
@API(status = STABLE)
public final class KeyspaceOptions {
  /// Names no setting.
  public static final KeyspaceOptions NONE =
      new KeyspaceOptions(UpdateKeyspaceRequest.getDefaultInstance());

  private final UpdateKeyspaceRequest message;

  private KeyspaceOptions(UpdateKeyspaceRequest message) {
    this.message = message;
  }

  /// @param bytes 0 for 2 GiB, less for no limit
  public KeyspaceOptions withQuotaBytes(long bytes) {
    return new KeyspaceOptions(message.toBuilder().setQuotaBytes(bytes).build());
  }

  /// @param count 0 for a replica on every member
  public KeyspaceOptions withReplicas(int count) {
    return new KeyspaceOptions(message.toBuilder().setReplicas(count).build());
  }

  /// Keeps the revisions of the last period: at least a second, or zero for no auto-compaction.
  public KeyspaceOptions withRetention(Duration period) {
    return new KeyspaceOptions(
        message.toBuilder()
            .setRetention(
                Retention.newBuilder().setPeriodMillis(period.plusNanos(999_999).toMillis()))
            .build());
  }

  /// Keeps the last revisions; 0 for no auto-compaction.
  public KeyspaceOptions withRetainedRevisions(long count) {
    return new KeyspaceOptions(
        message.toBuilder().setRetention(Retention.newBuilder().setRevisions(count)).build());
  }

  /// Lets the auto-compaction flags of the servers decide, which is the default.
  public KeyspaceOptions withServerRetention() {
    return new KeyspaceOptions(
        message.toBuilder().setRetention(Retention.getDefaultInstance()).build());
  }

  /// @param limit 0 for none
  public KeyspaceOptions withRequestsPerSecond(long limit) {
    return new KeyspaceOptions(message.toBuilder().setRequestsPerSecond(limit).build());
  }

  /// @param limit 0 for none
  public KeyspaceOptions withBytesPerSecond(long limit) {
    return new KeyspaceOptions(message.toBuilder().setBytesPerSecond(limit).build());
  }

  /// Whether a server of release 0.4 would ignore one of these settings in a new keyspace.
  boolean hasLimitsOrReplicas() {
    return !message.toBuilder().clearQuotaBytes().build().equals(NONE.message);
  }

  UpdateKeyspaceRequest updateRequest(String name) {
    return message.toBuilder().setName(name).build();
  }

  CreateKeyspaceRequest.Builder createRequest(String name) {
    CreateKeyspaceRequest.Builder request =
        CreateKeyspaceRequest.newBuilder()
            .setName(name)
            .setQuotaBytes(message.getQuotaBytes())
            .setRetention(message.getRetention())
            .setRequestsPerSecond(message.getRequestsPerSecond())
            .setBytesPerSecond(message.getBytesPerSecond());
    return message.hasReplicas() ? request.setReplicas(message.getReplicas()) : request;
  }
}
