package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import java.time.Duration;
import org.apiguardian.api.API;

/// The amount of a load.
@API(status = DEPRECATED)
public sealed interface Amount {
  /// A number of requests, failed ones included.
  ///
  /// @param count 0 or more
  record Requests(long count) implements Amount {
    public Requests {
      if (count < 0) {
        throw new IllegalArgumentException(count + " requests: the number is negative");
      }
    }
  }

  /// A time in which requests begin. At its end, open requests are completed.
  record Lasting(Duration duration) implements Amount {
    public Lasting {
      if (duration.isNegative() || duration.isZero()) {
        throw new IllegalArgumentException("duration " + duration + " is not positive");
      }
    }
  }
}
