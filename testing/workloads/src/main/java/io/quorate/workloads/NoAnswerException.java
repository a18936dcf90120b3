package io.quorate.workloads;

/// No server has answered a workload that uses another client than ours.
public final class NoAnswerException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NoAnswerException(String message) {
    super(message);
  }
}
