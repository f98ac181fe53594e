package org.estafette.format.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.entry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.format.model.ModelTerms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CardMetadataTest {
  @TempDir Path dir;

  private Path write(String yaml) throws IOException {
    return Files.writeString(dir.resolve("README.md"), "---\n" + yaml + "\n---\nconfigs: text");
  }

  private String configs(String yaml) throws IOException {
    return CardMetadata.read(write(yaml)).get("configs").toString().replace('"', '\'');
  }

  private void assertRefused(String yaml, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> configs(yaml))
        .withMessageContaining(reason);
  }

  @Test
  void scalarsShouldStayAsWritten() throws IOException {
    assertThat(configs("'configs': [no, 1.10, 007, 2024-01-01, null, x/*.json]"))
        .isEqualTo("['no','1.10','007','2024-01-01','null','x/*.json']");
    assertThat(configs("configs:\t\n# all\n\n- empty:\n  path: >\n    a.csv\n"))
        .isEqualTo("[{'path':'a.csv'}]");
  }

  @Test
  void anEmojiShouldBeReadAtTheEndOfTheParsersBuffer() throws IOException {
    for (String start : new String[] {"a", "ab"}) {
      String name = start + "🤗".repeat(2000);
      assertThat(configs("configs: " + name)).isEqualTo("'" + name + "'");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a: b: c", "a: [b", "a b: \"c", "a: *b", "a:\n\t- b", "a: \1", "words"})
  void anErrorUnderAnotherKeyShouldRefuseNothing(String error) throws IOException {
    assertThat(configs(error + "\nconfigs:\n- x\n" + error)).isEqualTo("['x']");
    assertThat(configs(error)).isEmpty();
  }

  @Test
  void aliasesShouldReachOtherKeys() throws IOException {
    assertThat(configs("base: &b {name: a, dir: x}\nconfigs:\n- *b\n- name: c\n  <<: *b"))
        .isEqualTo("[{'name':'a','dir':'x'},{'name':'c','dir':'x'}]");
  }

  @Test
  void onlyTheSizeOfTheKeyThatIsReadShouldBeLimited() throws IOException {
    String large = "x".repeat(3_000_000);
    assertThat(configs("dataset_info: " + large + "\nconfigs: a")).isEqualTo("'a'");
    assertRefused("configs: &a " + large, "too much YAML");
  }

  @Test
  void aSmallCardShouldExhaustNeitherHeapNorStack() {
    StringBuilder doubling = new StringBuilder("configs:\n- &a0 " + "x".repeat(100));
    for (int i = 0; i < 35; i++) {
      doubling.append("\n- &a" + (i + 1) + " [*a" + i + ", *a" + i + "]");
    }
    assertRefused(doubling.toString(), "too much YAML");
    assertRefused("configs: &a [*a]", "nest too deeply");
    assertRefused("configs: &a {<<: *a}", "nest too deeply");
    assertRefused("configs: " + "[".repeat(10_000), "Depth exceeded");
  }

  @Test
  void anErrorShouldBeQuoted() {
    assertRefused(
        "configs:\n- &a a\n- !!java.io.File [a]", "\"- !!java.io.File [a]\" (expected valid YAML");
    assertRefused("configs: [a", "an unfinished value");
  }

  @Test
  void aModelShouldKeepThoseTermsThatAreReadableAndNeedNoEscaping() throws IOException {
    write("base_model:\n- a/b\n- c/d\nlicense_link: \"x\\ny\"\nlicense_name: [\nlicense: mit # ok");
    assertThat(ModelTerms.of(dir).fields())
        .containsExactly(entry("base_model", "a/b"), entry("license", "mit"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[*.json]", "a: b", "@a", "'it's'"})
  void invalidYamlShouldBeRefusedWithItsLine(String files) {
    assertRefused("configs:\n- data_files: " + files, "\"- data_files: " + files + "\" (expected");
  }

  @Test
  void aPatternShouldNotBeTakenForAKey() {
    assertRefused("configs: [?.csv]", "expected a pattern in quotes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"mit", " \"mit", " mit\n  tags: a", " mit\n- a", "\n- mit\n- [", " mit\n  a"})
  void aModelShouldKeepItsLicenceBesideAnError(String value) throws IOException {
    write("license:" + value);
    assertThat(ModelTerms.of(dir).fields()).containsExactly(entry("license", "mit"));
  }
}
