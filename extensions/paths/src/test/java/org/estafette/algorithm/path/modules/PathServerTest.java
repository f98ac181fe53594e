package org.estafette.algorithm.path.modules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.ModulesLostException;
import org.estafette.algorithm.path.PathShape;
import org.estafette.algorithm.server.Server;
import org.estafette.memory.FlatVector;
import org.estafette.testing.PathRig;
import org.junit.jupiter.api.Test;

class PathServerTest {
  private static PathRig.Setup setup(String shape, Long... sizes) {
    return new PathRig.Setup(PathShape.parse(shape), List.of(sizes));
  }

  private static PathRig.Setup nesterov(String shape, Long... sizes) {
    PathRig.Setup setup = setup(shape, sizes);
    setup.rule = new Rules.Nesterov(0.7, 0.9);
    setup.initial = 0.5;
    return setup;
  }

  @Test
  void oneModulePerLevelShouldBeDiLoCo() {
    PathRig.Setup setup = nesterov("1x1", 9L);
    try (PathRig paths = setup.synchronous(3);
        PathRig dense = setup.dense(3)) {
      for (int round = 1; round <= 5; round++) {
        for (int slot = 0; slot < 3; slot++) {
          paths.push(slot, Math.sin(round + slot), Math.cos(round * slot));
          dense.push(slot, Math.sin(round + slot), Math.cos(round * slot));
        }
        assertThat(paths.answer(0)).containsExactly(dense.answer(0), within(1e-12));
      }
      assertThat(paths.answer(0)).doesNotContain(0.5);
    }
  }

  @Test
  void aModuleOnOnePathShouldBeDiLoCoOfThatPathsWorkers() {
    try (PathRig paths = nesterov("1x2", 1L, 5L).synchronous(4);
        PathRig alone = nesterov("1x1", 1L).dense(2)) {
      for (int round = 1; round <= 5; round++) {
        for (int slot = 0; slot < 4; slot++) {
          assertThat(paths.path(slot)).isEqualTo(slot % 2);
          paths.push(slot, 1, Math.sin(round + slot));
        }
        alone.push(0, 0, Math.sin(round + 1));
        alone.push(1, 0, Math.sin(round + 3));
        assertThat(paths.modules()[2]).isCloseTo(alone.answer(0)[1], within(1e-12));
      }
    }
  }

  @Test
  void losingAPathShouldLeaveTheModulesOffItUnchangedBitForBit() {
    PathRig.Setup setup = nesterov("2x2", 4L, 1L, 3L, 2L);
    try (PathRig all = setup.synchronous(4);
        PathRig lossy = setup.synchronous(4)) {
      for (int slot = 0; slot < 4; slot++) {
        all.push(slot, 0.1 + slot, 0.3 - slot);
        if (slot < 3) {
          lossy.push(slot, 0.1 + slot, 0.3 - slot);
        }
      }
      lossy.live(0, 1, 2);
      assertThat(lossy.modules()[0]).isEqualTo(all.modules()[0]);
      assertThat(lossy.modules()[2]).isEqualTo(all.modules()[2]);
      // Path 2 is the only one through module 1 that arrived, so it has the whole weight.
      assertThat(lossy.modules()[1]).isCloseTo(0.5 - 0.7 * 1.9 * 2.1, within(1e-12));
    }
  }

  @Test
  void aModuleWithoutPushesShouldTakeNoStepWhateverItsMomentum() {
    try (PathRig rig = nesterov("2", 1L, 1L).synchronous(2)) {
      rig.push(0, 1);
      rig.push(1, 1);
      double before = rig.modules()[1];
      rig.push(0, 1);
      rig.live(0);
      assertThat(rig.modules()[1]).isEqualTo(before);
      Modules modules = Modules.of(rig.server.state());
      assertThat(List.of(modules.version(0), modules.version(1))).containsExactly(2L, 1L);
    }
  }

  @Test
  void anAsynchronousPassOfAllWorkersShouldMoveTheModulesAsARoundDoes() {
    PathRig.Setup setup = setup("2x2", 4L, 1L, 3L, 2L);
    try (PathRig rounds = setup.synchronous(6);
        PathRig async = setup.asynchronous(6)) {
      for (int slot = 0; slot < 6; slot++) {
        assertThat(async.path(slot)).isEqualTo(rounds.path(slot));
        rounds.push(slot, 1 + slot, 2 - slot);
        async.push(slot, 1 + slot, 2 - slot);
      }
      double[] modules = async.modules();
      assertThat(modules).containsExactly(rounds.modules(), within(1e-12));
      assertThat(async.answer(5)).containsExactly(modules[0], modules[3]);
    }
  }

  @Test
  void aPushShouldBeReleasedIfTheModulesAreLostWhileItIsApplied() {
    PathRig.Setup setup = setup("2x2", 1L, 1L, 1L, 1L);
    setup.store = LostAtFirstStep::new;
    try (PathRig rounds = setup.synchronous(1);
        PathRig async = setup.asynchronous(1)) {
      assertThatThrownBy(() -> rounds.push(0, 1, 1)).isInstanceOf(ModulesLostException.class);
      assertThatThrownBy(() -> async.push(0, 1, 1)).isInstanceOf(ModulesLostException.class);
    }
  }

