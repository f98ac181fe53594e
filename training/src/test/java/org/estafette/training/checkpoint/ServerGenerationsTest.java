package org.estafette.training.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.training.checkpoint.Fixtures.checkpoint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers compete for one folder. */
class ServerGenerationsTest {
  @TempDir Path folder;

  @Test
  void shouldGiveEachServerAHigherGenerationThanAllBefore() throws IOException {
    assertThat(ServerGenerations.newestIn(folder)).isZero();
    assertThat(ServerGenerations.claim(folder, 1, "a", 9).generation()).isEqualTo(1);
    assertThat(ServerGenerations.claim(folder, 1, "b", 9).generation()).isEqualTo(2);
    assertThat(ServerGenerations.claim(folder, 7, "of a checkpoint of epoch 6", 9).generation())
        .isEqualTo(7);
    assertThat(ServerGenerations.claim(folder, 3, "c", 9).generation()).isEqualTo(8);
    assertThat(ServerGenerations.newestIn(folder)).isEqualTo(8);
  }

  @Test
  void shouldReportTheRunAndTheProcessOfTheHighestGeneration() throws IOException {
    assertThat(ServerGenerations.process(folder)).isEmpty();
    assertThat(ServerGenerations.run(folder)).isEmpty();
    ServerGenerations.claim(folder, 1, "of this process 1", 9);
    assertThat(ServerGenerations.process(folder)).hasValue(ProcessHandle.current().pid());
    assertThat(ServerGenerations.run(folder)).hasValue(9);
    Path claim = folder.resolve("epochs").resolve("epoch-00000002");
    Files.writeString(claim, "one on another machine, process 5\nrun 9\nprocess 4711\n");
    assertThat(ServerGenerations.process(folder)).hasValue(4711);
    Files.writeString(claim, "of a release that did not say it\nrun 9\n");
    assertThat(ServerGenerations.process(folder)).isEmpty();
  }

  @Test
  void shouldGiveConcurrentClaimsDistinctGenerations() throws Exception {
    int claimers = 16;
    Set<Long> generations = new ConcurrentSkipListSet<>();
    CountDownLatch go = new CountDownLatch(1);
    try (ExecutorService all = Executors.newFixedThreadPool(claimers)) {
      List<Future<?>> claims =
          IntStream.range(0, claimers)
              .<Future<?>>mapToObj(i ->
                  all.submit(() -> {
                    go.await();
                    return generations.add(
                        ServerGenerations.claim(folder, 1, "claimer " + i, 9).generation());
                  }))
              .toList();
      go.countDown();
      for (Future<?> claim : claims) {
        assertThat(claim.get()).isEqualTo(true);
      }
    }
    assertThat(generations).hasSize(claimers).contains(1L, (long) claimers);
  }

  @Test
  void shouldTellAServerThatItWasSuperseded() throws IOException {
    ServerGenerations.Claim former =
        ServerGenerations.claim(folder, 1, "10.0.0.1:25520, process 12", 9);
    former.check();
    ServerGenerations.claim(folder, 1, "10.0.0.2:25520, process 34", 9).check();
    assertThatThrownBy(former::check)
        .isInstanceOf(ServerGenerations.SupersededException.class)
        .hasMessageContaining("epoch=1 (expected 2)")
        .hasMessageContaining("10.0.0.2:25520, process 34")
        .hasMessageContaining("10.0.0.1:25520, process 12, must stop");
  }

  @Test
  void shouldRefuseWritesOfASupersededServer() throws IOException {
    CheckpointStore store = new CheckpointStore(folder, 3);
    store.guard(WriteGuard.of(ServerGenerations.claim(folder, 1, "former", 9)));
    store.write(checkpoint(1));
    ServerGenerations.claim(folder, 1, "successor", 9);
    assertThatThrownBy(() -> store.write(checkpoint(2)))
        .isInstanceOf(ServerGenerations.SupersededException.class);
    assertThat(store.latest().checkpoint().version()).isEqualTo(1);
    try (var files = Files.list(folder)) {
      assertThat(files.map(p -> p.getFileName().toString()))
          .containsExactlyInAnyOrder("epochs", "version-00000001");
    }
  }

  @Test
  void shouldNotPublishACheckpointWhoseServerIsSupersededWhileItIsWritten() throws IOException {
    CheckpointStore store = new CheckpointStore(folder, 3);
    ServerGenerations.Claim former = ServerGenerations.claim(folder, 1, "former", 9);
    int[] writes = {0};
    store.guard(
        WriteGuard.of(former)
            .and((step, path) -> {
              if (step.equals("write") && writes[0]++ == 3) {
                ServerGenerations.claim(folder, 1, "successor", 9);
              }
            }));
    assertThatThrownBy(() -> store.write(checkpoint(5)))
        .isInstanceOf(ServerGenerations.SupersededException.class);
    assertThat(writes[0]).isGreaterThan(3);
    assertThat(store.list()).isEmpty();
  }

  @Test
  void shouldKeepCheckpointsIntactWithTwoConcurrentWriters() throws Exception {
    // No claims, as with two processes of an older release: their files must not mix.
    CheckpointStore one = new CheckpointStore(folder, 100);
    CheckpointStore other = new CheckpointStore(folder, 100);
    try (ExecutorService both = Executors.newFixedThreadPool(2)) {
      Future<?> odd =
          both.submit(() -> {
            for (long version = 1; version < 40; version += 2) {
              one.write(checkpoint(version));
            }
            return null;
          });
      for (long version = 2; version < 40; version += 2) {
        try {
          other.write(checkpoint(version));
        } catch (IOException e) {
          // The other writer deleted this partial checkpoint, or a leftover vanished first.
          // The write may fail, but must never publish a partial checkpoint.
          assertThat(e).hasMessageContaining("-version-");
        }
      }
      try {
        odd.get();
      } catch (java.util.concurrent.ExecutionException e) {
        assertThat(e).hasMessageContaining("-version-");
      }
    }
    for (Path path : one.list()) {
      assertThat(CheckpointStore.verify(path).ok()).as(path.toString()).isTrue();
    }
    assertThat(one.list()).isNotEmpty();
  }

  @Test
  void shouldLetASuccessorReuseTheNameOfASupersededCheckpoint() throws IOException {
    CheckpointStore store = new CheckpointStore(folder, 3);
    store.write(checkpoint(4));
    store.setAside(store.latest().checkpoint());
    store.write(checkpoint(4));
    assertThat(store.latest().checkpoint().version()).isEqualTo(4);
    assertThat(folder.resolve("superseded-version-00000004-1")).isDirectory();
  }
}
