package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessShareTest {
  @Test
  void aProcessGetsItsThreadsUnlessTheUserHasSetThem() {
    ProcessShare share = new ProcessShare(2, 4, "auto");
    assertThat(share.environment(1, Map.of())).isEqualTo(Map.of("OMP_NUM_THREADS", "4"));
    assertThat(share.environment(1, Map.of("OMP_NUM_THREADS", "7"))).isEmpty();
  }

  @Test
  void theNodesOfAMachineTakeItsGpusInTurn() {
    assertThat(new ProcessShare(1, 1, "cuda:0,cuda:3").environment(1, Map.of()))
        .containsEntry("CUDA_VISIBLE_DEVICES", "3");
    assertThat(new ProcessShare(1, 1, "cuda:0,cuda:3").environment(2, Map.of()))
        .containsEntry("CUDA_VISIBLE_DEVICES", "0");
  }

  @Test
  void allGpusAreThoseThatTheUserHasLeftVisible() {
    assertThat(
            new ProcessShare(2, 1, "cuda:*").environment(1, Map.of("CUDA_VISIBLE_DEVICES", "2, 5")))
        .containsEntry("CUDA_VISIBLE_DEVICES", "5");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cuda:0,cuda:1 | CUDA=2,3                     | CUDA=3
          cuda:1,cuda:0 | CUDA=GPU-8f,GPU-a1           | CUDA=GPU-8f
          cuda:1        | CUDA=MIG-1c,MIG-GPU-8f/1/0   | CUDA=MIG-GPU-8f/1/0
          cuda:*        | CUDA=2,-1,3                  | CUDA=2
          cuda:*        | HIP=4,5                      | CUDA=5 HIP=5
          cuda:*        | ROCR=4,5                     | CUDA=1
          cuda:1        | ROCR=4,5,6 HIP=1,2 CUDA=1,2  | CUDA=2 HIP=2
          xpu:0,xpu:1   | CUDA=2                       | ZE_AFFINITY_MASK=1
          xpu:*         | ZE_AFFINITY_MASK=2.0,2.1     | ZE_AFFINITY_MASK=2.1
          xpu:1         | ONEAPI_DEVICE_SELECTOR=*:2,3 | ONEAPI_DEVICE_SELECTOR=*:3
          """)
  void aNumberCountsOnlyTheVisibleGpus(String devices, String inherited, String ofSecond) {
    assertThat(new ProcessShare(2, 1, devices).environment(1, variables(inherited)))
        .isEqualTo(variables(ofSecond + " OMP_NUM_THREADS=1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"CUDA=2,3", "CUDA=", "CUDA=-1", "CUDA=NoDevFiles", "HIP=2", "ROCR=2,3"})
  void aGpuBeyondTheVisibleOnesIsRefusedBeforeTheFirstProcess(String inherited) {
    assertThatThrownBy(
            () -> new ProcessShare(2, 1, "cuda:0,cuda:2").environment(0, variables(inherited)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(inherited.replace("=", "_VISIBLE_DEVICES="));
  }

  private static Map<String, String> variables(String text) {
    return Stream.of(text.replaceAll("(CUDA|HIP|ROCR)=", "$1_VISIBLE_DEVICES=").split(" "))
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  @Test
  void anIslandGetsAllGpusOfItsWorker() {
    Map<String, String> visible = Map.of("CUDA_VISIBLE_DEVICES", "4,5,6,7");

    assertThat(new ProcessShare(1, 8, "cuda:*").islandEnvironment(0, visible))
        .containsEntry("CUDA_VISIBLE_DEVICES", "4,5,6,7");
    assertThat(new ProcessShare(2, 8, "cuda:*").islandEnvironment(1, visible))
        .containsEntry("CUDA_VISIBLE_DEVICES", "6,7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2 | auto | CUDA=0,1,2,3                   | CUDA=2,3
          2 | auto | CUDA= ZE_AFFINITY_MASK=0,1,2,3 | ZE_AFFINITY_MASK=2,3
          2 | auto | CUDA=                          | ''
          2 | cpu  | CUDA=0,1,2,3                   | ''
          1 | auto | CUDA=0,1,2,3                   | ''
          """)
  void severalIslandsDivideTheGpusThatNobodyHasNamed(
      int workers, String devices, String inherited, String ofLast) {
    assertThat(
            new ProcessShare(workers, 1, devices)
                .islandEnvironment(workers - 1, variables(inherited)))
        .isEqualTo(variables((ofLast + " OMP_NUM_THREADS=1 ESTAFETTE_THREADS=1").strip()));
  }

  @ParameterizedTest
  @CsvSource({
    "/opt/bin/torchrun --nproc-per-node 4 train.py, true",
    "uv run accelerate launch train.py, true",
    "python3 -m torch.distributed.run train.py, true",
    "python3 train.py --library accelerate, false"
  })
  void aLauncherOfRanksIsKnownByItsName(String command, boolean expected) {
    assertThat(RankLauncher.isIn(List.of(command.split(" ", -1)))).isEqualTo(expected);
  }
}
