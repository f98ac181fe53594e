package org.estafette.actor.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.estafette.actor.run.RunBuilder;
import org.estafette.actor.run.RunParts;
import org.estafette.actor.run.TinyRuns;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TextSamplerTest {
  private static final Tokenizer BYTES = new ByteTokenizer();

  @TempDir Path dir;

  private static Float32Vector parameters(DeviceTrainer trainer) {
    Float32Vector delta = Float32Vector.allocate(trainer.dimension());
    trainer.pseudoGradient(delta);
    return delta;
  }

  /** Trains two rounds, optionally sampling text in between. */
  private static Float32Vector trained(RunParts parts, boolean sampled) {
    try (DeviceTrainer trainer = parts.javaEngine().newTrainer()) {
      trainer.load(parts.model().initialParameters());
      trainer.train(new TrainOrder(3, 0, 0, 0, 1), () -> false);
      if (sampled) {
        String text = TextSampler.write(trainer, BYTES, 40, 7);
        assertThat(text).isNotBlank().isEqualTo(TextSampler.write(trainer, BYTES, 40, 7));
        assertThat(TextSampler.write(trainer, BYTES, 40, 8)).isNotEqualTo(text);
        assertThat(TextSampler.write(trainer, BYTES, 0, 7)).isNull();
      }
      trainer.train(new TrainOrder(3, 0, 3, 3, 1), () -> false);
      return parameters(trainer);
    }
  }

  @Test
  void shouldNotAffectTraining() throws Exception {
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir))) {
      Float32Vector with = trained(parts, true);
      Float32Vector without = trained(parts, false);
      assertThat(with.segment().mismatch(without.segment())).isEqualTo(-1);
    }
  }

  @Test
  void shouldSampleNothingFromANonLanguageModel() throws Exception {
    try (RunParts parts =
            RunBuilder.open(
                org.estafette.actor.config.ConfigReader.read(
                    null, Map.of("model.kind", "logistic", "data.kind", "logistic")),
                org.estafette.algorithm.data.ReadProgress.NONE,
                notice -> {});
        DeviceTrainer trainer = parts.javaEngine().newTrainer()) {
      assertThat(TextSampler.write(trainer, BYTES, 40, 7)).isNull();
    }
  }
}
