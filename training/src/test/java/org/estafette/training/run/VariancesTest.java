package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.Test;

/** A checkpoint has no negative variance. */
final class VariancesTest {
  @Test
  void onlyANegativeVarianceShouldBeRaisedAndOnlyInACopy() {
    Layout layout = Layout.builder().add("1.running_mean", 2).add("1.running_var", 2).build();
    long variance = layout.get("1.running_var").offset();
    FlatVector model = Float32Vector.allocate(layout.length());
    model.fill(-3);
    model.set(variance, 5);

    FlatVector saved = Variances.clamped(layout, model);

    assertThat(new double[] {saved.get(0), saved.get(variance), saved.get(variance + 1)})
        .containsExactly(-3, 5, 0);
    assertThat(model.get(variance + 1)).isEqualTo(-3);
    assertThat(Variances.clamped(layout, saved)).isSameAs(saved);
  }
}
