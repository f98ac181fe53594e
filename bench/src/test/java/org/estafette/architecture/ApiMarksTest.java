package org.estafette.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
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

/** The types marked {@link API} are exactly those that docs/versions.md promises. */
final class ApiMarksTest {
  private static final Pattern IMPORT =
      Pattern.compile("import (?:static )?(org\\.estafette[a-z0-9.]*\\.[A-Z]\\w*)");

  /** A type in backticks, with or without its package and a member. */
  private static final Pattern TYPE = Pattern.compile("`(?:[a-z.]+\\.)?([A-Z]\\w+)\\b(?!\\.java)");

  private static final PublicApi PRODUCT = new PublicApi(ApiMarksTest.class.getClassLoader());

  private static List<Class<?>> topLevel;
  private static Set<String> inManual;
  private static Map<Class<?>, Class<?>> promised;

  @BeforeAll
  static void read() {
    topLevel = types(Sources.publicTypes().keySet().stream()).toList();
    // The last column of the page's table has classes to copy, not to use.
    String page =
        Sources.read(Sources.ROOT.resolve("docs/bring-your-own.md"))
            .replaceAll("(?m)\\|[^|\\n]*\\|\\r?$", "");
    inManual = TYPE.matcher(page).results().map(r -> r.group(1)).collect(Collectors.toSet());
    Stream<Class<?>> library =
        topLevel.stream().filter(type -> type.getPackageName().equals("org.estafette"));
    // Of two types with one name, the mark says which the page means.
    Stream<Class<?>> extensions =
        topLevel.stream().filter(type -> inManual.contains(type.getSimpleName()) && marked(type));
    promised =
        PRODUCT.closure(
            Stream.of(library, extensions, types(importsOfExamples()))
                .<Class<?>>flatMap(types -> types)
                .toList());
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

  /** A mark covers the nested types too. */
  private static boolean marked(Class<?> type) {
    return type != null
        && (type.isAnnotationPresent(API.class) || marked(type.getEnclosingClass()));
  }

  private static Stream<Class<?>> withNested(Class<?> type) {
    return Stream.concat(
        Stream.of(type), Stream.of(type.getDeclaredClasses()).flatMap(ApiMarksTest::withNested));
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

  /** The file that a release adds to the fixtures. */
  @Test
  void shouldWriteAListThatHolds() throws IOException {
    Path list = Files.createDirectories(Sources.ROOT.resolve("bench/target")).resolve("api.list");
    Files.write(
        list, promised.keySet().stream().flatMap(t -> PublicApi.describe(t).lines()).toList());
    List<ApiType> written = ApiType.read(Files.readAllLines(list));
    assertThat(written).hasSameSizeAs(promised.keySet());
    assertThat(PRODUCT.broken(written)).isEmpty();
  }
}
