package org.estafette.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The types marked {@link API} are those that the manual shows. */
final class ApiMarksTest {
  private static final Pattern IMPORT =
      Pattern.compile("import (?:static )?(org\\.estafette[a-z0-9.]*\\.[A-Z]\\w*)");

  /** A type in backticks, with or without its package and a member. */
  private static final Pattern TYPE = Pattern.compile("`(?:[a-z.]+\\.)?([A-Z]\\w+)\\b(?!\\.java)");

  private static final PublicTypes PRODUCT = new PublicTypes(ApiMarksTest.class.getClassLoader());

  private static List<Class<?>> topLevel;
  private static Set<String> inManual;

  @BeforeAll
  static void read() {
    topLevel = types(Sources.publicTypes().keySet().stream()).toList();
    // The last column of the page's table has classes to copy, not to use.
    String page =
        Sources.read(Sources.ROOT.resolve("docs/bring-your-own.md"))
            .replaceAll("(?m)\\|[^|\\n]*\\|\\r?$", "");
    inManual = TYPE.matcher(page).results().map(r -> r.group(1)).collect(Collectors.toSet());
  }

  /** What the last release has shown, and what today's library, pages and examples add. */
  private static Set<Class<?>> shown() {
    Stream<String> released =
        Sources.read(Sources.ROOT.resolve("bench/src/test/resources/promised/api.list"))
            .lines()
            .map(line -> line.replaceFirst("[ $].*", ""));
    // Of two types with one name, the mark says which the page means.
    Stream<Class<?>> named =
        topLevel.stream()
            .filter(type ->
                type.getPackageName().equals("org.estafette")
                    || inManual.contains(type.getSimpleName()) && marked(type));
    return Stream.concat(named, types(Stream.concat(released, importsOfExamples())))
        .collect(Collectors.toSet());
  }

  /** The toy command is left out: it shows how to add one to the product's own sources. */
  private static Stream<String> importsOfExamples() {
    Path toys = Sources.ROOT.resolve("bench/src/test/java/org/estafette/toy");
    return Stream.concat(
            Sources.files(Sources.ROOT.resolve("docs"), ".*\\.(java|md)").stream(),
            Sources.files(toys, ".*(?<!Test|Command)\\.java").stream())
        .flatMap(file -> IMPORT.matcher(Sources.read(file)).results())
        .map(found -> found.group(1));
  }

  private static Stream<Class<?>> types(Stream<String> names) {
    return names.flatMap(name -> PRODUCT.find(name).stream());
  }

  private static boolean marked(Class<?> type) {
    return type.isAnnotationPresent(API.class);
  }

  @Test
  void onlyWhatTheManualShowsShouldBeMarked() {
    assertThat(topLevel.stream().filter(ApiMarksTest::marked))
        .as("A type has @API(status = API.Status.STABLE) if, and only if, the manual shows it.")
        .containsExactlyInAnyOrderElementsOf(shown());
  }

  @Test
  void everyTypeThatTheManualOffersShouldBeMarked() {
    Map<String, Boolean> marks =
        topLevel.stream()
            .filter(type -> inManual.contains(type.getSimpleName()))
            .collect(
                Collectors.toMap(Class::getSimpleName, ApiMarksTest::marked, Boolean::logicalOr));
    assertThat(marks).containsKeys("OuterRule", "Strategy", "ModelProvider", "RowDataset");
    assertThat(marks.keySet().stream().filter(name -> !marks.get(name)))
        .as("bring-your-own.md offers these types, so mark them @API(status = API.Status.STABLE).")
        .isEmpty();
  }
}
