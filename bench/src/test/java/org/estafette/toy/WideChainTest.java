package org.estafette.toy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.cli.Main;
import org.estafette.topology.Topologies;
import org.estafette.training.config.key.MethodKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs and the command {@code topology} know the same graphs, a user's too. */
final class WideChainTest {
  @ParameterizedTest
  @ValueSource(strings = {"wide-chain", "Wide_Chain", "org.estafette.toy.WideChain"})
  void theCommandShouldDrawIt(String kind, @TempDir Path dir) throws Exception {
    Path svg = dir.resolve("graph.svg");
    assertThat(Main.commandLine().execute("topology", kind, "--n", "5", "--svg", svg.toString()))
        .isZero();
    assertThat(Files.readString(svg).split("<line", -1)).hasSize(1 + 4 + 3);
  }

  @Test
  void theCommandShouldRefuseAnOptionThatItDoesNotDeclare() {
    assertThat(Main.commandLine().execute("topology", "wide-chain", "--degree", "3")).isEqualTo(2);
  }

  @Test
  void runsShouldKnowEveryBuiltInGraphOfTheCommand() {
    assertThat(MethodKind.GRAPH.methods().names()).containsAll(Topologies.kinds());
  }
}
