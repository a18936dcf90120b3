package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.replica.DescribeResponse;
import io.quorate.api.replica.FileCheck;
import java.time.Duration;
import java.util.Optional;
import org.apiguardian.api.API;

/// How far a member is with the daily check of a keyspace's files for damage.
///
/// @param checkedBytes of the check that is running, or of the last one
/// @param bytes how much that reads in total; 0 if no check has begun since the server's start
/// @param completed how long ago a check was completed; absent if that has not happened since the
///   server's start
@API(status = STABLE)
public record FileCheckProgress(long checkedBytes, long bytes, Optional<Duration> completed) {
  static FileCheckProgress of(DescribeResponse response) {
    FileCheck check = response.getFileCheck();
    return new FileCheckProgress(
        check.getCheckedBytes(),
        check.getBytes(),
        check.hasCompletedMs()
            ? Optional.of(Duration.ofMillis(check.getCompletedMs()))
            : Optional.empty());
  }
}
