package io.quorate.testkit;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// A check of a cluster has failed.
@API(status = STABLE)
public final class CheckFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String summary;
  private final String details;

  public CheckFailedException(String message) {
    super(message);
    this.summary = message;
    this.details = "";
  }

  /// @param details further lines, such as the end of a log
  public CheckFailedException(String summary, String details) {
    super(summary + "\n" + details);
    this.summary = summary;
    this.details = details;
  }

  /// The message without the details: one line.
  public String summary() {
    return summary;
  }

  /// The lines below the summary, often none.
  public String details() {
    return details;
  }
}
