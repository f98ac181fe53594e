package org.estafette.training.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How ranges are read and checked. */
final class KeyRangeTest {
  private static SearchSpace checked(String... ranges) {
    SearchSpace space = SearchSpace.of(List.of(ranges), 1);
    space.check(values -> ConfigReader.read(null, values));
    return space;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          inner.clip=0..1                  | uniform from 0 to 1
          estafette.inner.rate=log:1e-4..1 | log-uniform from 0.0001 to 1
          inner.clip=int:0..3              | uniform whole numbers from 0 to 3
          local-steps.count=2..32          | uniform whole numbers from 2 to 32
          model.gpt.layers=1..4            | uniform whole numbers from 1 to 4
          tokens=log:1m..4m                | log-uniform whole numbers from 1000000 to 4000000
          checkpoint.every=1m..4m          | uniform from 60s to 240s
          data.max-bytes=1m..4m            | uniform from 1MiB to 4MiB
          grace.window=0..500ms            | uniform from 0s to 0.5s
          inner.optimizer=adamw, muon      | one of adamw, muon
          model.mlp.hidden=[8],[8,8]       | one of [8], [8,8]
          data.path="a,b",../c             | one of "a,b", ../c
          """)
  void theKeyShouldDecideWhatARangeMeans(String range, String meaning) {
    SearchSpace space = checked(range);
    assertThat(space.ranges().getFirst().describe()).isEqualTo(meaning);
    for (int trial = 1; trial <= 3; trial++) {
      ConfigReader.read(null, space.values(trial));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          inner.rat=0.1..1           | (--range inner.rat); did you mean inner.rate?
          inner.rate                 | expected key=low..high
          inner.rate=0.1             | a single value belongs in --set
          inner.rate=1..0.1          | lower end below
          inner.rate=1..1e999        | finite
          inner.rate=0.1...1         | two dots
          inner.rate=low..high       | expected two numbers
          inner.rate=1s..2s          | expected a number
          inner.clip=log:0..1        | above 0
          inner.beta1=0.5..1.5       | estafette.inner.beta1 = 1.5 (--range inner.beta1)
          workers.count=1..2.5       | expected a whole number
          inner.optimizer=adamw,moun | moun
          inner.optimizer=adamw,     | different values
          """)
  void aWrongRangeShouldBeRefusedWithTheReason(String range, String reason) {
    assertThatThrownBy(() -> checked(range))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("--range")
        .hasMessageContaining(reason);
  }

  @Test
  void aValueShouldPassIfItSuitsSomeValuesOfTheOtherKeys() {
    Consumer<Map<String, String>> reader =
        values -> {
          if (values.containsValue("3") && !values.containsValue("48")) {
            throw new ConfigException("3 heads do not divide the width");
          }
        };
    SearchSpace.of(List.of("model.gpt.heads=2,3", "model.gpt.width=32,48"), 1).check(reader);
    SearchSpace never = SearchSpace.of(List.of("model.gpt.heads=2,3", "model.gpt.width=32,64"), 1);
    assertThatThrownBy(() -> never.check(reader))
        .hasMessage("--range model.gpt.heads with the value 3: 3 heads do not divide the width");
  }

  @Test
  void anotherRangeShouldLeaveTheValuesOfAKey() {
    Map<String, String> alone = checked("inner.clip=0..1").values(3);
    assertThat(checked("seed=1..9", "inner.clip=0..1").values(3)).containsAllEntriesOf(alone);
  }
}
