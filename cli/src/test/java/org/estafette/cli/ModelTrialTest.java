package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.training.run.StagedRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ModelTrialTest {
  @TempDir Path dir;

  @Test
  void shouldReportThePlanAndWhatWasMeasured() throws IOException {
    ModelProcess process =
        new ModelProcess(
            StagedRuns.STORIES, List.of("--device=cpu", "--threads=1", "--context=4", "--batch=1"));
    Map<String, String> rows = new HashMap<>();
    new ModelTrial(row -> rows.put(row.what(), process.anonymous(row.found())))
        .run(process.arguments(new CheckFolder(dir)));

    assertThat(rows).containsKeys("planned memory", "peak memory", "validation", "slow paths");
    assertThat(rows.get("model")).startsWith("llama from MODEL,");
    assertThat(rows.get("speed")).matches("[\\d,]+ tokens/s in steps .* loss \\d.*");
  }

  @Test
  void aFailureShouldBeAFindingWithoutTheUsersFolders() {
    List<Finding> rows =
        new ModelProcess(dir.resolve("a secret"), List.of()).findings(new CheckFolder(dir));
    assertThat(rows.getLast().verdict()).isEqualTo(Verdict.BAD);
    assertThat(rows.getLast().found()).contains("MODEL");
    assertThat(rows.toString()).doesNotContain("secret", dir.getFileName().toString());
  }

  @Test
  void shouldKeepOnlyTheLastNameOfAPath() {
    String kept = " for org/name at 5 tokens/s, see https://example.org/a/b";
    assertThat(
            new ModelProcess(Path.of("org/name"), List.of())
                .anonymous("File \"/srv/acme/a.py\", C:\\Users\\Ann Lee\\b.log" + kept))
        .isEqualTo("File \".../a.py\", .../b.log" + kept);
  }

  @Test
  void aModelShouldNeedTheSelfTestAndADeviceAModel() {
    assertThat(InProcessCli.call("doctor", "--model", "a/b").err()).contains("--self-test too");
    assertThat(InProcessCli.call("doctor", "--self-test", "--device", "cpu").err())
        .contains("or --model with");
  }
}
