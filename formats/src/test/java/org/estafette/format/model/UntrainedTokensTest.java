package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UntrainedTokensTest {
  @Test
  void storiesShouldHaveLearnedItsFirstTokenButNotItsLast() throws IOException {
    ModelFolder model = ModelFolder.open(PretrainedModelsTest.folder("stories260K"));
    StoredWeights weights = BaseWeights.unmerged(model).asStored();
    assertThat(UntrainedTokens.among(model.form(), weights, Set.of(1, 13), Set.of(2, 400)))
        .containsExactly(2);
  }

  /** A start token is never predicted, so that its row of an untied head is rightly untrained. */
  @Test
  void onlyTheRowsThatATokenUsesShouldCount(@TempDir Path dir) throws IOException {
    ModelFolder model = ModelFolder.open(TinyFolders.model(dir, "'tie_word_embeddings': false"));
    Layout layout = model.form().layout();
    Float32Vector values = Float32Vector.allocate(layout.length());
    Random random = new Random(1);
    for (long i = 0; i < values.length(); i++) {
      values.set(i, random.nextGaussian());
    }
    for (int column = 0; column < 8; column++) {
      long head = layout.get(TinyFolders.HEAD).offset() + column;
      long table = layout.get(TinyFolders.TABLE).offset() + column;
      values.set(head + 8, values.get(head + 8 * 500) + 0.001);
      values.set(table + 2 * 8, values.get(table + 8 * 501) + 0.001);
    }
    StoredWeights weights = StoredWeights.of(layout, values);
    assertThat(UntrainedTokens.among(model.form(), weights, Set.of(1), Set.of(2))).isEmpty();
    assertThat(UntrainedTokens.among(model.form(), weights, Set.of(2, 3), Set.of(1, 3)))
        .isEqualTo(List.of(1, 2));
  }

  @Test
  void twinsShouldBeFoundUpToTheLimitAmongWideRows() throws IOException {
    int width = 128;
    ModelArchitecture form =
        ModelArchitecture.parse(
            TinyFolders.config("'tie_word_embeddings': true, 'hidden_size': " + width));
    Float32Vector values = Float32Vector.allocate(form.layout().length());
    long table = form.layout().get(TinyFolders.TABLE).offset();
    Random random = new Random(1);
    for (int i = 0; i < 256 * width; i++) {
      double distance = i < 200 * width ? 0.095 : 0.105;
      values.set(table + i, random.nextGaussian());
      values.set(
          table + 256 * width + i,
          values.get(table + i) + (random.nextBoolean() ? distance : -distance));
    }
    List<Integer> tokens = IntStream.range(0, 256).boxed().toList();
    assertThat(
            UntrainedTokens.among(
                form, StoredWeights.of(form.layout(), values), Set.of(), Set.copyOf(tokens)))
        .isEqualTo(tokens.subList(0, 200));
  }
}
