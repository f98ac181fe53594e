package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.estafette.format.model.TinyFolders;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A fine-tune on a text goes by epochs by default, and still allows what it did when it went by
 * tokens. "@" is the test's folder.
 */
@Tag("system")
final class DefaultLengthTest {
  private static final String OPTIONS =
      " --model @/base --data @/text.txt --out @/run --workers 1 --plain --set model.batch=1"
          + " --set model.context=16 --set data.cache=@/cache --set evaluation.every=1"
          + " --set evaluation.sample=0 --set channel.term=512KiB --set akka.loglevel=WARNING"
          + " --set akka.cluster.singleton.hand-over-retry-interval=200ms";
  private static final String RESUME = "train --resume --out @/run --plain";

  @TempDir Path dir;

  @BeforeEach
  void write() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'torch_dtype': 'bfloat16'");
    Files.writeString(dir.resolve("text.txt"), "Tom liked to count with his friends.\n".repeat(20));
  }

  private InProcessCli.Result call(String command) {
    return InProcessCli.call(
        Arrays.stream(command.split(" "))
            .map(word -> word.replace("@", dir.toString()))
            .toArray(String[]::new));
  }

  private String run(String command) {
    InProcessCli.Result result = call(command);
    assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
    return result.out();
  }

  private long tokens(String run) throws IOException {
    Path summary = dir.resolve(run).resolve("summary.json");
    return new ObjectMapper().readTree(summary.toFile()).get("tokens").asLong();
  }

  @Test
  void aValidationTextShorterThanTheContextShouldBeMeasured() throws IOException {
    Files.writeString(dir.resolve("short.txt"), "Tom liked to count.");
    assertThat(run("simulate" + OPTIONS + " --validation @/short.txt"))
        .containsPattern("validation loss [0-9.]+ before, [0-9.]+ after");
  }

  @Test
  void aResumeShouldTakeOtherStepsAndDataUnlessItAsksForEpochs() throws IOException {
    run("train" + OPTIONS);
    assertThat(call(RESUME + " --epochs 9 --seed 5").err())
        .contains("--seed 5", "would repeat some samples");

    Files.writeString(dir.resolve("more.txt"), "Sue liked to sing with her cat.\n".repeat(40));
    assertThat(run(RESUME + " --tokens 3200 --seed 5 --set model.batch=2 --data @/more.txt"))
        .contains("some samples are repeated or left out");
    assertThat(run(RESUME + " --tokens 4800 --set shards.count=2"))
        .contains("the run goes on by tokens");
    assertThat(dir.resolve("run/config.conf")).content().containsPattern("epochs=\"?off");
  }

  @Test
  void aCopyOfItsConfigurationShouldFollowChangedTokens() throws IOException {
    run("simulate" + OPTIONS);
    assertThat(run("simulate @/run/config.conf --plain --out @/same")).doesNotContain("by tokens");
    assertThat(tokens("same")).isEqualTo(tokens("run"));

    String conf = Files.readString(dir.resolve("run/config.conf"));
    Files.writeString(dir.resolve("copy.conf"), conf + "\nestafette.tokens = 3200\n");
    assertThat(run("simulate @/copy.conf --plain --out @/longer")).contains("goes by tokens");
    assertThat(tokens("longer")).isEqualTo(3200);
  }
}
