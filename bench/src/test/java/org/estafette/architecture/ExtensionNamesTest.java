package org.estafette.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The core's code, messages and comments have no word for an extension. */
final class ExtensionNamesTest {
  private static final Path ROOT = Path.of(System.getProperty("estafette.root", ".."));
  private static final Pattern SOURCE = Pattern.compile("\\.(java|conf|json|js|html|css)$");

  /** These are matched against a line's words in lower case, with one space between them. */
  private static final Pattern NAMES =
      Pattern.compile(
          "\\b(stages?|pipeline parallelism|regions?|privacy|secure aggregation|personal"
              + "|mixtures? of paths|module servers?|paths modules"
              + "|core (models?|width|layers|loss|accuracy|training)|model s core"
              + "|cuda (files|folders|kernels?)|nvrtc|cublas"
              + "|conv ?net|image (ops|dataset|form)|data (images|table))\\b");

  private static final Pattern OTHER_MEANINGS =
      Pattern.compile(
          "[cC]ompletionStage|regionMatches|\\.region\\(|role=\"region\"|Privacy & Security");

  /** The manual of a release has shown these names, so programs may use them. */
  private static final Pattern PROMISED =
      Pattern.compile("RoundStages|(known|provider)\\.stages\\(|\"data\\.table\\.label\"");

  @Test
  void theCoreShouldNameNoExtension() throws IOException {
    List<String> found = new ArrayList<>();
    List<Path> sources = sources();
    for (Path file : sources) {
      Files.readAllLines(file).stream()
          .filter(ExtensionNamesTest::namesExtension)
          .forEach(line -> found.add(file.getFileName() + ": " + line.strip()));
    }
    assertThat(sources).hasSizeGreaterThan(1000);
    assertThat(found).isEmpty();
  }

  /**
   * The package {@code migration} is left out, because it records all that releases have stored.
   */
  private static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (MavenModule module : MavenModule.values()) {
      if (module.isCore()) {
        try (Stream<Path> files = Files.walk(ROOT.resolve(module.folder()).resolve("src/main"))) {
          files
              .filter(file -> SOURCE.matcher(file.toString()).find())
              .filter(file -> !ROOT.relativize(file).toString().contains("migration"))
              .forEach(sources::add);
        }
      }
    }
    return sources;
  }

  private static boolean namesExtension(String line) {
    String words =
        OTHER_MEANINGS
            .matcher(line)
            .replaceAll("")
            .replaceAll("(?<=[a-z0-9])(?=[A-Z])", " ")
            .toLowerCase(Locale.ROOT)
            .replaceAll("[^a-z]+", " ");
    return NAMES.matcher(words).find() && !PROMISED.matcher(line).find();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LocalStages hosts;",
        "set(\"core.width\", 1);",
        "// A module server saves it.",
        "CompletionStage<RegionReport> report();"
      })
  void shouldFindANameInCodeKeysAndComments(String line) {
    assertThat(namesExtension(line)).isTrue();
  }
}
