package org.estafette.training.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.training.plan.Measure;
import org.estafette.training.record.Chart;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SweepReportTest {
  private static final String POINT =
      """
      {"type":"progress","seconds":%d,"tokens":%<d0,"local_steps":%<d,"train_loss":9,"validation_loss":%d,\
      "pushes":{"refused":{}},"staleness":{}}
      """;

  @Test
  void cellsShouldHoldNoFormulaButKeepNegativeNumbers() {
    assertThat(SweepReport.line(List.of("=1+1", "-0.5", "-1.0E-5", "a;@b")))
        .isEqualTo("'=1+1,-0.5,-1.0E-5,\"a;@b\"\n");
  }

  private static ExperimentDesign design(int variants, int seeds) {
    return new ExperimentDesign(
        IntStream.range(0, variants)
            .mapToObj(i -> new ExperimentDesign.Cell("v" + i, Map.of(), Map.of()))
            .toList(),
        1,
        seeds,
        "time");
  }

  private static SweepFolder folder(Path dir, ExperimentDesign design) throws IOException {
    return SweepFolder.create(
        dir,
        new SweepPlan("", List.of(), List.of(), 1, false, Measure.LOSS, Budget.DEFAULT, design),
        null);
  }

  /** Leaves what a trial with that final loss would. */
  private static Trial ended(SweepFolder folder, Design design, int n, int loss)
      throws IOException {
    Files.createDirectories(folder.run(n).path());
    Files.writeString(folder.run(n).config(), "# the run " + n);
    Files.writeString(folder.run(n).metrics(), POINT.formatted(1, 99) + POINT.formatted(2, loss));
    folder.keepPoints(n);
    return new Trial(
        n, design.values(n), Trial.State.FINISHED, (double) loss, null, null, 1.0, 1, "");
  }

  @Test
  void resultsShouldOutlastTheTrialsFoldersAndEachVariantKeepAModel(@TempDir Path dir)
      throws IOException {
    ExperimentDesign design = design(2, 2);
    try (SweepFolder folder = folder(dir, design)) {
      List<Trial> trials = new ArrayList<>();
      for (int loss : List.of(1, 4, 9, 3)) {
        trials.add(ended(folder, design, trials.size() + 1, loss));
        folder.discard(trials.size());
      }
      Standings standings = new Standings(design, Measure.LOSS, trials);
      new SweepReport(folder, folder.plan(), standings).write();
      assertThat(standings.bestOfEach()).extracting(Trial::number).containsExactly(1, 4);
    }
    assertThat(dir.resolve("curves.csv")).content().hasLineCount(9);
    assertThat(dir.resolve("best.conf")).content().endsWith("# the run 2");
  }

  @Test
  void aSeedWithoutPointsShouldLeaveTheBandOfTheOthers(@TempDir Path dir) throws IOException {
    ExperimentDesign design = design(1, 2);
    try (SweepFolder folder = folder(dir, design)) {
      List<Trial> trials = List.of(ended(folder, design, 1, 5), ended(folder, design, 2, 3));
      folder.discard(1);
      folder.keepPoints(1);
      Chart chart = new Curves(folder).chart(Comparison.of(design, Measure.LOSS, trials), "time");
      assertThat(chart.series().getFirst().y()).containsExactly(99.0, 3.0);
      assertThat(chart.series().getFirst().name()).isEqualTo("v0: curves of 1 in 2");
    }
  }

  @Test
  void aFigureShouldTellManyVariantsApartAndNameItsLimit(@TempDir Path dir) throws IOException {
    ExperimentDesign design = design(33, 1);
    try (SweepFolder folder = folder(dir, design)) {
      List<Trial> trials = new ArrayList<>();
      for (int n = 1; n <= 33; n++) {
        trials.add(ended(folder, design, n, 40 - n));
      }
      new SweepReport(folder, folder.plan(), new Standings(design, Measure.LOSS, trials)).write();
    }
    String svg = Files.readString(dir.resolve("figure.svg"));
    assertThat(svg).contains("the best 32 of 33", ">v32<").doesNotContain(">v0<");
    assertThat(
            Pattern.compile("stroke=.*stroke-width='2'")
                .matcher(svg)
                .results()
                .map(MatchResult::group)
                .distinct())
        .hasSize(32);
  }

  @Test
  void aBandShouldSpanTheSeedsAndEndWithTheShortest(@TempDir Path dir) throws IOException {
    ExperimentDesign design =
        new ExperimentDesign(
            List.of(new ExperimentDesign.Cell("=a<b", Map.of(), Map.of())), 1, 2, "time");
    SweepPlan plan =
        new SweepPlan("", List.of(), List.of(), 1, false, Measure.LOSS, Budget.DEFAULT, design);

    try (SweepFolder folder = SweepFolder.create(dir, plan, null)) {
      List<Trial> trials = new ArrayList<>();
      for (String log :
          List.of(
              POINT.formatted(2, 4) + POINT.formatted(4, 2),
              POINT.formatted(2, 8) + POINT.formatted(6, 4))) {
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
