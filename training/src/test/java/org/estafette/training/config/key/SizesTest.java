package org.estafette.training.config.key;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.estafette.algorithm.method.Option;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Options read sizes themselves, because the algorithms know no HOCON. */
final class SizesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "100",
        "2 bytes",
        "3k",
        "3kB",
        "1.5MiB",
        "64 megabytes",
        "1 gibibyte",
        "1e3K",
        ".5G",
        "+2T",
        "1PB",
        "2 exbibytes"
      })
  void aSizeShouldMeanTheSameAsInHocon(String size) {
    assertThat(Option.bytes("size", "1", "").read(size))
        .isEqualTo(ConfigFactory.parseMap(Map.of("size", size)).getBytes("size"));
  }
}
