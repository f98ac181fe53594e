package org.estafette.algorithm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.junit.jupiter.api.Test;

/** A wrapper around a participant must not lose any of its effects. */
class ForwardingEffectsTest {
  @Test
  void everyEffectShouldBeForwardedIncludingDefaultMethods() {
    for (Method effect : Effects.class.getMethods()) {
      if (effect.getName().equals("loadShared")) {
        continue;
      }
      assertThatCode(() ->
              ForwardingEffects.class.getDeclaredMethod(
                  effect.getName(), effect.getParameterTypes()))
          .as("%s", effect)
          .doesNotThrowAnyException();
    }
  }

  @Test
  void aWrapperThatOverridesLoadShouldSeeSharedParametersToo() {
    List<FlatVector> seen = new ArrayList<>();
    Effects wrapper =
        new ForwardingEffects(null) {
          @Override
          public void load(FlatVector parameters) {
            seen.add(parameters);
          }
        };
    FlatVector parameters = Precision.FLOAT64.zeros(3);
    wrapper.loadShared(Lease.unpooled(parameters));
    assertThat(seen).singleElement().isSameAs(parameters);
  }
}
