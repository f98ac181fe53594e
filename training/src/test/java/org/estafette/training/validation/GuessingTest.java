package org.estafette.training.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.run.RunParts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GuessingTest {
  private static final String STORY = "On day %d, Tim saw a dog.";

  @TempDir Path dir;
  private final List<Metric> metrics = new ArrayList<>();

  private RunMonitor monitor(RunParts parts) {
    RunMonitor monitor = new RunMonitor(320, metrics::add);
    monitor.findings().keepIn(new RunFolder(dir));
    monitor.untrainedReport().compareWithGuessing(loss -> Guessing.judge(parts, loss));
    return monitor;
  }

  private RunMonitor begin(RunParts parts) throws IOException {
    RunMonitor monitor = monitor(parts);
    var checkpoints = parts.checkpoints(dir.resolve("checkpoints"), 1, "tiny");
    try (Validator validator =
        Validator.of(parts, parts.engine()::newScorer, checkpoints, false, _ -> {})) {
      monitor.untrained(
          2, validator.validateUntrained(parts.config(), early -> monitor.untrained(1, early)));
    }
    return monitor;
  }

  /** Each byte of a text is a token in this file. */
  private Path foreignTokens() throws IOException {
    String text = STORY.repeat(300);
    ByteBuffer tokens = ByteBuffer.allocate(2 * text.length()).order(ByteOrder.LITTLE_ENDIAN);
    text.chars().forEach(letter -> tokens.putShort((short) letter));
    return Files.write(dir.resolve("train.bin"), tokens.array());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "2"})
  void foreignTokensShouldGetAWarningAtOnceAndAFindingThatLasts(String rank) throws IOException {
    try (RunParts parts = FineTunes.parts(foreignTokens(), "model.lora.rank", rank)) {
      begin(parts);

      assertThat(metrics)
          .filteredOn(m -> m instanceof Metric.RunEvent e && e.text().contains("than guessing"))
          .extracting(Metric::seconds)
          .containsExactly(1.0);
      assertThat(RunJudge.judge(parts, monitor(parts), "", true).findings())
          .as("after a resume")
          .filteredOn(FindingKind.WORSE_THAN_GUESSING::is)
          .singleElement()
          .asString()
          .contains("512 tokens has 6.24", "another tokenizer", FineTunes.STORIES.toString());
    }
  }

  @Test
  void neitherAGoodModelNorARandomOneShouldBeNamed() throws IOException {
    try (RunParts parts = FineTunes.parts(FineTunes.lines(dir.resolve("a.txt"), 400, STORY))) {
      assertThat(begin(parts).findings().all()).isEmpty();
      assertThat(Guessing.judge(parts, Math.log(512) + 0.2)).isEmpty();
      assertThat(Guessing.judge(parts, Math.log(512) + 0.7)).isPresent();
    }
  }

  @Test
  void aLossOfAnotherScaleShouldNotBeCompared() throws IOException {
    String pair = "{'prompt': 'Day %d', 'chosen': 'a', 'rejected': 'b'}";
    try (RunParts parts = FineTunes.parts(FineTunes.lines(dir.resolve("a.jsonl"), 20, pair))) {
      assertThat(Guessing.judge(parts, 20)).isEmpty();
    }
  }
}
