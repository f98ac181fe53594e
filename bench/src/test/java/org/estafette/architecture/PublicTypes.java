package org.estafette.architecture;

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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the compiled types that code in other packages can reach. */
final class PublicTypes {
  private static final Pattern NAMED = Pattern.compile("org\\.estafette\\.[\\w.$]+");

  private final ClassLoader loader;

  PublicTypes(ClassLoader loader) {
    this.loader = loader;
  }

  /** The type of that name, if code in other packages can name it. */
  Optional<Class<?>> find(String name) {
    try {
      return Optional.<Class<?>>of(Class.forName(name, false, loader)).filter(PublicTypes::visible);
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

  /** Its public and protected members, and those inherited from our types. */
  private static List<Member> members(Class<?> type) {
    List<Member> all = new ArrayList<>(List.of(type.getDeclaredConstructors()));
    withSupertypes(type)
        .forEach(owner -> {
          all.addAll(List.of(owner.getDeclaredMethods()));
          all.addAll(List.of(owner.getDeclaredFields()));
        });
    all.removeIf(m -> !offered(m));
    return all;
  }

  private static boolean offered(Member member) {
    return member.getDeclaringClass().getName().startsWith("org.estafette.")
        && open(member.getModifiers())
        && (!member.isSynthetic() || member instanceof Method m && m.isBridge());
  }

  static Stream<Class<?>> withSupertypes(Class<?> type) {
    return Stream.concat(Stream.of(type), supertypes(type).stream().map(PublicTypes::raw));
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
