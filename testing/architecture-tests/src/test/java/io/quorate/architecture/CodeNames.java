package io.quorate.architecture;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// The names by which documents may speak of code: modules, types, nested types and members of main
/// and test sources (`Leader`, `Effect.Persist`, `Leader.advanceCommit`), and scenarios.
final class CodeNames {
  private static final Pattern TEST_METHOD = Pattern.compile("(?m)^  void (\\w+)\\(");

  private final Set<String> names = new HashSet<>();
  private final Map<String, Set<String>> members = new HashMap<>();

  /// All names of the project, from what was compiled. Tests are also known by their sources,
  /// because the system tests may be compiled later.
  static CodeNames ofProject() {
    CodeNames vocabulary = new CodeNames();
    for (String module : Project.modules()) {
      Path folder = Project.folder(module);
      vocabulary.names.add(module);
      Project.files(folder.resolve("target/classes"), ".class").forEach(vocabulary::addType);
      Project.files(folder.resolve("target/test-classes"), ".class").forEach(vocabulary::addType);
      Project.files(folder.resolve("src/test/java"), "Test.java").forEach(vocabulary::addTest);
      Project.files(folder.resolve("src/main/resources/META-INF/scenarios"), ".txt")
          .forEach(vocabulary::addFile);
    }
    return vocabulary;
  }

  /// The words that name nothing.
  List<String> unknown(List<String> words) {
    return words.stream().filter(word -> !knows(word)).toList();
  }

  boolean knows(String word) {
    int dot = word.lastIndexOf('.');
    return names.contains(word)
        || (dot > 0
            && members
                .getOrDefault(word.substring(0, dot), Set.of())
                .contains(word.substring(dot + 1)));
  }

  private void addFile(Path file) {
    names.add(nameOf(file));
  }

  private void addTest(Path source) {
    addFile(source);
    Set<String> own = members.computeIfAbsent(nameOf(source), _ -> new HashSet<>());
    TEST_METHOD.matcher(Project.text(source)).results().forEach(found -> own.add(found.group(1)));
  }

  private static String nameOf(Path file) {
    return file.getFileName().toString().replaceFirst("\\.\\w+$", "");
  }

  private void addType(Path classFile) {
    ClassModel model = ClassFile.of().parse(Project.bytes(classFile));
    String name = model.thisClass().asInternalName().replaceFirst(".*/", "").replace('$', '.');
    Set<String> own = members.computeIfAbsent(name, _ -> new HashSet<>());
    model.methods().forEach(method -> own.add(method.methodName().stringValue()));
    model.fields().forEach(field -> own.add(field.fieldName().stringValue()));
    names.add(name);
  }
}
