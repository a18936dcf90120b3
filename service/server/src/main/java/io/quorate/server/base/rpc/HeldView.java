package io.quorate.server.base.rpc;

/// The view of the keys from which a response is read.
public interface HeldView {
  /// For a response that needs no view, or has its own.
  HeldView NONE =
      new HeldView() {
        @Override
        public void onEnd(Runnable action) {}

        @Override
        public void end() {}
      };

  /// Sets what drops the references to the view when it ends. That may have happened already.
  void onEnd(Runnable action);

  /// To be called when the view is not needed any more.
  void end();
}
