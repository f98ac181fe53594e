package org.estafette.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.estafette.cache.Cache.Claim;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cache with the many blocks that a long run leaves. */
@Timeout(60)
final class CrowdedCacheTest {
  private static final int SIZE = 100;

  @TempDir Path dir;
  private int made;

  private Cache cache(String name, int blocks) {
    return new Cache(dir.resolve(name), OptionalLong.of((long) blocks * SIZE), _ -> 0);
  }

  private Path next(Cache cache) throws IOException {
    Path blocks = Files.createDirectories(cache.folder().resolve("blocks"));
    return blocks.resolve(String.format(Locale.ROOT, "%020x", made++));
  }

  /** As release 0.7.0 leaves them, and older than any that is added. Returns the oldest. */
  private Path crowd(Cache cache, int blocks) throws IOException {
    Path entry = dir;
    for (int i = blocks; i > 0; i--) {
      entry = Files.createDirectory(next(cache));
      Files.write(entry.resolve("training.bin"), new byte[SIZE]);
      Path notes =
          Files.createDirectories(new CacheEntry(CacheKind.TOKENS, entry).notes().folder());
      Files.writeString(notes.resolve("about"), Claim.BLOCK);
      Path size = Files.writeString(notes.resolve("size"), "" + SIZE);
      Files.setLastModifiedTime(size, FileTime.fromMillis(1000L * i));
    }
    return entry;
  }

  private static Runnable use(Cache cache, Path entry) throws IOException {
    Claim claim = new Claim(new CacheEntry(CacheKind.TOKENS, entry), SIZE, Claim.BLOCK);
    return cache.reserve(List.of(claim), _ -> {});
  }

  private Path add(Cache cache) throws IOException {
    Path entry = next(cache);
    Runnable release = use(cache, entry);
    CacheFiles.makeOnce(
        entry,
        Files::exists,
        () -> {},
        _ ->
            CacheFiles.writeFolder(
                entry,
                Files::exists,
                part -> Files.write(part.resolve("training.bin"), new byte[SIZE])));
    cache.trim(entry.getParent(), _ -> {});
    release.run();
    return entry;
  }

  private static void awaitCensus() throws InterruptedException {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().equals("estafette-cache-census")) {
        thread.join();
      }
    }
  }

  /** Each look at a file allocates, so that counts the work without a clock. */
  private long workOfBlocksAtTheLimit(int blocks) throws Exception {
    Cache cache = cache("of-" + blocks, blocks);
    crowd(cache, blocks);
    add(cache);
    awaitCensus();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 64; i++) {
      add(cache);
    }
    long work = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(cache.list()).hasSize(blocks);
    return work;
  }

  @Test
  void aBlockShouldCostTheSameAmongTenTimesAsMany() throws Exception {
    long few = workOfBlocksAtTheLimit(100);
    assertThat(workOfBlocksAtTheLimit(1000)).isLessThan((long) (1.2 * few));
  }

  @Test
  void whatAnEarlierReleaseHasLeftShouldBeCutToTheBoundOldestFirst() throws Exception {
    Cache cache = cache("cache", 280);
    Path oldest = crowd(cache, 300);
    Path own = add(cache);
    awaitCensus();
    assertThat(cache.list()).hasSize(280);
    assertThat(oldest).doesNotExist();
    assertThat(own).exists();
  }

  @Test
  void twoProcessesShouldShareTheBoundAndSeeEachOthersUse() throws IOException {
    Cache one = cache("cache", 100);
    // Under another name, it knows nothing of what the first does.
    Cache other = cache("cache/.", 100);
    Path oldest = crowd(one, 100);
    Path held = oldest.resolveSibling(String.format(Locale.ROOT, "%020x", 90));
    Runnable release = use(other, held);
    Files.setLastModifiedTime(
        held.resolveSibling(".notes/" + held.getFileName() + "/size"), FileTime.fromMillis(10_000));
    Path usedAgain = oldest.resolveSibling(String.format(Locale.ROOT, "%020x", 80));
    add(one);
    use(other, usedAgain).run();
    for (int i = 0; i < 30; i++) {
      add(one);
      add(other);
    }
    assertThat(one.list()).hasSizeBetween(100, 103);
    assertThat(List.of(held, usedAgain)).allMatch(Files::exists);
    release.run();
  }

  @Test
  void blocksShouldLeaveAQuarterOfASmallDisk() throws IOException {
    Path blocks = dir.resolve("cache/blocks");
    Cache.Disk disk =
        _ ->
            20 * SIZE
                - CacheFiles.children(blocks).stream()
                    .mapToLong(entry -> CacheFiles.bytesBelow(entry.resolve("training.bin")))
                    .sum();
    Cache cache = new Cache(dir.resolve("cache"), OptionalLong.empty(), disk);
    for (int i = 0; i < 30; i++) {
      add(cache);
    }
    assertThat(cache.list()).hasSize(15);
    cache.leaveRoom(dir.resolve("runs/new"), 12 * SIZE, 1000 * SIZE);
    assertThat(cache.list()).as("half of what is left").hasSize(4);
  }
}
