package io.quorate.server.call;

/// One of the checks or decisions on the way of a call to its handler.
public interface Step {
  /// Ends the call, passes it to another member, or lets it [proceed][Call#proceed], now or later
  /// and on any thread. Must not block.
  void apply(Call<?, ?> call);
}
