package org.estafette.toy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.LocalStepsProvider;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.InnerSection;
import org.junit.jupiter.api.Test;

/** A new method may name its options as it likes: that affects only the runs that choose it. */
final class SharedOptionNamesTest {
  /** A number for the built-in optimizers. */
  private static final Option<String> MOMENTUM =
      Option.choice("momentum", "none", List.of("none", "full"), "Kind of momentum.");

  /** A key that the section has anyway, with the default 1. */
  private static final Option<Double> CLIP =
      Option.number("clip", 0.25, Range.between(0, 1), "Largest norm.");

  /** Its name sorts before those of all built-in optimizers. */
  @AutoService(InnerOptimizerProvider.class)
  public static final class Clashing implements InnerOptimizerProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("a-clash", "Reuses the names of other options.", MOMENTUM, CLIP);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new SignSgd().create(options);
    }
  }

  /** Shares "least" with one other schedule only, the one that "auto" chooses. */
  @AutoService(LocalStepsProvider.class)
  public static final class ClashingSchedule implements LocalStepsProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("a-clash", "Reuses a name.", Option.flag("least", true, "A flag."));
    }

    @Override
    public LocalSteps create(int count, OptionValues options) {
      return new GrowingSteps().create(count, options);
    }
  }

  private static InnerSection inner(String optimizer, String key, String value) {
    return ConfigReader.read(null, Map.of("inner.optimizer", optimizer, key, value)).inner();
  }

  @Test
  void chosenMethodShouldReadItsOwnDeclarations() {
    InnerSection inner = inner("a-clash", "inner.momentum", "full");
    assertThat(inner.optimizer().values().get(MOMENTUM)).isEqualTo("full");
    assertThat(inner.clip()).isEqualTo(0.25);
    assertThatThrownBy(() -> inner("a-clash", "inner.momentum", "0.5"))
        .hasMessageContaining("expected one of none, full");
  }

  @Test
  void otherMethodsShouldKeepTheirDefaultsAndRanges() {
    assertThat(ConfigReader.reference().getDouble("estafette.inner.momentum")).isEqualTo(0.9);
    assertThat(inner("nesterov", "inner.momentum", "0.5").clip()).isEqualTo(1);
    assertThat(inner("nesterov", "inner.clip", "5").clip()).isEqualTo(5);
    assertThatThrownBy(() -> inner("nesterov", "inner.momentum", "full"))
        .hasMessageContaining("expected a number, 0 <= momentum < 1");
  }

  @Test
  void methodChosenByAutoShouldKeepItsDefaults() {
    assertThat(ConfigReader.read(null, Map.of("tuning", "off")).number("local-steps.least"))
        .isEqualTo(1);
    RunConfig other = ConfigReader.read(null, Map.of("local-steps.schedule", "a-clash"));
    assertThat(other.source().getBoolean("estafette.local-steps.least")).isTrue();
  }

  @Test
  void unusedOptionShouldBeValidForSomeMethod() {
    assertThat(inner("adamw", "inner.momentum", "full").optimizer().name()).isEqualTo("adamw");
    assertThatThrownBy(() -> inner("adamw", "inner.momentum", "2"))
        .hasMessageContaining("expected a number, 0 <= momentum < 1");
  }

  @Test
  void referenceShouldGiveBothMeanings() {
    assertThat(ConfigReader.reference().getValue("estafette.inner.momentum").origin().comments())
        .map(String::strip)
        .containsSubsequence(
            "Decay of the momentum. [0 <= momentum < 1]",
            "Kind of momentum.",
            "For a-clash (\"none\").");
  }
}
