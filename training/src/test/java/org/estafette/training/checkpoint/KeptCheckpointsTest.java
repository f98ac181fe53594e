package org.estafette.training.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.training.checkpoint.Fixtures.checkpoint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheFiles;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.section.CheckpointSection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which checkpoints stay, and what gives way to a new one on a small disk. */
final class KeptCheckpointsTest {
  @TempDir Path dir;
  private long capacity = Long.MAX_VALUE / 2;

  /** Under a quota, the file system reports room that cannot be used. */
  private boolean quota;

  private long free() {
    return capacity - CacheFiles.bytesBelow(dir);
  }

  private CheckpointStore store(String name, int keep) throws IOException {
    Cache.Disk disk = _ -> quota ? 1L << 40 : Math.max(1, free());
    return new CheckpointStore(
        dir.resolve(name),
        keep,
        (step, _) -> {
          if (step == CrashPoints.Step.FORCE && free() < 0) {
            throw new IOException(quota ? "Disk quota exceeded" : "No space left on device");
          }
        },
        () -> new Cache(dir.resolve("cache"), OptionalLong.empty(), disk));
  }

  private static List<Long> versions(CheckpointStore store) throws IOException {
    return store.list().stream().map(path -> CheckpointStore.verify(path).version()).toList();
  }

  @Test
  void olderOnesShouldReachFromMinutesToDaysAllThroughAWeek() {
    List<Long> older = new ArrayList<>();
    for (long now = 4; now <= 7 * 24 * 60; now++) {
      older.addFirst(now - 3);
      if (older.size() > 6) {
        older.remove(Thinning.leastMissed(older, now - 2, now));
      }
      if (now > 100) {
        long age = 2;
        for (long version : older) {
          assertThat(now - version).as("at %d: %s", now, older).isLessThan(16 * age);
          age = now - version;
        }
        assertThat(age).as("at %d: %s", now, older).isGreaterThan(now / 10);
      }
    }
  }

  @Test
  void aSparedOneShouldTakeThePlaceOfAnOlderOne() throws IOException {
    CheckpointStore store = store("checkpoints", 2);
    store.keepOlder(3);
    store.spare(() -> List.of(5L));
    for (int version = 1; version <= 20; version++) {
      store.write(checkpoint(version));
    }
    assertThat(versions(store)).hasSize(5).startsWith(20L, 19L).contains(5L);
  }

  @ParameterizedTest
  @CsvSource({
    "tokens, 100, 6",
    "checkpoint.keep, 3, 0",
    "checkpoint.keep, 1, 0",
    "checkpoint.older, 9, 9"
  })
  void aNumberToKeepThatTheUserHasSetShouldBoundTheDisk(String key, String value, int older) {
    CheckpointSection section = ConfigReader.read(null, Map.of(key, value)).output().checkpoint();
    assertThat(section.older()).isEqualTo(older);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCacheShouldGiveWayFirstAndThenTheOlderOnes(boolean underQuota) throws IOException {
    quota = underQuota;
    CheckpointStore store = store("checkpoints", 2);
    store.keepOlder(6);
    store.spare(() -> List.of(11L));
    long size = CacheFiles.bytesBelow(store.write(checkpoint(11)));
    Path base =
        Files.createDirectories(dir.resolve("cache/bases")).resolve("1".repeat(32) + ".q4_0");
    Files.write(base, new byte[(int) (4 * size)]);
    capacity = 15 * size / 2;
    for (int version = 12; version <= 15; version++) {
      store.write(checkpoint(version));
    }
    assertThat(base).doesNotExist();
    assertThat(versions(store)).hasSize(5);

    capacity = 7 * size / 2;
    store.write(checkpoint(16));
    assertThat(versions(store)).containsExactly(16L, 15L, 11L);

    capacity = 5 * size / 2;
    assertThatThrownBy(() -> store.write(checkpoint(17))).isInstanceOf(IOException.class);
    assertThat(versions(store)).as("the newest and the spared one").containsExactly(16L, 11L);
  }

  @Test
  void olderOnesShouldGiveWayToTheBestOne() throws IOException {
    CheckpointStore store = store("checkpoints", 1);
    store.keepOlder(6);
    store.write(checkpoint(1));
    store.write(checkpoint(2));
    capacity = CacheFiles.bytesBelow(dir) + 10;
    CheckpointStore best = store("best", 1);
    best.takeRoomFrom(store);
    best.replaceAll(checkpoint(3));
    assertThat(versions(store)).containsExactly(2L);
  }
}
