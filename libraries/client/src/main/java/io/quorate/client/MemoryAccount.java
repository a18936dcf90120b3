package io.quorate.client;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.api.replica.DescribeResponse;
import java.util.List;
import org.apiguardian.api.API;

/// One of the accounts into which a member divides its heap.
@API(status = INTERNAL)
public record MemoryAccount(String name, long bytes, long bytesMax) {
  static List<MemoryAccount> of(DescribeResponse response) {
    return response.getMemoryList().stream()
        .map(each -> new MemoryAccount(each.getName(), each.getBytes(), each.getBytesMax()))
        .toList();
  }
}
