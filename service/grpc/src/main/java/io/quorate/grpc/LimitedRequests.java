package io.quorate.grpc;

/// A marshaller whose method accepts only short requests. A longer one is refused at its prefix.
public interface LimitedRequests {
  int messageBytesMax();
}
