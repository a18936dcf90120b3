package io.quorate.architecture.surface;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.quorate.architecture.Project;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/// The types that users program against, with their public members.
///
/// A type belongs to them if it has the annotation [API] with another status than `INTERNAL`. Its
/// public members and nested types then do so too, unless they are marked `INTERNAL`.
final class JavaSurface {
  /// Those of the package `io.quorate.api` are generated, and listed as protocol buffers.
  private static final Pattern OWN_TYPE = Pattern.compile("io\\.quorate\\.(?!api\\.)[\\w.]*\\w");

  private static final int PUBLIC_OR_PROTECTED = Modifier.PUBLIC | Modifier.PROTECTED;

  private final Listing listing = new Listing();

  private JavaSurface() {}

  static Listing list() {
    JavaSurface surface = new JavaSurface();
    Project.shippedModules().stream()
        .flatMap(module -> Classes.of(module).stream())
        .filter(JavaSurface::isPromised)
        .forEach(surface::list);
    return surface.listing;
  }

  /// The members whose signatures name a type of this project that the listing lacks.
  static List<String> withUnpromisedTypes(Listing listing) {
    Set<String> types = listing.things().stream().map(JavaSurface::lastWord).collect(toSet());
    return listing.parts(part ->
        !OWN_TYPE.matcher(part).results().map(MatchResult::group).allMatch(types::contains));
  }

  /// The packages of the listed types.
  static Set<String> packages(Listing listing) {
    return listing.things().stream()
        .map(thing -> lastWord(thing).replaceFirst("\\.[A-Z].*", ""))
        .collect(toSet());
  }

  private static boolean isPromised(Class<?> type) {
    Class<?> outer = type.getDeclaringClass();
    return isPublic(type)
        && !isInternal(type)
        && (type.isAnnotationPresent(API.class) || (outer != null && isPromised(outer)));
  }

  private static boolean isInternal(AnnotatedElement element) {
    API mark = element.getAnnotation(API.class);
    return mark != null && mark.status() == API.Status.INTERNAL;
  }

  /// An internal supertype is a detail of the implementation.
  private static boolean isForUsers(Type parent) {
    Class<?> type =
        (Class<?>) (parent instanceof ParameterizedType generic ? generic.getRawType() : parent);
    return !type.getName().startsWith("io.quorate.") || isPromised(type);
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
        .filter(JavaSurface::isForUsers)
        .forEach(parent -> listing.add(thing, "is " + text(parent)));
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isPublic(field.getModifiers()) && !isInternal(field)) {
        listing.add(
            thing,
            modifiers(field.getModifiers()) + text(field.getGenericType()) + " " + field.getName());
      }
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (Modifier.isPublic(constructor.getModifiers()) && !isInternal(constructor)) {
        listing.add(thing, "new" + parameters(constructor));
      }
    }
    listing.addAll(thing, methods(type));
    listing.addAll(thing, closedLists(type));
  }

  /// The lists that cannot grow without breaking the source code of users: the components that a
  /// record pattern names, the cases of a switch without a default, and the methods that an
  /// implementation must have. Each list is one line, so a longer list removes the released line.
  static List<String> closedLists(Class<?> type) {
    List<String> lists = new ArrayList<>();
    if (type.isRecord()) {
      lists.add(
          Arrays.stream(type.getRecordComponents())
              .map(RecordComponent::getName)
              .collect(joining(", ", "all components: (", ")")));
    } else if (type.isEnum()) {
      lists.add(
          sorted(
              "all cases",
              Arrays.stream(type.getFields()).filter(Field::isEnumConstant).map(Field::getName)));
    } else if (type.isSealed()) {
      // A switch needs a default anyway if users cannot name one of the cases.
      if (Arrays.stream(type.getPermittedSubclasses()).allMatch(JavaSurface::isPublic)) {
        lists.add(
            sorted(
                "all cases",
                Arrays.stream(type.getPermittedSubclasses()).map(Class::getSimpleName)));
      }
    } else if (isOpenToImplement(type)) {
      lists.add(sorted("all abstract methods", abstractMethods(type)));
    }
    return lists;
  }

  private static boolean isOpenToImplement(Class<?> type) {
    return type.isInterface()
        || (Modifier.isAbstract(type.getModifiers())
            && Arrays.stream(type.getDeclaredConstructors())
                .anyMatch(each -> (each.getModifiers() & PUBLIC_OR_PROTECTED) != 0));
  }

  /// The names of its own and inherited abstract methods, once for each overload.
  private static Stream<String> abstractMethods(Class<?> type) {
    Stream<Method> ofClasses =
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
            .flatMap(each -> Arrays.stream(each.getDeclaredMethods()))
            .filter(method -> !Modifier.isPublic(method.getModifiers()));
    return Stream.concat(Arrays.stream(type.getMethods()), ofClasses)
        .filter(method -> Modifier.isAbstract(method.getModifiers()) && !isOfObject(method))
        .map(Method::getName);
  }

  private static String sorted(String title, Stream<String> names) {
    return names.sorted().collect(joining(", ", title + ": (", ")"));
  }

  /// Its own, and those that it has from types that are not public.
  private static Collection<String> methods(Class<?> type) {
    List<String> methods =
        Arrays.stream(type.getDeclaredMethods())
            .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
            .filter(method -> !isOfObject(method) && !isInternal(method))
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
