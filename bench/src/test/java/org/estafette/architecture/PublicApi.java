package org.estafette.architecture;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads from compiled types what other people's code can rely on. */
final class PublicApi {
  private static final Pattern NAMED = Pattern.compile("org\\.estafette\\.[\\w.$]+");

  private static final Set<String> EVERYWHERE = Set.of("equals", "hashCode", "toString");

  /** Supertypes that follow from a type's kind. */
  private static final Pattern IMPLIED =
      Pattern.compile("java\\.lang\\.(Object|Record|Enum|constant\\.Constable)");

  private final ClassLoader loader;

  PublicApi(ClassLoader loader) {
    this.loader = loader;
  }

  /** The type of that name, if code in other packages can name it. */
  Optional<Class<?>> find(String name) {
    try {
      return Optional.<Class<?>>of(Class.forName(name, false, loader)).filter(PublicApi::visible);
    } catch (ClassNotFoundException e) {
      return Optional.empty();
    }
  }

  /** These types, and all that their signatures lead to, each with the type that led to it. */
  Map<Class<?>, Class<?>> closure(Collection<Class<?>> roots) {
    Map<Class<?>, Class<?>> found = new TreeMap<>(Comparator.comparing(Class::getName));
    roots.forEach(root -> found.put(root, root));
    Deque<Class<?>> open = new ArrayDeque<>(found.keySet());
    while (!open.isEmpty()) {
      Class<?> type = open.remove();
      NAMED
          .matcher(signatures(type))
          .results()
          .flatMap(name -> find(name.group()).stream())
          .filter(next -> found.putIfAbsent(next, type) == null)
          .forEach(open::add);
    }
    return found;
  }

  private static String signatures(Class<?> type) {
    List<Type> named = new ArrayList<>(supertypes(type));
    Stream.of(type.getDeclaredClasses(), type.getPermittedSubclasses())
        .filter(Objects::nonNull)
        .forEach(types -> named.addAll(List.of(types)));
    StringBuilder text = new StringBuilder(variables(type.getTypeParameters()));
    for (Member member : members(type)) {
      text.append(' ').append(generic(member));
      if (member instanceof Executable e) {
        named.addAll(List.of(e.getExceptionTypes()));
      }
    }
    return text + " " + names(named.stream());
  }

  /** What code that was written for these types would miss now. */
  List<String> broken(List<ApiType> released) {
    return released.stream()
        .flatMap(then ->
            find(then.name())
                .map(now -> then.brokenBy(describe(now)))
                .orElse(List.of(then.name() + " is gone, or no longer public"))
                .stream())
        .toList();
  }

  /** What holds for a type today. */
  static ApiType describe(Class<?> type) {
    Set<String> facts = new TreeSet<>();
    facts.add(kind(type));
    if (Modifier.isPublic(type.getModifiers())) {
      facts.add("public");
    }
    if (extendable(type)) {
      facts.add(ApiType.EXTENDABLE);
    }
    if (!type.isEnum() && !Modifier.isAbstract(type.getModifiers())) {
      facts.add("concrete");
    }
    if (kind(type).equals("class") && !Modifier.isFinal(type.getModifiers())) {
      facts.add("open");
    }
    if (type.getTypeParameters().length > 0) {
      facts.add(variables(type.getTypeParameters()));
    }
    for (Type above : supertypes(type)) {
      if (visible(raw(above)) && !IMPLIED.matcher(raw(above).getName()).matches()) {
        facts.add("is " + raw(above).getName());
        facts.add("is " + above.getTypeName());
      }
    }
    Map<String, Set<String>> members = new TreeMap<>();
    Set<String> abstracts = new TreeSet<>();
    for (Member member : members(type)) {
      // The nearest declaration comes first, and is the one that callers get.
      members.putIfAbsent(key(member), facts(type, member));
      if (lacksBody(type, member)) {
        abstracts.add(key(member));
      }
    }
    return new ApiType(type.getName(), facts, members, abstracts);
  }

  private static String kind(Class<?> type) {
    return type.isInterface()
        ? "interface"
        : type.isEnum() ? "enum" : type.isRecord() ? "record" : "class";
  }

  private static boolean extendable(Class<?> type) {
    return !type.isSealed()
        && !Modifier.isFinal(type.getModifiers())
        && (type.isInterface()
            || Stream.of(type.getDeclaredConstructors()).anyMatch(c -> open(c.getModifiers())));
  }

  private static Set<String> facts(Class<?> type, Member member) {
    Set<String> facts = new TreeSet<>();
    int modifiers = member.getModifiers();
    if (Modifier.isPublic(modifiers)) {
      facts.add("public");
    }
    boolean overridable =
        member instanceof Method && extendable(type) && !Modifier.isStatic(modifiers);
    if (!Modifier.isFinal(modifiers) && (overridable || member instanceof Field)) {
      facts.add("not final");
    }
    if (generic(member).contains("<") || generic(member).matches(".*(?<![\\w.$])[A-Z].*")) {
      facts.add(generic(member));
    }
    if (member instanceof Executable e) {
      // One more breaks callers, and one less their catch clauses and overriding methods.
      Stream<Class<?>> checked =
          Stream.of(e.getExceptionTypes())
              .filter(x -> !RuntimeException.class.isAssignableFrom(x))
              .filter(x -> !Error.class.isAssignableFrom(x))
              .sorted(Comparator.comparing(Class::getName));
      facts.add("throws(" + names(checked) + ")");
      if (e.isVarArgs()) {
        facts.add("varargs");
      }
    } else {
      constant((Field) member).ifPresent(value -> facts.add("= " + value));
    }
    return facts;
  }

