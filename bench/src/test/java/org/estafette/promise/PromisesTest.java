package org.estafette.promise;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that follow the manual of the last release keep working. */
final class PromisesTest {
  private static final Path PROMISED = Offered.ROOT.resolve("bench/src/test/resources/promised");

  private static final String REMEDY =
      "The manual has shown this. Keep it or, if users gain from the change, take it out of the"
          + " snapshot and give the upgrade step in CHANGELOG.md.";

  /** Also writes the list of this build, which becomes the snapshot at a release. */
  @ParameterizedTest
  @ValueSource(strings = {"options", "keys", "routes", "fields", "metrics", "exit-statuses"})
  void scriptsShouldFindWhatTheyUse(String list) throws Exception {
    Set<String> offered = Offered.list(list);
    Path next = Files.createDirectories(Offered.ROOT.resolve("bench/target/promised"));
    Files.write(next.resolve(list + ".list"), offered);

    assertThat(Files.readAllLines(PROMISED.resolve(list + ".list")))
        .isNotEmpty()
        .filteredOn(line -> !offered.contains(line))
        .as(REMEDY)
        .isEmpty();
  }

  /** A line has a type, and those of its members that the manual or an example shows. */
  @Test
  void theTypesAndMembersOfTheManualShouldBeThere() throws Exception {
    for (String line : Files.readAllLines(PROMISED.resolve("api.list"))) {
      List<String> words = List.of(line.split(" "));
      Class<?> type = Class.forName(words.getFirst(), false, getClass().getClassLoader());
      List<String> names = new ArrayList<>(List.of(type.getName()));
      Stream.of(type.getMethods()).map(Method::getName).forEach(names::add);
      Stream.of(type.getFields()).map(Field::getName).forEach(names::add);
      assertThat(names).as(REMEDY).containsAll(words);
    }
  }

  @Test
  void theExamplesShouldCompileUnchanged(@TempDir Path to) throws IOException {
    List<String> call =
        new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-d", to.toString()));
    try (Stream<Path> files = Files.list(PROMISED.resolve("examples"))) {
      files.map(Path::toString).forEach(call::add);
    }
    ByteArrayOutputStream said = new ByteArrayOutputStream();

    int status =
        ToolProvider.getSystemJavaCompiler().run(null, said, said, call.toArray(String[]::new));

    assertThat(status).as("%s%n%s", REMEDY, said.toString(StandardCharsets.UTF_8)).isZero();
    assertThat(to.resolve("org/example/TrainBook.class")).exists();
  }
}
