package org.estafette.actor.cli;

import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The API visible to users' classes: the types of {@link #SEEDS}, and whatever their public and
 * protected members lead to. A type is a line, and below it each member with its descriptor:
 *
 * <pre>
 * interface org.estafette.algorithm.outer.OuterRule
 *   abstract keepsBuffer()Z
 * </pre>
 *
 * <p>{@link #main} prints the list of the class path that it is called with, to record a new
 * release.
 */
final class PublicApi {
  /** Types that users implement (docs/bring-your-own.md); they must gain no abstract methods. */
  static final List<String> IMPLEMENTED =
      List.of(
          "org.estafette.actor.run.ModelProvider",
          "org.estafette.actor.run.Strategy",
          "org.estafette.algorithm.data.Dataset",
          "org.estafette.algorithm.data.DatasetProvider",
          "org.estafette.algorithm.data.Images",
          "org.estafette.algorithm.mailbox.UpdateQueue",
          "org.estafette.algorithm.model.Model",
          "org.estafette.algorithm.outer.OuterOptimizer",
          "org.estafette.algorithm.outer.OuterProvider",
          "org.estafette.algorithm.outer.OuterRule",
          "org.estafette.algorithm.robust.Aggregation",
          "org.estafette.algorithm.server.Server",
          "org.estafette.algorithm.server.ServerWorker");

  /** Other types that the examples use, and the mailbox policies that configurations name. */
  private static final List<String> SEEDS =
      List.of(
          "org.estafette.algorithm.Effects",
          "org.estafette.algorithm.ForwardingEffects",
          "org.estafette.algorithm.MergedPush",
          "org.estafette.algorithm.data.ImageDataset",
          "org.estafette.algorithm.data.Partition",
          "org.estafette.algorithm.data.RowDataset",
          "org.estafette.algorithm.data.RowTable",
          "org.estafette.algorithm.data.TextDataset",
          "org.estafette.algorithm.mailbox.DelayedNesterovQueue",
          "org.estafette.algorithm.mailbox.FifoQueue",
          "org.estafette.algorithm.mailbox.GossipQueue",
          "org.estafette.algorithm.mailbox.QueueOptions",
          "org.estafette.algorithm.mailbox.RelayQueue",
          "org.estafette.algorithm.model.ModelMemory",
          "org.estafette.algorithm.model.samediff.SameDiffModel",
          "org.estafette.algorithm.server.AsyncWorker",
          "org.estafette.algorithm.server.ParameterServer",
          "org.estafette.algorithm.server.WorkerState",
          "org.estafette.memory.Float32Vector",
          "org.estafette.memory.Layout");

  private static final Pattern NAMED = Pattern.compile("org\\.estafette\\.[\\w.$]+");

  private static final Set<String> EVERYWHERE = Set.of("equals", "hashCode", "toString");

  private PublicApi() {}

  public static void main(String[] args) throws ClassNotFoundException {
    list()
        .forEach((type, members) -> {
          System.out.println(type);
          members.forEach(m -> System.out.println("  " + m));
        });
  }

  /** Types with their members. */
  static Map<String, Set<String>> list() throws ClassNotFoundException {
    Deque<String> open = new ArrayDeque<>(IMPLEMENTED);
    open.addAll(SEEDS);
    Set<String> seen = new HashSet<>(open);
    Map<String, Set<String>> found = new TreeMap<>();
    while (!open.isEmpty()) {
      Class<?> type = find(open.remove());
      if (!visible(type)) {
        continue;
      }
      Set<String> members = new TreeSet<>();
      StringBuilder leadsTo = new StringBuilder();
      for (Member m : members(type)) {
        members.add(line(type, m));
        leadsTo
            .append(' ')
            .append(
                m instanceof Executable e ? e.toGenericString() : ((Field) m).toGenericString());
      }
      leadsTo.append(' ').append(type.toGenericString()).append(' ').append(supertypes(type));
      Stream.of(type.getDeclaredClasses(), type.getPermittedSubclasses())
          .filter(Objects::nonNull)
          .flatMap(Stream::of)
          .forEach(t -> leadsTo.append(' ').append(t.getName()));
      found.put(head(type), members);
      Matcher names = NAMED.matcher(leadsTo);
      while (names.find()) {
        // A method is printed with its name after the type's.
        for (String n = names.group(); n.contains("."); n = n.substring(0, n.lastIndexOf('.'))) {
          if (exists(n) && seen.add(n)) {
            open.add(n);
          }
        }
      }
    }
    return found;
  }

  static Class<?> find(String name) throws ClassNotFoundException {
    return Class.forName(name, false, PublicApi.class.getClassLoader());
  }

  private static boolean exists(String name) {
    try {
      find(name);
      return true;
    } catch (ClassNotFoundException | NoClassDefFoundError e) {
      return false;
    }
  }

  /** Whether another package can name it, or its subclasses can. */
  private static boolean visible(Class<?> type) {
    for (Class<?> c = type; c != null; c = c.getEnclosingClass()) {
      if ((c.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0) {
        return false;
      }
    }
    return true;
  }

  /** A type's line: kind, name and supertypes. */
  static String head(Class<?> type) {
    return kind(type) + " " + type.getName() + supertypes(type);
  }

  private static String kind(Class<?> type) {
    String kind =
        type.isInterface()
            ? "interface"
            : type.isEnum() ? "enum" : type.isRecord() ? "record" : "class";
    boolean open = !type.isInterface() && !Modifier.isFinal(type.getModifiers()) && !type.isEnum();
    return open ? "open " + kind : kind;
  }

  /** The visible supertypes, transitively. */
  private static String supertypes(Class<?> type) {
    Set<String> names = new TreeSet<>();
    Deque<Class<?>> open = new ArrayDeque<>(List.of(type));
    while (!open.isEmpty()) {
      Class<?> c = open.remove();
      List<Class<?>> above = new ArrayList<>(List.of(c.getInterfaces()));
      if (c.getSuperclass() != null) {
        above.add(c.getSuperclass());
      }
      for (Class<?> a : above) {
        if (visible(a) && !a.getName().matches("java\\.(lang|io)\\.(?!AutoCloseable).*")) {
          names.add(a.getName());
        }
        open.add(a);
      }
    }
    return names.isEmpty() ? "" : " : " + String.join(", ", names);
  }

  /** Its public and protected members, including those inherited from our types. */
  static List<Member> members(Class<?> type) {
    List<Member> all = new ArrayList<>();
    for (Constructor<?> c : type.getDeclaredConstructors()) {
      all.add(c);
    }
    Deque<Class<?>> open = new ArrayDeque<>(List.of(type));
    while (!open.isEmpty()) {
      Class<?> c = open.remove();
      all.addAll(List.of(c.getDeclaredMethods()));
      all.addAll(List.of(c.getDeclaredFields()));
      open.addAll(List.of(c.getInterfaces()));
      if (c.getSuperclass() != null) {
        open.add(c.getSuperclass());
      }
      open.removeIf(above -> !above.getName().startsWith("org.estafette."));
    }
    all.removeIf(m ->
        m.isSynthetic() && !(m instanceof Method b && b.isBridge())
            || (m.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0
            || EVERYWHERE.contains(m.getName()));
    return all;
  }

  /** A member without its declaring type, so that inherited ones count. */
  static String line(Class<?> type, Member m) {
    String fixed = Modifier.isStatic(m.getModifiers()) ? "static " : "";
    return switch (m) {
      case Constructor<?> c ->
          "new" + MethodType.methodType(void.class, c.getParameterTypes()).descriptorString();
      case Field f -> fixed + f.getName() + " " + descriptor(f.getType());
      case Method x ->
          (Modifier.isAbstract(x.getModifiers()) && !implemented(type, x) ? "abstract " : fixed)
              + x.getName()
              + MethodType.methodType(x.getReturnType(), x.getParameterTypes()).descriptorString();
      default -> throw new IllegalArgumentException(m.toString());
    };
  }

  private static String descriptor(Class<?> type) {
    return type.describeConstable().map(ClassDesc::descriptorString).orElseThrow();
  }

  /** Whether the type has a body for a method that a supertype declares. */
  private static boolean implemented(Class<?> type, Method m) {
    return members(type).stream()
        .anyMatch(o ->
            o instanceof Method other
                && !Modifier.isAbstract(other.getModifiers())
                && other.getName().equals(m.getName())
                && List.of(other.getParameterTypes()).equals(List.of(m.getParameterTypes())));
  }
}
