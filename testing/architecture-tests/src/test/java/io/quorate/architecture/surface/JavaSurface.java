package io.quorate.architecture.surface;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.quorate.checker.History;
import io.quorate.client.EtcdClient;
import io.quorate.jta.QuorateTransactions;
import io.quorate.runtime.LiveNode;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The types that users program against, with their public members.
///
/// These are all public types of the packages below, and those of other packages that the file
/// names already: to add one, write its kind and name into the file. Public types inside a type
/// belong to it. A member whose signature names any other type of this project is not for users.
final class JavaSurface {
  private static final Set<String> PACKAGES =
      Set.of(
          "io.quorate.checker",
          "io.quorate.checker.order",
          "io.quorate.checker.specification",
          "io.quorate.checker.transaction",
          "io.quorate.client",
          "io.quorate.jta",
          "io.quorate.runtime",
          "io.quorate.runtime.event");

  /// What the server needs of a node, real or simulated, and the checker's models of each other.
  private static final Set<String> INTERNAL =
      Set.of(
          "io.quorate.checker.transaction.RegisterOperations",
          "io.quorate.runtime.CoordinatorLog",
          "io.quorate.runtime.GroupHost",
          "io.quorate.runtime.PeerCheck");

  private static final Pattern OWN_TYPE = Pattern.compile("io\\.quorate\\.[\\w.]*\\w");

  private final Listing listing = new Listing();

  private JavaSurface() {}

  /// @param known what the file lists
  static Listing list(Listing known) {
    JavaSurface surface = new JavaSurface();
    Stream.concat(
            Stream.of(History.class, EtcdClient.class, LiveNode.class, QuorateTransactions.class)
                .flatMap(any -> Classes.ofModuleWith(any).stream())
                .filter(type -> PACKAGES.contains(type.getPackageName())),
            known.things().stream().flatMap(thing -> Classes.named(lastWord(thing)).stream()))
        .distinct()
        .filter(type -> isPublic(type) && !INTERNAL.contains(type.getName()))
        .forEach(surface::list);
    Set<String> types =
        surface.listing.things().stream().map(JavaSurface::lastWord).collect(toSet());
    surface.listing.removeParts(part ->
        !OWN_TYPE.matcher(part).results().map(MatchResult::group).allMatch(types::contains));
    return surface.listing;
  }

  private static String lastWord(String thing) {
    return thing.substring(thing.lastIndexOf(' ') + 1);
  }

  private static boolean isPublic(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && (type.getDeclaringClass() == null || isPublic(type.getDeclaringClass()));
  }

  private void list(Class<?> type) {
    String thing = kind(type) + " " + type.getCanonicalName();
    listing.add(thing);
    Stream.concat(
            Stream.ofNullable(type.getGenericSuperclass()),
            Arrays.stream(type.getGenericInterfaces()))
        .filter(parent -> parent != Object.class && parent != Record.class && !type.isEnum())
        .forEach(parent -> listing.add(thing, "is " + text(parent)));
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isPublic(field.getModifiers())) {
        listing.add(
            thing,
            modifiers(field.getModifiers()) + text(field.getGenericType()) + " " + field.getName());
      }
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (Modifier.isPublic(constructor.getModifiers())) {
        listing.add(thing, "new" + parameters(constructor));
      }
    }
    listing.addAll(thing, methods(type));
    Arrays.stream(type.getDeclaredClasses()).filter(JavaSurface::isPublic).forEach(this::list);
  }

  /// Its own, and those that it has from types that are not public.
  private static Collection<String> methods(Class<?> type) {
    List<String> methods =
        Arrays.stream(type.getDeclaredMethods())
            .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
            .filter(method -> !isOfObject(method))
            .map(method ->
                modifiers(method.getModifiers())
                    + variables(method)
                    + text(method.getGenericReturnType())
                    + " "
                    + method.getName()
                    + parameters(method))
            .toList();
    Class<?> parent = type.getSuperclass();
    return parent == null || isPublic(parent)
        ? methods
        : Stream.concat(methods.stream(), methods(parent).stream()).toList();
  }

  private static boolean isOfObject(Method method) {
    return Arrays.stream(Object.class.getMethods())
        .anyMatch(other ->
            other.getName().equals(method.getName())
                && Arrays.equals(other.getParameterTypes(), method.getParameterTypes()));
  }

  private static String kind(Class<?> type) {
    return type.isInterface()
        ? "interface"
        : type.isEnum() ? "enum" : type.isRecord() ? "record" : "class";
  }

  private static String modifiers(int modifiers) {
    return (Modifier.isStatic(modifiers) ? "static " : "")
        + (Modifier.isAbstract(modifiers) ? "abstract " : "");
  }

  /// The type variables of a method, with their bounds.
  private static String variables(Method method) {
    return method.getTypeParameters().length == 0
        ? ""
        : Arrays.stream(method.getTypeParameters())
            .map(variable ->
                Arrays.stream(variable.getBounds())
                    .filter(bound -> bound != Object.class)
                    .map(bound -> " extends " + text(bound))
                    .collect(joining("", variable.getName(), "")))
            .collect(joining(", ", "<", "> "));
  }

  private static String parameters(Executable executable) {
    String thrown =
        Arrays.stream(executable.getGenericExceptionTypes())
            .map(JavaSurface::text)
            .collect(joining(", "));
    return Arrays.stream(executable.getGenericParameterTypes())
            .map(JavaSurface::text)
            .collect(joining(", ", "(", ")"))
        + (thrown.isEmpty() ? "" : " throws " + thrown);
  }

  /// A type without the packages of Java's own.
  private static String text(Type type) {
    return switch (type) {
      case Class<?> plain ->
          plain.getTypeName().replace('$', '.').replaceFirst("^java\\.(\\w+\\.)+", "");
      case ParameterizedType generic ->
          text(generic.getRawType())
              + Arrays.stream(generic.getActualTypeArguments())
                  .map(JavaSurface::text)
                  .collect(joining(", ", "<", ">"));
      case GenericArrayType array -> text(array.getGenericComponentType()) + "[]";
      case WildcardType wildcard when wildcard.getLowerBounds().length > 0 ->
          "? super " + text(wildcard.getLowerBounds()[0]);
      case WildcardType wildcard when wildcard.getUpperBounds()[0] == Object.class -> "?";
      case WildcardType wildcard -> "? extends " + text(wildcard.getUpperBounds()[0]);
      case TypeVariable<?> variable -> variable.getName();
      default -> throw new IllegalArgumentException("unknown kind of type: " + type);
    };
  }
}
