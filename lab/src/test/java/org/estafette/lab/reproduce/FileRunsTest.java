package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.training.config.key.MethodKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FileRunsTest {
  private static FileRuns runs(String name, boolean quick, long seed) {
    return new FileRuns(name, "", new Effort(quick, seed), _ -> {});
  }

  @Test
  void theFileOfCompressionShouldHaveEveryCodec() {
    List<String> cells = new ArrayList<>();
    runs("compression", true, 0).run(cell -> !cells.add(cell), 1);

    assertThat(cells).containsExactlyInAnyOrderElementsOf(MethodKind.CODEC.methods().names());
  }

  @Test
  void aCellShouldRunOnceForEachSeedAfterThatOfTheCommand() {
    FileRuns full = runs("regions", false, 0);
    FileRuns quick = runs("regions", true, 1);
    full.run("2 workers, mean"::equals, 0.1);
    quick.run("2 workers, mean"::equals, 1);

    List<Double> losses = full.of("2 workers, mean").stream().map(VirtualRun::loss).toList();
    assertThat(losses).hasSize(3).doesNotHaveDuplicates();
    assertThat(quick.of("2 workers, mean"))
        .extracting(VirtualRun::loss)
        .containsExactly(losses.get(1));
  }

  @Test
  @Tag("nightly")
  void theClaimsAboutRegionsShouldHold() {
    assertThat(Regions.of(runs("regions", true, 0)).claims())
        .hasSize(7)
        .allMatch(ExperimentResult.Claim::holds);
  }
}
