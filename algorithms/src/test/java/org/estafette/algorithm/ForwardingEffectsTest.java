package org.estafette.algorithm;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

/** A wrapper around a participant must not lose any of its effects. */
class ForwardingEffectsTest {
  @Test
  void everyEffectShouldBeForwardedIncludingDefaultMethods() {
    for (Method effect : Effects.class.getMethods()) {
      assertThatCode(() ->
              ForwardingEffects.class.getDeclaredMethod(
                  effect.getName(), effect.getParameterTypes()))
          .as("%s", effect)
          .doesNotThrowAnyException();
    }
  }
}
