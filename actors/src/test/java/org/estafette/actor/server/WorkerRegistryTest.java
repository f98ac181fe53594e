package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.channel.Endpoint;
import org.junit.jupiter.api.Test;

/** An incarnation identifies pushes: no two workers of a slot may share one. */
class WorkerRegistryTest {
  private static final Endpoint MEMBER = new Endpoint("host", "", 1, null);

  private static WorkerRecord saved(int slot, int incarnation) {
    return new WorkerRecord(
        slot, incarnation, 7, 3, 0.1, 0, true, false, 0, 0, 0, 0, 0, false, null, null);
  }

  private static int register(WorkerRegistry registry, String key) {
    return registry.register(key, null, null, MEMBER).incarnation();
  }

  @Test
  void aNewRunShouldCountIncarnationsFromOne() {
    WorkerRegistry registry = new WorkerRegistry(List.of(), 1);
    assertThat(register(registry, "a")).isEqualTo(1);
    assertThat(register(registry, "a")).isEqualTo(2);
    assertThat(register(registry, "b")).isEqualTo(1);
  }

  @Test
  void incarnationsGivenAfterTheLastCheckpointShouldNotBeRepeatedByTheNextServer() {
    Set<String> names = new HashSet<>();
    // Each server resumes from a checkpoint in which "a" had its first incarnation, and "b" none.
    for (long generation = 1; generation <= 4; generation++) {
      WorkerRegistry registry =
          new WorkerRegistry(generation == 1 ? List.of() : List.of(saved(0, 1)), generation);
      for (int incarnation = 0; incarnation < 3; incarnation++) {
        assertThat(names.add("a" + register(registry, "a"))).as("epoch %s", generation).isTrue();
        assertThat(names.add("b" + register(registry, "b"))).as("epoch %s", generation).isTrue();
      }
    }
  }

  @Test
  void aSavedIncarnationShouldBeFollowedByAHigherOne() {
    WorkerRegistry registry = new WorkerRegistry(List.of(saved(0, 5000)), 2);
    assertThat(register(registry, "a")).isEqualTo(5001);
  }

  @Test
  void localWorkersShouldGetTheirOwnSlotsInAnyOrder() {
    WorkerRegistry registry = new WorkerRegistry(List.of(), 1);
    assertThat(slot(registry, "process-1")).isEqualTo(1);
    assertThat(slot(registry, "host-4711")).isEqualTo(0);
    assertThat(slot(registry, "process-2")).isEqualTo(2);
    assertThat(slot(registry, "process-0")).isEqualTo(3);
    assertThat(slot(registry, "process-1")).isEqualTo(1);
  }

  private static int slot(WorkerRegistry registry, String key) {
    return registry.register(key, null, null, MEMBER).id().slot();
  }

  @Test
  void namedNodesShouldGetTheirPlacesInWhateverOrderTheyJoin() {
    WorkerRegistry registry = new WorkerRegistry(List.of(), 1);
    registry.reserve(List.of("hub", "left"));

    assertThat(Stream.of("local-0", "left-1", "left-0", "hub", "hub"))
        .extracting(key -> registry.register(key, null, null, MEMBER).id().slot())
        .containsExactly(2, 3, 1, 0, 0);
  }
}
