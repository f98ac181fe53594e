package org.estafette.training.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.train.LocalScorer;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TextSamplerTest {
  private static final Tokenizer BYTES = new ByteTokenizer();

  @TempDir Path dir;

  @Test
  void theSeedShouldDecideTheText() throws Exception {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir));
        LocalScorer scorer = parts.javaEngine().newScorer()) {
      scorer.load(parts.model().initialParameters());
      String text = TextSampler.write(scorer, BYTES, 40, 7);
      assertThat(text).isNotBlank().isEqualTo(TextSampler.write(scorer, BYTES, 40, 7));
      assertThat(TextSampler.write(scorer, BYTES, 40, 8)).isNotEqualTo(text);
      assertThat(TextSampler.write(scorer, BYTES, 0, 7)).isNull();
    }
  }

  @Test
  void shouldSampleNothingFromANonLanguageModel() throws Exception {
    try (RunParts parts =
            RunBuilder.open(
                org.estafette.training.config.ConfigReader.read(
                    null, Map.of("model.kind", "logistic", "data.kind", "logistic")),
                org.estafette.algorithm.data.ReadProgress.NONE,
                notice -> {});
        LocalScorer scorer = parts.javaEngine().newScorer()) {
      scorer.load(parts.model().initialParameters());
      assertThat(TextSampler.write(scorer, BYTES, 40, 7)).isNull();
    }
  }
}
