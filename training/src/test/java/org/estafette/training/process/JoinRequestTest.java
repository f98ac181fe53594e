package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JoinRequestTest {
  /** Either the run or the process may come from a release that kept the wrappers' names. */
  @ParameterizedTest
  @CsvSource({
    "a., module.a.",
    "module.a., a.",
    "a., a._checkpoint_wrapped_module.",
    "module.a._checkpoint_wrapped_module., a."
  })
  void shouldMatchTensorsWhateverWrapsThem(String ofRun, String ofProcess) {
    var layout = request(ofRun + "weight", ofRun + "bias").layout();

    assertThat(
            request(ofProcess + "bias", ofProcess + "weight")
                .offsets(layout, UnaryOperator.identity()))
        .containsExactly(layout.tensors().get(1).offset(), 0);
  }

  private static JoinRequest request(String first, String second) {
    return new JoinRequest(
        List.of(
            new JoinRequest.Tensor(first, List.of(3)), new JoinRequest.Tensor(second, List.of(3))),
        false,
        0,
        "",
        false,
        false);
  }
}
