package io.quorate.verify.agent;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.instrument.ClassFileTransformer;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Replaces static methods of the JDK that the server's classes call.
final class CallReplacement implements ClassFileTransformer {
  private static final String SERVER = "io/quorate/";

  /// The command that starts the server, and this agent.
  private static final List<String> OWN =
      List.of("io/quorate/app/", "io/quorate/cli/", "io/quorate/verify/");

  /// By what is called. The replacement has the same name and type.
  private static final Map<String, ClassDesc> REPLACEMENTS =
      Map.of(
          "java/nio/channels/FileChannel.open", desc(FaultyFile.class),
          "java/lang/System.currentTimeMillis", desc(Machine.class));

  /// Names that only classes with such calls contain, and few others.
  private static final List<String> METHODS =
      List.of("java/nio/channels/FileChannel", "currentTimeMillis");

  private static ClassDesc desc(Class<?> type) {
    return ClassDesc.of(type.getName());
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] content) {
    if (loader == null
        || name == null
        || !name.startsWith(SERVER)
        || OWN.stream().anyMatch(name::startsWith)
        || !mayCall(content)) {
      return null;
    }
    ClassFile files =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(loader)));
    return files.transformClass(
        files.parse(content), ClassTransform.transformingMethodBodies(CallReplacement::replace));
  }

  /// Parsing all classes would double the time in which a server starts.
  private static boolean mayCall(byte[] content) {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    return METHODS.stream().anyMatch(text::contains);
  }

  private static void replace(CodeBuilder code, CodeElement element) {
    if (element instanceof InvokeInstruction call) {
      @Nullable ClassDesc other =
          REPLACEMENTS.get(call.owner().asInternalName() + "." + call.name().stringValue());
      if (other != null) {
        code.invokestatic(other, call.name().stringValue(), call.typeSymbol());
        return;
      }
    }
    code.with(element);
  }
}
