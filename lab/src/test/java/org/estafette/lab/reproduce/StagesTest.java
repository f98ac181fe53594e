package org.estafette.lab.reproduce;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.estafette.device.Devices;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.PipelineTimes;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The claims about stages that take only seconds to check. */
class StagesTest {
  private static void allHold(List<Claim> claims) {
    assertThat(claims)
        .isNotEmpty()
        .allSatisfy(c -> assertThat(c.holds()).as(c.text() + ": " + c.measured()).isTrue());
  }

  @Test
  @Tag("nightly")
  void schedulesShouldTakeThePublishedTimes() {
    allHold(new PipelineTimes(Devices.open("cpu"), 0).run().claims());
  }

  @Test
  void aFlushedChainShouldHaveTheLossesOfOneMachine(@TempDir Path dir) throws Exception {
    String text = TinyRuns.text(dir).toString();
    allHold(List.of(Stages.exactness(new FileRuns("stages", text, new Effort(true, 0), _ -> {}))));
  }
}
