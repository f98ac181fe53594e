package org.estafette.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.junit.jupiter.api.Test;

/**
 * A top-level type is public only if it has to be. This reads sources, as the tests of other
 * modules, scripts and configurations name types too.
 */
final class NeedlessPublicTest {
  private static final String TEXT_FILES =
      "[^.]+|org\\.estafette\\..*|.*\\.(java|conf|xml|md|py|sh|cmd|list|jsonl?|Configurator)";

  private static final Pattern FULL_NAME =
      Pattern.compile("(import (?:static )?)?(org\\.estafette[a-z0-9.]*)\\.([A-Z]\\w*)");

  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");

  /** A name that is handed to a library, which then loads the class. */
  private static final Pattern CLASS_NAME = Pattern.compile("\\b(\\w+)\\.class\\.getName\\(\\)");

  /** The API, services, benchmarks and programs. */
  private static final Pattern FOUND_FROM_OUTSIDE =
      Pattern.compile(
          "@API\\(|@AutoService\\(|org\\.openjdk\\.jmh\\.annotations" + "|static void main\\(");

  private static final PublicTypes PRODUCT =
      new PublicTypes(NeedlessPublicTest.class.getClassLoader());

  @Test
  void noTypeShouldBePublicWithoutNeed() throws IOException {
    Stream<String> texts =
        Stream.concat(
                Stream.of(MavenModule.values()).map(module -> module.folder() + "/src"),
                Stream.of("acceptance", "conf", "dev", "docs"))
            .flatMap(folder -> Sources.files(Sources.ROOT.resolve(folder), TEXT_FILES).stream())
            .map(Sources::read);
    Set<String> needless = needless(Sources.publicTypes(), texts);
    Path target = Files.createDirectories(Sources.ROOT.resolve("bench/target"));
    Path list = Files.write(target.resolve("needless-public.list"), needless);
    assertThat(needless)
        .as("Only their own packages use the types in %s. Make them package-private.", list)
        .isEmpty();
  }

  @Test
  void shouldTellUsesFromOutsideFromThoseWithin() {
    // Any public type will do that is not API and that no configuration can name.
    String in = "org.estafette.platform";
    String name = in + ".Platform";
    String source = "public record Platform() {}";
    String imported = "import " + name + ".Os;";
    Map<String, String> types = Map.of(name, source);
    assertThat(needless(types, Stream.of())).containsExactly(name);
    assertThat(needless(types, Stream.of("package " + in + ";\n" + imported))).contains(name);
    assertThat(needless(types, Stream.of("package org.example;\n" + imported))).isEmpty();
    assertThat(needless(types, Stream.of("class = \"" + name + "\""))).isEmpty();
    // Callers reach a type through a signature without naming it.
    Map<String, String> two = Map.of(name, source, in + ".Libraries", source);
    assertThat(needless(two, Stream.of())).hasSize(2);
    assertThat(needless(two, Stream.of(imported))).isEmpty();
  }

  /** Those of the types, given with their sources, that neither they nor the texts need public. */
  private static Set<String> needless(Map<String, String> types, Stream<String> texts) {
    Set<String> named = new HashSet<>();
    texts.forEach(text -> addNames(text, named));
    List<Class<?>> needed =
        types.keySet().stream()
            .<Class<?>>map(name -> PRODUCT.find(name).orElseThrow())
            .filter(type ->
                named.contains(type.getName())
                    || FOUND_FROM_OUTSIDE.matcher(types.get(type.getName())).find()
                    || configurable(type))
            .toList();
    Set<String> needless = new TreeSet<>(types.keySet());
    PRODUCT.closure(needed).keySet().forEach(t -> needless.remove(t.getNestHost().getName()));
    return needless;
  }

  private static void addNames(String text, Set<String> named) {
    Matcher declared = PACKAGE.matcher(text);
    String own = declared.find() ? declared.group(1) : "";
    FULL_NAME
        .matcher(text)
        .results()
        .filter(name -> name.group(1) == null || !name.group(2).equals(own))
        .forEach(name -> named.add(name.group(2) + "." + name.group(3)));
    if (text.contains(".class.getName()")) {
      CLASS_NAME.matcher(text).results().forEach(name -> named.add(own + "." + name.group(1)));
    }
  }

  /** Whether a configuration can name the class as a method, as it names a user's own. */
  private static boolean configurable(Class<?> type) {
    return !Modifier.isAbstract(type.getModifiers())
        && PublicTypes.withSupertypes(type)
            .anyMatch(above -> above.isInterface() && above.isAnnotationPresent(API.class))
        && Stream.of(type.getConstructors())
            .map(constructor -> List.of(constructor.getParameterTypes()))
            .anyMatch(takes -> takes.isEmpty() || takes.equals(List.of(QueueOptions.class)));
  }
}
