package io.quorate.cli;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// The system's C library, for what Java does not offer.
public final class CLibrary {
  private CLibrary() {}

  @SuppressWarnings("restricted") // the launcher enables native access
  public static MethodHandle function(
      String name, FunctionDescriptor type, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
  }
}
