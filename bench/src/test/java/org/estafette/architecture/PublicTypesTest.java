package org.estafette.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PublicTypesTest {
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

  @Test
  void shouldFollowEverySignatureThatUsersSee(@TempDir Path dir) throws IOException {
    String text = "package org.estafette.linked; import java.util.*; " + LINKED;
    String source = Files.writeString(dir.resolve("Types.java"), text).toString();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", dir.toString(), source))
        .isZero();

    try (URLClassLoader loader = new URLClassLoader(new URL[] {dir.toUri().toURL()}, null)) {
      PublicTypes types = new PublicTypes(loader);
      Class<?> root = types.find("org.estafette.linked.Types$Root").orElseThrow();
      assertThat(types.closure(List.of(root)).keySet())
          .extracting(Class::getSimpleName)
          .containsExactlyInAnyOrder(
              "Root", "Above", "Bound", "Key", "Value", "Case", "Nested", "Failure", "Field");
    }
  }
}
