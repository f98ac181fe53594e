package org.estafette.training.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.training.plan.Measure;
import org.estafette.training.record.Chart;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SweepReportTest {
  @Test
  void cellsShouldHoldNoFormulaButKeepNegativeNumbers() {
    assertThat(SweepReport.line(List.of("=1+1", "-0.5", "-1.0E-5", "a;@b")))
        .isEqualTo("'=1+1,-0.5,-1.0E-5,\"a;@b\"\n");
  }

  @Test
  void aBandShouldSpanTheSeedsAndEndWithTheShortest(@TempDir Path dir) throws IOException {
    ExperimentDesign design =
        new ExperimentDesign(
            List.of(new ExperimentDesign.Cell("=a<b", Map.of(), Map.of())), 1, 2, "time");
    SweepPlan plan =
        new SweepPlan("", List.of(), List.of(), 1, false, Measure.LOSS, Budget.DEFAULT, design);
    String point =
        """
        {"type":"progress","seconds":%d,"tokens":%<d0,"local_steps":%<d,"train_loss":9,"validation_loss":%d,\
        "pushes":{"refused":{}},"staleness":{}}
        """;
    try (SweepFolder folder = SweepFolder.create(dir, plan, null)) {
      List<Trial> trials = new ArrayList<>();
      for (String log :
          List.of(
              point.formatted(2, 4) + point.formatted(4, 2),
              point.formatted(2, 8) + point.formatted(6, 4))) {
        int n = trials.size() + 1;
        Files.createDirectories(folder.run(n).path());
        Files.writeString(folder.run(n).metrics(), log);
        trials.add(
            new Trial(n, design.values(n), Trial.State.FINISHED, 1.0, null, null, 1.0, 1, ""));
      }
      SweepReport report =
          new SweepReport(folder, folder.plan(), new Standings(design, Measure.LOSS, trials));
      report.write();

      Chart chart = new Curves(folder).chart(report.comparison().orElseThrow(), "tokens");
      assertThat(chart.at()).containsExactly(20.0, 40.0, 60.0);
      assertThat(chart.series().getFirst().y()).containsExactly(6.0, 4.0, Double.NaN);
      assertThat(chart.series().getFirst().low()).containsExactly(4.0, 2.0, Double.NaN);
      assertThat(chart.series().getFirst().high()).containsExactly(8.0, 6.0, Double.NaN);
    }
    assertThat(dir.resolve("curves.csv"))
        .content()
        .hasLineCount(5)
        .endsWith("2,finished,'=a<b,2,6.0,6,60,9.0,4.0,,,60\n");
    assertThat(dir.resolve("figure.svg"))
        .content()
        .contains("<polygon", ">=a&lt;b<")
        .doesNotContain("NaN");
  }
}
