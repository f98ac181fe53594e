package org.estafette.training.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StrategyWordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          async sgd by-cost                | asynchronous Local-SGD
          async sgd by-cost 1-bit          | asynchronous Local-SGD, 1-bit
          async sgd, regions eu,us         | asynchronous Local-SGD, regions eu,us
          async delayed-nesterov by-cost   | async delayed-nesterov
          sync nesterov                    | sync nesterov
          """)
  void shouldLeaveOutWhatNobodyHasChosen(String name, String words) {
    assertThat(StrategyWords.of(name)).isEqualTo(words);
  }
}
