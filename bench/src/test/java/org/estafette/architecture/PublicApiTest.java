package org.estafette.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Each way to break an API is tried once: a check that cannot fail holds nothing. */
final class PublicApiTest {
  /** A released type, its next version, and a part of the complaint; "-" if there is none. */
  private static final List<String[]> CHANGES =
      """
      public class A {} | class A {} | no longer public
      public class A { public class B {} } | public class A {} | A$B is gone
      public class A { public interface B {} } | public class A { protected interface B {} } | lost "public"
      public class A {} | public final class A {} | lost "extendable"
      public class A {} | public abstract class A {} | lost "concrete"
      public abstract class A {} | public interface A {} | lost "class"
      public interface A {} | public sealed interface A { record B() implements A {} } | lost "extendable"
      public interface A extends Cloneable {} | public interface A {} | lost "is java.lang.Cloneable"
      public class A extends Error {} | public class A extends Exception {} | lost "is java.lang.Error"
      public interface A extends Set<Long> {} | public interface A extends Set<Byte> {} | Set<java.lang.Long>
      public interface A<T> {} | public interface A<T extends Number> {} | lost "<T extends java.lang.Object>"
      public enum A { X, Y } | public enum A { X } | static Y
      public record A(int x) {} | public record A(int x, int y) {} | new(I)V is gone
      public record A(int x) {} | public record A(int y) {} | x()I is gone
      public interface A { void f(); } | public interface A {} | f()V is gone
      public interface A { int f(); } | public interface A { long f(); } | f()I is gone
      public interface A { void f(int x); } | public interface A { void f(long x); } | f(I)V is gone
      public interface A { Set<Long> f(); } | public interface A { Set<Byte> f(); } | Set<java.lang.Long>
      public interface A { void f(int... x); } | public interface A { void f(int[] x); } | lost "varargs"
      public interface A { void f(); } | public interface A { void f() throws Exception; } | lost "throws()"
      public interface A { void f() throws Exception; } | public interface A { void f(); } | lost "throws(java
      public interface A {} | public interface A { void f(); } | f()V needs a default
      public interface A {} | public interface A extends Runnable {} | run()V needs a default
      public interface A { default void f() {} } | public interface A { void f(); } | f()V needs a default
      public abstract class A {} | public abstract class A { abstract void f(); } | f()V needs a default
      public class A { public void f() {} } | public class A { protected void f() {} } | lost "public"
      public class A { protected void f() {} } | public class A { void f() {} } | f()V is gone
      public class A { public void f() {} } | public class A { public final void f() {} } | lost "not final"
      public class A { public void f() {} } | public class A { public static void f() {} } | f()V is gone
      public class A { public int x; } | public class A { public final int x = 0; } | lost "not final"
      public interface A { int X = 1; } | public interface A { int X = 2; } | lost "= 1"
      public interface A { void f(); } | public interface A { default void f() {} default void g() {} } | -
      public interface A { void f(); } | public interface A { void f() throws IllegalStateException; } | -
      public class A { public void f() {} } | public class A extends B {} class B { public void f() {} } | -
      public final class A { protected A() {} } | public class A {} | -
      public enum A { X } | public enum A { X, Y } | -
      public record A(int x) {} | public record A(int x, int y) { public A(int x) { this(x, 0); } } | -
      """
          .lines()
          .map(line -> line.split(" \\| "))
          .toList();

  private static final String LINKED =
      """
      public class Types {
        public interface Root<T extends Bound> extends Above {}
        public interface Above { Map<Key, List<Value[]>> f() throws Failure; }
        public interface Bound {}
        public interface Key { interface Nested {} }
        public sealed interface Value permits Case {}
        public record Case() implements Value {}
        public static class Failure extends Exception { protected Field field; Unseen unseen; }
        public interface Field {}
        public interface Unseen {}
      }
      """;

  private static URLClassLoader before;
  private static URLClassLoader after;

  @BeforeAll
  static void compile(@TempDir Path dir) throws IOException {
    before = compiled(dir.resolve("before"), change -> change[0]);
    after = compiled(dir.resolve("after"), change -> change[1]);
  }

  @AfterAll
  static void close() throws IOException {
    before.close();
    after.close();
  }

  private static URLClassLoader compiled(Path dir, Function<String[], String> version)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", dir.toString()));
    for (int i = 0; i < CHANGES.size(); i++) {
      arguments.add(write(dir, "change" + i, "A", version.apply(CHANGES.get(i))));
    }
    arguments.add(write(dir, "linked", "Types", LINKED));
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
    return new URLClassLoader(new URL[] {dir.toUri().toURL()}, null);
  }

  private static String write(Path dir, String in, String name, String source) throws IOException {
    Path folder = Files.createDirectories(dir.resolve("org/estafette").resolve(in));
    String text = "package org.estafette." + in + "; import java.util.*; " + source;
    return Files.writeString(folder.resolve(name + ".java"), text).toString();
  }

  @TestFactory
  Stream<DynamicTest> shouldComplainOfWhatBreaksUsersAndOfNothingElse() {
    return IntStream.range(0, CHANGES.size())
        .mapToObj(i -> DynamicTest.dynamicTest(String.join(" | ", CHANGES.get(i)), () -> check(i)));
  }

  private static void check(int change) {
    PublicApi then = new PublicApi(before);
    Class<?> root = then.find("org.estafette.change" + change + ".A").orElseThrow();
    List<ApiType> released =
        ApiType.read(
            then.closure(List.of(root)).keySet().stream()
                .flatMap(type -> PublicApi.describe(type).lines())
                .toList());
    assertThat(then.broken(released)).isEmpty();
    List<String> broken = new PublicApi(after).broken(released);
    String expected = CHANGES.get(change)[2];
    if (expected.equals("-")) {
      assertThat(broken).isEmpty();
    } else {
      assertThat(broken).anyMatch(complaint -> complaint.contains(expected), expected);
    }
  }

  @Test
  void shouldFollowEverySignatureThatUsersSee() {
    PublicApi api = new PublicApi(before);
    Class<?> root = api.find("org.estafette.linked.Types$Root").orElseThrow();
    assertThat(api.closure(List.of(root)).keySet())
        .extracting(Class::getSimpleName)
        .containsExactlyInAnyOrder(
            "Root", "Above", "Bound", "Key", "Value", "Case", "Nested", "Failure", "Field");
  }

  @Test
  void shouldReadTheFormOfTheOldestList() {
    assertThat(ApiType.read(List.of("open class a.B : a.C, a.D", "  abstract f()V")))
        .singleElement()
        .extracting(type -> type.lines().toList())
        .isEqualTo(List.of("a.B | class | is a.C | is a.D | open", "  abstract f()V"));
  }
}
