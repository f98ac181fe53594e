package org.estafette.training.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.training.config.faultplan.FaultFormat;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.setting.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the text that a changed coordinator sends can do on a node. */
final class HostileConfigurationTest {
  private static final AtomicInteger INITIALIZED = new AtomicInteger();

  /** No method of any kind. */
  public static final class Bystander {
    static {
      INITIALIZED.incrementAndGet();
    }
  }

  private static RunConfig onNode(String text) {
    return ConfigReader.joined(text, Settings.NONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"${PATH}", "${?PATH}", "[${PATH}]", "x${PATH}"})
  void shouldNotReadTheEnvironment(String value) {
    assertThatThrownBy(() -> onNode("estafette.seed = " + value))
        .hasMessageContaining("has a substitution (expected plain values)")
        .hasMessageNotContaining(System.getenv("PATH"));
  }

  @Test
  void shouldIncludeNothing(@TempDir Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("own.conf"), "estafette.seed = secret");
    String path = ConfigUtil.quoteString(file.toString());
    String url = ConfigUtil.quoteString(file.toUri().toString());
    for (String what :
        List.of(
            "file(" + path + ")",
            "required(file(" + path + "))",
            "url(" + url + ")",
            url,
            "classpath(\"estafette-akka.conf\")")) {
      assertThatThrownBy(() -> onNode("include " + what))
          .hasMessageContaining("has an include (expected plain values)");
      assertThatThrownBy(() -> FaultFormat.parse("include " + what))
          .hasMessageContaining("has an include (expected plain values)");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "estafette.run.folder = elsewhere",
        "estafette.data.cache = elsewhere",
        "estafette.data.options.cache = elsewhere",
        "estafette.data.table.sites = [elsewhere]",
        "estafette.data { kind = table, options.sites = [elsewhere] }",
        "estafette.device = elsewhere",
        "estafette.gateway.bind-host = elsewhere",
        "estafette.regions { names = [here], join = elsewhere }",
        "estafette.history.folder = elsewhere",
        "estafette.management.password-file = elsewhere",
        "akka.extensions = [elsewhere]"
      })
  void shouldNeverTakeAKeyOfTheMachine(String text) {
    assertThat(onNode(text).source().root().unwrapped().toString()).doesNotContain("elsewhere");
  }

  @Test
  void shouldRefuseAnUnknownKeyAndShowItSafely() {
    assertThatThrownBy(() -> onNode("estafette.inner.\"x\\u001b[2J\" = 1"))
        .hasMessageContainingAll(
            "unknown key estafette.inner.x\\u001b[2J",
            "the coordinator's configuration",
            "ESTAFETTE_CLASSPATH")
        .hasMessageNotContaining("\u001b");
  }

  @Test
  void theOtherSpellingOfAFileShouldNotHideIt() {
    RunConfig node = onNode("estafette.data.options { path = a, tokenizer = b }");
    assertThat(node.data().path()).isEqualTo("a");
    assertThat(node.source().getString("estafette.data.tokenizer")).isEqualTo("b");
    assertThat(node.data().kind().options()).isEmpty();
  }

  @Test
  void aCoordinatorShouldKeepItsMachinesKeysToItself() {
    Map<String, String> own =
        Map.of(
            "run.folder", "private", "akka.some.password", "private", "security.keys", "private");
    assertThat(ConfigWriter.renderForNodes(ConfigReader.read(null, own))).doesNotContain("private");
  }

  @Test
  void shouldRunNoCodeOfAClassOfAnotherKind() {
    String name = Bystander.class.getName();
    RunConfig node = onNode("estafette.inner.optimizer = " + ConfigUtil.quoteString(name));
    assertThatThrownBy(() -> MethodKind.INNER.provider(node.inner().optimizer()))
        .hasMessageContaining("does not implement");
    assertThatThrownBy(() -> DatasetProvider.named(name))
        .hasMessageContaining("does not implement");
    assertThat(INITIALIZED).hasValue(0);
  }
}