  private record LostAtFirstStep(ModuleStore store) implements ModuleStore {
    @Override
    public void write(int module, long version, String vector, FlatVector values) {
      store.write(module, version, vector, values);
    }

    @Override
    public void apply(int module, FlatVector delta, double weight) {
      throw new ModulesLostException("its server is lost");
    }

    @Override
    public void read(int module, String vector, FlatVector into) {
      store.read(module, vector, into);
    }

    @Override
    public Snapshot snapshot(List<String> vectors) {
      return store.snapshot(vectors);
    }

    @Override
    public void close() {}
  }

  @Test
  void oneWorkerShouldTakeAllPathsInTurns() {
    try (PathRig rig = setup("2x2", 4L, 1L, 3L, 2L).asynchronous(1)) {
      int changes = 0;
      for (int round = 0; round < 400; round++) {
        int before = rig.path(0);
        rig.push(0, 1, 1);
        changes += rig.path(0) == before ? 0 : 1;
      }
      assertThat(Arrays.stream(rig.server.state().shardProgress()))
          .allMatch(s -> Math.abs(s - 1000) <= 70);
      assertThat(changes).as("a turn has at least 50 steps").isBetween(20, 80);
    }
  }

  @Test
  void epochsShouldGiveEachPathStepsByTheSizeOfItsShard() {
    PathRig.Setup setup = setup("2", 3L, 1L);
    setup.bySize = true;
    try (PathRig rig = setup.asynchronous(1)) {
      IntStream.range(0, 400).forEach(_ -> rig.push(0, 1));
      assertThat(rig.server.state().shardProgress()[0]).isBetween(2900L, 3100L);
    }
  }

  @Test
  void equalWorkersShouldKeepTheirPathsAndCoverThatOfALostOne() {
    try (PathRig rig = setup("2x2", 1L, 1L, 1L, 1L).asynchronous(4)) {
      for (int round = 0; round < 100; round++) {
        assertThat(rig.path(round % 4)).isEqualTo(round % 4);
        rig.push(round % 4, 1, 1);
      }
      rig.live(0, 1, 2);
      IntStream.range(0, 600).forEach(round -> rig.push(round % 3, 1, 1));
      assertThat(Arrays.stream(rig.server.state().shardProgress()))
          .allMatch(s -> Math.abs(s - 1750) <= 100);
    }
  }

  @Test
  void aRoundShouldOverlapOnlyWithOneOfTheSamePath() {
    PathRig.Setup setup = setup("2", 1L, 1L);
    setup.overlap = true;
    try (PathRig rig = setup.asynchronous(1)) {
      IntStream.range(0, 40).forEach(_ -> rig.push(0, 1));
      List<Assignment> all =
          rig.effects.decisions(Decision.Assigned.class).stream()
              .map(Decision.Assigned::assignment)
              .toList();
      assertThat(all)
          .anyMatch(a -> a.overlapped() == null)
          .anyMatch(a -> a.overlapped() != null && a.order().shard() == 1)
          .allMatch(a -> a.overlapped() == null || a.overlapped().shard() == a.order().shard());
    }
  }

  @Test
  void aPushOfAnEarlierRoundShouldNotReachTheModulesOfTheCurrentPath() {
    PathRig.Setup setup = setup("2", 1L, 1L);
    setup.turn = 1;
    try (PathRig rig = setup.asynchronous(1)) {
      GlobalModel first = rig.effects.lastTo(0).model();
      rig.push(0, 1);
      assertThat(rig.path(0)).isEqualTo(1);
      rig.push(0, first, 1);
      assertThat(rig.modules()).containsExactly(-1, 0);
      assertThat(rig.effects.decisions(Decision.Refused.class).getLast().reason())
          .isEqualTo(Refusal.ROUND_OVER);
    }
  }

  @Test
  void heldModulesShouldKeepTheirValuesAndRestoreAServer() {
    PathRig.Setup setup = nesterov("2x2", 1L, 1L, 1L, 1L);
    try (PathRig rig = setup.asynchronous(4)) {
      rig.push(0, 1, 2);
      double[] before = rig.modules();
      double[] momentum = PathRig.values(Modules.of(rig.server.state()), "momentum");
      try (Modules held = Modules.of(rig.server.state()).hold(true)) {
        rig.push(1, 3, 4);
        assertThat(rig.modules()).isNotEqualTo(before);
        Server next = setup.newServer();
        next.restore(rig.server.state().withModel(held));
        try (PathRig resumed = setup.start(next, 0)) {
          Modules modules = Modules.of(next.state());
          assertThat(resumed.modules()).containsExactly(before);
          assertThat(PathRig.values(modules, "momentum")).containsExactly(momentum);
          assertThat(IntStream.range(0, 4).mapToLong(modules::version))
              .containsExactly(1L, 0L, 1L, 0L);
        }
        assertThatThrownBy(
                () -> setup("2x2", 1L, 1L, 1L, 1L).newServer().restore(rig.server.state()))
            .hasMessageContaining("the outer optimizer that the run began with");
      }
    }
  }
}
