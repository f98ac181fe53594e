package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JoinRequestTest {
  @ParameterizedTest
  @CsvSource({"module.a., a.", "module.a._checkpoint_wrapped_module., a."})
  void shouldMatchStoredNamesWhateverWrappedThem(String ofRun, String ofProcess) {
    var layout = request(ofRun + "weight", ofRun + "bias").layout(_ -> true);

    assertThat(
            request(ofProcess + "bias", ofProcess + "weight")
                .offsets(layout, UnaryOperator.identity()))
        .containsExactly(layout.tensors().get(1).offset(), 0);
  }

  @Test
  void aNewRunGetsTheOptionalTensorsForWhichItHasValues() {
    JoinRequest request = offer(List.of("weight"), List.of("mean", "variance"), List.of("base"));

    assertThat(request.layout(_ -> true).tensors())
        .extracting(TensorSpec::name)
        .containsExactly("weight", "mean", "variance");
    assertThat(request.layout("variance"::equals).tensors())
        .extracting(TensorSpec::name)
        .containsExactly("weight", "variance");
  }

  @Test
  void theRunsLayoutDecidesWhichOfTheOtherTensorsTakePart() {
    JoinRequest request = offer(List.of("weight"), List.of("mean"), List.of("base", "mask"));

    assertThat(
            request.offsets(request("base", "weight").layout(_ -> true), UnaryOperator.identity()))
        .containsExactly(Layout.ALIGNMENT, JoinRequest.ABSENT, 0, JoinRequest.ABSENT);
  }

  @Test
  void aClientThatOffersNoStatisticsIsToldWhyItCannotJoin() {
    Layout layout = offer(List.of("weight", "bias"), List.of("mean"), List.of()).layout(_ -> true);

    assertThatThrownBy(() -> request("weight", "bias").offsets(layout, UnaryOperator.identity()))
        .hasMessageContainingAll("mean [3] of the run's model is missing", "the same buffers=");
  }

  @Test
  void thePartsCoverTheVectorOnceAndCountAbsentTensors() {
    long large = 4 << 20;
    long[] offsets = {0, JoinRequest.ABSENT, large, JoinRequest.ABSENT};

    List<VectorParts.Part> parts = VectorParts.of(offsets, large + 16);

    assertThat(parts)
        .extracting(VectorParts.Part::command)
        .containsExactly(Map.of("first", 0, "count", 1), Map.of("first", 1, "count", 2));
    Float32Vector vector = Float32Vector.allocate(large + 16);
    assertThat(parts.stream().flatMap(part -> part.of(vector).stream()).map(Float32Vector::length))
        .containsExactly(large, 16L);
  }

  private static JoinRequest request(String first, String second) {
    return offer(List.of(first, second), List.of(), List.of());
  }

  private static JoinRequest offer(
      List<String> tensors, List<String> optional, List<String> spare) {
    return JoinRequest.read(
        new ObjectMapper()
            .valueToTree(
                Map.of(
                    "join",
                    1,
                    "tensors",
                    shaped(tensors),
                    "optional",
                    shaped(optional),
                    "spare",
                    shaped(spare))));
  }

  private static List<List<Object>> shaped(List<String> names) {
    return names.stream().map(name -> List.<Object>of(name, List.of(3))).toList();
  }
}
