package org.estafette.training.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.estafette.training.plan.Measure;
import org.junit.jupiter.api.Test;

final class ComparisonTest {
  private static final double LOST = Double.NaN;

  /** A letter of {@code variants} for each cell, and the results seed after seed. */
  private static Comparison compare(Measure goal, String variants, double... results) {
    List<ExperimentDesign.Cell> cells =
        IntStream.range(0, variants.length())
            .mapToObj(i ->
                new ExperimentDesign.Cell(
                    variants.substring(i, i + 1), Map.of(), Map.of("cell", "" + i)))
            .toList();
    List<Trial> trials =
        IntStream.range(0, results.length)
            .mapToObj(i ->
                Double.isNaN(results[i])
                    ? Trial.without(i + 1, Map.of(), Trial.State.DIVERGED, 1, "")
                    : new Trial(
                        i + 1,
                        Map.of(),
                        Trial.State.FINISHED,
                        results[i],
                        results[i],
                        null,
                        1.0,
                        1,
                        ""))
            .toList();
    return Comparison.of(new ExperimentDesign(cells, 1, 9, "time"), goal, trials);
  }

  private static List<String> lines(Comparison comparison) {
    return comparison.rows().stream()
        .map(row -> row.rank() + " " + row.cell().variant() + " " + row.verdict())
        .toList();
  }

  @Test
  void pairsShouldShowADifferenceThatIsSmallerThanThatOfTheSeeds() {
    double[] results = {1.10, 1, 2.12, 2, 3.14, 3};
    Comparison loss = compare(Measure.LOSS, "ab", results);
    assertThat(lines(loss)).containsExactly("1 b best mean", "2 a worse");
    // Student's t is 4.3027 for two degrees of freedom, and the differences deviate by 0.02.
    assertThat(loss.rows().getLast().margin())
        .isCloseTo(4.3027 * 0.02 / Math.sqrt(3), within(1e-5));
    assertThat(lines(compare(Measure.ACCURACY, "ab", results)))
        .containsExactly("1 a best mean", "2 b worse");
  }

  @Test
  void theLuckiestSeedShouldNotWin() {
    assertThat(lines(compare(Measure.LOSS, "ab", 0.1, 2, 3, 2, 3, 2)))
        .containsExactly("1 b best mean", "2 a within chance");
  }

  @Test
  void aDivergedSeedShouldNotFlatterItsVariant() {
    Comparison comparison = compare(Measure.LOSS, "ab", 1, 2, LOST, 2, 1, 2);
    assertThat(lines(comparison))
        .containsExactly("1 b best mean", "null a no result of 1 in 3 [diverged]");
    assertThat(comparison.rows().getLast().mean()).isNull();
  }

  @Test
  void aSeedShouldCountOnlyOnceAllHaveRunItAndOneShouldRankNothing() {
    assertThat(lines(compare(Measure.LOSS, "ab", 2, 1, 0)))
        .containsExactly("null b one seed ranks nothing", "null a one seed ranks nothing");
    assertThat(compare(Measure.LOSS, "aab", 3, 1, 2).leaders())
        .extracting(row -> row.cell().name())
        .containsExactly("a cell=1", "b cell=2");
    assertThat(compare(Measure.LOSS, "ab", 2).rows()).isEmpty();
  }

  @Test
  void aVariantShouldBeRankedByItsBestCell() {
    Comparison comparison = compare(Measure.LOSS, "aab", 2, 1, 3, 2, 1, 3);
    assertThat(lines(comparison)).containsExactly("1 a best mean", "2 b worse", "null a worse");
    assertThat(comparison.leaders())
        .extracting(row -> row.cell().name())
        .containsExactly("a cell=1", "b cell=2");
  }

  @Test
  void equalVariantsShouldRarelyDifferEvenIfOneHasALargerGrid() {
    Random random = new Random(1);
    long alarms =
        IntStream.range(0, 1000)
            .mapToObj(_ ->
                compare(
                    Measure.LOSS,
                    "aaaaaabc",
                    DoubleStream.generate(random::nextGaussian).limit(40).toArray()))
            .filter(
                comparison -> lines(comparison).stream().anyMatch(line -> line.endsWith("worse")))
            .count();
    assertThat(alarms).isBetween(1L, 50L);
  }
}
