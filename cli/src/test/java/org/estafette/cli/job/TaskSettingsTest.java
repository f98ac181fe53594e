package org.estafette.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.record.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TaskSettingsTest {
  private static Map<String, String> pairs(String words) {
    return Stream.of(words.split(" +", -1))
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  private static Allocation inSlurm(String variables) {
    return new Allocation(
        pairs(
            "SLURM_JOB_ID=1 SLURM_STEP_TASKS_PER_NODE=4(x2),2 SLURM_NODEID=2 SLURM_LOCALID=1 "
                + variables));
  }

  private static RunConfig with(String typed, Allocation given) {
    Settings user = ConfigReader.set(pairs(typed));
    return Request.of(user.over(TaskSettings.defaults(user, given))).resolve();
  }

  @Test
  void theTasksOfAHostShouldDivideWhatTheirJobHasThere() {
    Allocation given =
        inSlurm("SLURM_CPUS_ON_NODE=4 SLURM_MEM_PER_NODE=8192 CUDA_VISIBLE_DEVICES=4,5,6,7");
    RunConfig task = with("seed=1", given);

    assertThat(given.cores()).contains(2);
    assertThat(task.workers().count()).isEqualTo(2);
    assertThat(task.device().names()).isEqualTo("cuda:1,cuda:3");
    assertThat(task.device().threads()).isEqualTo(1);
    assertThat(task.device().memory()).isEqualTo(4L << 30);
  }

  @Test
  void aLineShouldHoldWhatWasGivenAndNotWhatFollowsFromIt() {
    Settings line =
        Settings.NONE
            .withOption("--batch", "model.batch", 8)
            .withDerived("model.batch", 4, "a half")
            .withDerived("model.accumulate", 2, "two parts");

    assertThat(JobLine.of(line, Map.of()).trained()).isEqualTo(Map.of("model.batch", "8"));
  }

  @Test
  void whatIsGivenPerTaskShouldNotBeDivided() {
    Allocation given =
        inSlurm(
            "SLURM_CPUS_PER_TASK=3 SLURM_MEM_PER_CPU=100 SLURM_GPUS_PER_TASK=2"
                + " CUDA_VISIBLE_DEVICES=6,7");
    assertThat(given.cards()).containsExactly(0, 1);
    assertThat(given.memory()).contains(300);
  }

  @Test
  void aTaskWithoutACardShouldTakeOneOnlyIfItsUserSaysSo() {
    Allocation given = inSlurm("SLURM_MEM_PER_NODE=0");
    assertThat(with("seed=1", given).device().names()).isEqualTo("cpu");
    assertThat(with("device=mps", given).device().names()).isEqualTo("mps");
    assertThat(with("seed=1", new Allocation(Map.of())).device().automatic()).isTrue();
  }

  @Test
  void linesShouldDifferOnlyInWhatIsTrained(@TempDir Path dir) throws IOException {
    RunFolder folder = RunFolder.at(dir);
    JobLine first = JobLine.of(ConfigReader.set(pairs("seed=1 compute.threads=2")), Map.of());
    JobLine other = JobLine.of(ConfigReader.set(pairs("seed=2 workers.count=3")), Map.of());
    assertThat(other.difference(folder)).isEmpty();
    folder.writeConfig("");
    assertThat(first.difference(folder)).isEqualTo("the run began without --job");
    first.write(folder);
    assertThat(other.difference(folder)).isEqualTo("seed is 2 here, and 1 in the run");
  }

  @Test
  void tasksWithOneCardShouldDivideItsMemory() {
    RunConfig shared = with("seed=1", inSlurm("CUDA_VISIBLE_DEVICES=0 SLURM_GPUS_ON_NODE=1"));
    RunConfig own = with("seed=1", inSlurm("CUDA_VISIBLE_DEVICES=0 SLURM_GPUS_ON_NODE=2"));

    assertThat(shared.device().names()).isEqualTo("cuda:0");
    assertThat(shared.device().ofGpu(8000)).isEqualTo(4000);
    assertThat(own.device().ofGpu(8000)).isEqualTo(8000);
  }
}
