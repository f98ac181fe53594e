package org.estafette.training.record.summary;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrendTest {
  private static List<String> kinds(Trend trend) {
    return trend.findings(null).stream().map(Verdict.Finding::kind).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "RANDOM, 5.5, 2.2, 2.2, true, LAST,",
    "RANDOM, 5.5, 2.2, 2.3, true, LAST,",
    "RANDOM, 5.5, 2.2, 3.0, true, BEST, worse-than-best",
    "RANDOM, 5.5, 3.1, 152, true, BEST, worse-than-start",
    "RANDOM, 5.5, 3.1, NaN, true, BEST, worse-than-start",
    "RANDOM, 5.5, 35, 152, true, NONE, worse-than-start",
    "RANDOM, 5.5, 35, 152, false, NONE, worse-than-start",
    "RANDOM, 5.5, 2.2, 2.6, false, LAST,",
    "PRETRAINED, 1.5, 0.3, 1.05, false, BEST, worse-than-best",
    "PRETRAINED, 3.6, 3.0, 3.2, true, BEST, worse-than-best",
    "PRETRAINED, 3.6, 3.9, 5.0, true, NONE, worse-than-start",
    "PRETRAINED, 3.6, 3.62, 3.62, true, NONE, no-gain",
    "PRETRAINED, 3.6, 3.58, 3.58, true, LAST, no-gain",
    "SCRIPT, , -2.0, -2.0, true, LAST,",
    "SCRIPT, , 0.5, 4, true, BEST, worse-than-best",
  })
  void shouldJudgeByTheLoss(
      Trend.Start start,
      Double before,
      double best,
      double after,
      boolean complete,
      Verdict.Recommended use,
      String kind) {
    Trend trend =
        new Trend(
            start,
            before,
            after,
            new FineTuneResult.Best(best, 10, "best/1", null, false),
            null,
            complete,
            "4 batches",
            Trend.Chance.UNTESTED);

    assertThat(trend.recommended()).isEqualTo(use);
    assertThat(kinds(trend)).isEqualTo(Stream.ofNullable(kind).toList());
  }

  private static TaskScore share(double value) {
    return new TaskScore(value, value - 0.1, value + 0.1, true, 60, 0, 0, 0, 0, 0, Map.of(), 0);
  }

  @ParameterizedTest
  @CsvSource({
    "0.9, 0.9, false, LAST,",
    "0.72, 0.72, true, LAST, within-chance",
    "0.66, 0.66, true, NONE, no-gain",
    "0.1, 0.1, false, NONE, worse-than-start",
    "0.9, 0.1, false, BEST, worse-than-start",
    "0.9, 0.7, true, BEST, worse-than-best",
  })
  void shouldJudgeRewardsByTheScore(
      double best, double after, boolean chance, Verdict.Recommended use, String kind) {
    Trend trend =
        new Trend(
            Trend.Start.PRETRAINED,
            null,
            null,
            new FineTuneResult.Best(Double.NaN, 10, "best/1", share(best), false),
            new TaskScores("exact", share(0.69), share(after), List.of(), null),
            true,
            "60 problems",
            new Trend.Chance(false, chance));

    assertThat(trend.recommended()).isEqualTo(use);
    assertThat(kinds(trend)).isEqualTo(Stream.ofNullable(kind).toList());
  }

  @Test
  void aLowerLossShouldNotMakeUpForAScoreThatHasFallen() {
    Trend trend =
        new Trend(
            Trend.Start.PRETRAINED,
            2.0,
            1.0,
            new FineTuneResult.Best(1, 10, "best/1", null, false),
            new TaskScores("exact", share(0.7), share(0.2), List.of(), null),
            true,
            "60 examples",
            Trend.Chance.UNTESTED);

    assertThat(trend.recommended()).isEqualTo(Verdict.Recommended.NONE);
    assertThat(trend.findings(null).getFirst().text())
        .contains("Keep the model that you began with");
  }
}