  /** The value that compilers copy into the classes that use a field. */
  private static Optional<String> constant(Field field) {
    Class<?> owner = field.getDeclaringClass();
    String file = "/" + owner.getName().replace('.', '/') + ".class";
    try (InputStream in = owner.getResourceAsStream(file)) {
      return ClassFile.of().parse(in.readAllBytes()).fields().stream()
          .filter(f -> f.fieldName().equalsString(field.getName()))
          .flatMap(f -> f.findAttribute(Attributes.constantValue()).stream())
          .map(value -> value.constant().constantValue().toString().replaceAll("[\\s|]", "_"))
          .findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A member as the JVM links it, but without its declaring type, so that inherited ones count. */
  private static String key(Member member) {
    String fixed = Modifier.isStatic(member.getModifiers()) ? "static " : "";
    return switch (member) {
      case Constructor<?> c ->
          "new" + MethodType.methodType(void.class, c.getParameterTypes()).descriptorString();
      case Field f -> fixed + f.getName() + " " + f.getType().descriptorString();
      case Method m ->
          fixed
              + m.getName()
              + MethodType.methodType(m.getReturnType(), m.getParameterTypes()).descriptorString();
      default -> throw new IllegalArgumentException(member.toString());
    };
  }

  /** The types of a member as its source has them. */
  private static String generic(Member member) {
    if (member instanceof Executable e) {
      return variables(e.getTypeParameters())
          + "("
          + names(Stream.of(e.getGenericParameterTypes()))
          + ")"
          + (e instanceof Method m ? m.getGenericReturnType().getTypeName() : "");
    }
    return ((Field) member).getGenericType().getTypeName();
  }

  private static String variables(TypeVariable<?>[] variables) {
    return Stream.of(variables)
        .map(v -> "<" + v.getName() + " extends " + names(Stream.of(v.getBounds())) + ">")
        .collect(Collectors.joining());
  }

  private static String names(Stream<? extends Type> types) {
    return types.map(Type::getTypeName).collect(Collectors.joining(", "));
  }

  /** Whether a subtype has to implement the method. */
  private static boolean lacksBody(Class<?> type, Member member) {
    if (!(member instanceof Method method) || !Modifier.isAbstract(method.getModifiers())) {
      return false;
    }
    // A body counts unless a subtype of its owner has made the method abstract again.
    return withSupertypes(type)
        .filter(owner -> !owner.isAssignableFrom(method.getDeclaringClass()))
        .flatMap(owner -> Stream.of(owner.getDeclaredMethods()))
        .noneMatch(other ->
            !Modifier.isAbstract(other.getModifiers())
                && other.getName().equals(method.getName())
                && List.of(other.getParameterTypes()).equals(List.of(method.getParameterTypes())));
  }

  /** Its public and protected members, those inherited from our types, and all that lack a body. */
  private static List<Member> members(Class<?> type) {
    List<Member> all = new ArrayList<>(List.of(type.getDeclaredConstructors()));
    withSupertypes(type)
        .forEach(owner -> {
          all.addAll(List.of(owner.getDeclaredMethods()));
          all.addAll(List.of(owner.getDeclaredFields()));
        });
    all.removeIf(m -> EVERYWHERE.contains(m.getName()) || !(offered(m) || lacksBody(type, m)));
    // A bridge has neither type arguments nor a say in what the source declares.
    all.sort(Comparator.comparing(Member::isSynthetic));
    return all;
  }

  private static boolean offered(Member member) {
    return member.getDeclaringClass().getName().startsWith("org.estafette.")
        && open(member.getModifiers())
        && (!member.isSynthetic() || member instanceof Method m && m.isBridge());
  }

  static Stream<Class<?>> withSupertypes(Class<?> type) {
    return Stream.concat(Stream.of(type), supertypes(type).stream().map(PublicApi::raw));
  }

  /** All supertypes: the superclasses from the nearest on, and then the interfaces. */
  private static Set<Type> supertypes(Class<?> type) {
    Set<Type> found = new LinkedHashSet<>();
    Deque<Class<?>> open = new ArrayDeque<>(List.of(type));
    for (Class<?> c = type; c.getSuperclass() != null; c = c.getSuperclass()) {
      found.add(c.getGenericSuperclass());
      open.add(c.getSuperclass());
    }
    while (!open.isEmpty()) {
      for (Type above : open.remove().getGenericInterfaces()) {
        found.add(above);
        open.add(raw(above));
      }
    }
    return found;
  }

  private static Class<?> raw(Type type) {
    return (Class<?>) (type instanceof ParameterizedType p ? p.getRawType() : type);
  }

  /** Whether another package can name it, or its subclasses can. */
  private static boolean visible(Class<?> type) {
    return type == null || open(type.getModifiers()) && visible(type.getEnclosingClass());
  }

  private static boolean open(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }
}
