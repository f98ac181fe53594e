package org.estafette.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.estafette.cache.Cache.Claim;
import org.estafette.cache.Cache.Cleaned;
import org.estafette.cache.Cache.Listed;
import org.estafette.notice.Notices;
import org.estafette.platform.Flock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Entries of all kinds share one bound. Files that a test writes are as releases left them. */
@Timeout(60)
final class CacheTest {
  private static final int SIZE = 1000;

  @TempDir Path dir;
  private final List<String> notices = new ArrayList<>();
  private long free;

  /** The folder that is on another disk than the rest. */
  private String elsewhere = "runs";

  private final Properties before = (Properties) System.getProperties().clone();

  @BeforeEach
  void unpackIntoTheCache() {
    System.setProperty(UserCache.PROGRAMS_PROPERTY, dir.resolve("cache").toString());
  }

  @AfterEach
  void restore() {
    System.getProperties().compute(UserCache.PROGRAMS_PROPERTY, (key, _) -> before.get(key));
  }

  private Cache cache(long bound) {
    Cache.Disk disks =
        new Cache.Disk() {
          @Override
          public long free(Path folder) {
            return free;
          }

          @Override
          public Object store(Path folder) throws IOException {
            return folder.toRealPath().startsWith(dir.toRealPath().resolve(elsewhere));
          }
        };
    return new Cache(dir.resolve("cache"), OptionalLong.of(bound), disks);
  }

  /** A file below the test's folder that was last used at that second. */
  private Path file(String name, int second) throws IOException {
    Path file = dir.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, new byte[SIZE]);
    FileTime time = FileTime.fromMillis(1000L * second);
    Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(time, time, null);
    return file;
  }

  private static String base(int digit) {
    return "cache/bases/" + String.valueOf(digit).repeat(32) + ".q4_0";
  }

  private Claim claim(CacheKind kind, String name, long bytes) {
    return new Claim(new CacheEntry(kind, dir.resolve(name)), bytes, "mine");
  }

  private Runnable add(Cache cache, int digit, long bytes) throws IOException {
    Runnable release =
        cache.reserve(
            List.of(claim(CacheKind.BASE, base(digit), bytes)), Notices.asLines(notices::add));
    CacheFiles.write(dir.resolve(base(digit)), part -> Files.write(part, new byte[(int) bytes]));
    return release;
  }

  private Path fetched(int digit, int second) throws IOException {
    String entry = "cache/files/" + String.valueOf(digit).repeat(32);
    Files.writeString(file(entry + "/size", 0), "" + SIZE);
    Files.setLastModifiedTime(dir.resolve(entry + "/size"), FileTime.fromMillis(1000L * second));
    return file(entry + "/content/book.txt", second);
  }

  /** Tokens of an earlier release, in a folder in which a run of this one has looked for others. */
  private Path tokens(int second) throws IOException {
    Claim other = claim(CacheKind.TOKENS, "runs/tokens/" + "b".repeat(20), 0);
    cache(Long.MAX_VALUE).reserve(List.of(other), Notices.asLines(notices::add)).run();
    return file("runs/tokens/" + "a".repeat(20) + "/training.bin", second);
  }

  @Test
  void theEntriesThatWereUsedLongestAgoShouldGoWhateverTheirKind() throws IOException {
    Path digest = file("cache/digests/" + "d".repeat(32), 1);
    Path kernel = file("cache/toy/driver-13000/compiler-13/a.bin", 2);
    Files.setLastModifiedTime(
        dir.resolve("cache/toy/driver-13000/compiler-13"), FileTime.fromMillis(2000));
    List<Path> oldestFirst =
        List.of(
            kernel,
            tokens(3),
            file("cache/classes-opt-app-jdk-25.jsa", 4),
            fetched(1, 5),
            file("cache/onednn-3.11-1.5.13/libdnnl.so.3", 6),
            file(base(0), 7),
            file("cache/toy/toy-13.1/libtoy.so.13", 8));
    for (int i = 0; i < oldestFirst.size(); i++) {
      add(cache(8 * SIZE), i + 1, SIZE).run();
      assertThat(oldestFirst.stream().filter(Files::exists))
          .isEqualTo(oldestFirst.subList(i + 1, oldestFirst.size()));
    }
    assertThat(digest).exists();
    assertThat(notices).hasSize(7).allMatch(line -> line.startsWith("cache     removed 1 kB"));
  }

  @Test
  void whatIsInUseShouldStayAndMayExceedTheBound() throws IOException {
    Runnable first = add(cache(SIZE), 1, SIZE);
    Runnable large = add(cache(SIZE), 2, 5 * SIZE);
    assertThat(cache(SIZE).clean(_ -> true, Notices.asLines(notices::add)))
        .hasSize(2)
        .noneMatch(Cleaned::removed);
    large.run();
    cache(SIZE).trim(Notices.asLines(notices::add));
    assertThat(cache(SIZE).list()).extracting(Listed::bytes).containsExactly((long) SIZE);
    first.run();
    assertThat(cache(SIZE).clean(_ -> true, Notices.asLines(notices::add)))
        .singleElement()
        .matches(Cleaned::removed);
    assertThat(cache(SIZE).list()).isEmpty();
  }

  @Test
  void filesToFetchShouldOnlyBeRefusedForOtherFetchedFiles() throws IOException {
    Runnable base = add(cache(SIZE), 1, 5 * SIZE);
    Claim data = claim(CacheKind.FETCHED, "cache/files/" + "1".repeat(32), SIZE);
    Runnable fetching = cache(SIZE).reserve(List.of(data), Notices.asLines(notices::add));
    Claim more = claim(CacheKind.FETCHED, "cache/files/" + "2".repeat(32), 1);
    assertThatThrownBy(() -> cache(SIZE).reserve(List.of(more), Notices.asLines(notices::add)))
        .isInstanceOfSatisfying(
            NoRoomException.BeyondBound.class, e -> assertThat(e.busy).isEqualTo(SIZE));
    base.run();
    fetching.run();
  }

  @Test
  void aFullDiskShouldNotCostTheTokensOnAnother() throws IOException {
    Path tokens = tokens(1);
    Path fetched = fetched(1, 2);
    free = 1;
    assertThatThrownBy(() -> add(cache(100 * SIZE), 1, 2 * SIZE))
        .isInstanceOf(NoRoomException.BeyondDisk.class);
    assertThat(fetched).exists();
    add(cache(100 * SIZE), 1, SIZE).run();
    assertThat(fetched).doesNotExist();
    assertThat(tokens).exists();
  }

  @Test
  void aFullDiskForFetchedFilesShouldNotCostTheBasesOnAnother() throws IOException {
    elsewhere = "cache/files";
    Path base = file(base(1), 1);
    Path fetched = fetched(1, 2);
    free = 1;
    String name = "cache/files/" + "2".repeat(32);
    List<Claim> large = List.of(claim(CacheKind.FETCHED, name, 2 * SIZE));
    assertThatThrownBy(() -> cache(100 * SIZE).reserve(large, Notices.asLines(notices::add)))
        .isInstanceOf(NoRoomException.BeyondDisk.class);
    cache(100 * SIZE)
        .reserve(List.of(claim(CacheKind.FETCHED, name, SIZE)), Notices.asLines(notices::add))
        .run();
    assertThat(fetched).doesNotExist();
    assertThat(base).exists();
  }

  @Test
  void programsShouldBeTheUsersOwnInAFolderIntoWhichNoneAreUnpacked() throws IOException {
    System.setProperty(UserCache.PROGRAMS_PROPERTY, dir.toString());
    List<Path> own =
        List.of(
            file("cache/tokenizers-0.20.3/mine.so", 1),
            file("cache/toy/toy-12.4/libtoy.so.12", 1),
            file("cache/toy/driver-550/compiler-12/a.bin", 1),
            file("cache/classes-mine.jsa", 1));
    add(cache(0), 1, SIZE).run();
    assertThat(cache(0).clean(_ -> true, Notices.asLines(notices::add))).hasSize(1);
    assertThat(own).allMatch(Files::exists);
  }

  private Flock lockAsAnotherProcess() throws IOException {
    return CacheLock.await(Files.createDirectories(cache(0).fetched()).resolve("lock"), () -> {});
  }

  @Test
  @DisabledOnOs(OS.WINDOWS) // The use lasts, and its open file could not be deleted.
  void librariesShouldBeKeptWithoutTheLockIfAnotherProcessHoldsOnToIt() throws IOException {
    try (Flock _ = lockAsAnotherProcess()) {
      UserCache.keepLibraries(dir.resolve("cache/onednn-3"));
    }
    assertThat(cache(0).list()).singleElement().matches(Listed::inUse);
  }

  @Test
  void aWaitForTheLockShouldBeAnnounced() throws IOException {
    Flock other = lockAsAnotherProcess();
    cache(0)
        .trim(notice -> {
          notices.add(notice.line());
          other.close();
        });
    assertThat(notices).singleElement().asString().contains("waiting for another process");
  }

  @Test
  void aCommandWithoutARunShouldGoByTheLastRunOrRemoveNothing() throws IOException {
    Cache command = new Cache(dir.resolve("cache"), OptionalLong.empty(), _ -> 0);
    Path old = file(base(0), 1);
    add(command, 1, SIZE).run();
    add(cache(3 * SIZE), 2, SIZE).run();
    assertThat(old).exists();
    add(command, 3, SIZE).run();
    assertThat(old).doesNotExist();
    assertThat(command.bound()).hasValue(3 * SIZE);
  }

  @Test
  void aFileThatAnotherHostHasFinishedFirstShouldStay() throws IOException {
    Path file = dir.resolve(base(1));
    CacheFiles.write(
        file,
        Files::exists,
        part -> {
          Files.writeString(part, "ours");
          Files.writeString(file, "theirs");
        });
    assertThat(file).hasContent("theirs");
  }

  @Test
  void aPartShouldStayWhileItsLockIsTakenAndGoAfterwards() throws IOException {
    Path part = file(base(1) + ".part-1", 1);
    try (CacheLock _ = CacheLock.take(dir.resolve(base(1)), () -> {})) {
      assertThat(cache(0).clean(_ -> true, Notices.asLines(notices::add)))
          .singleElement()
          .matches(c -> c.listed().inUse());
    }
    cache(0).clean(_ -> true, Notices.asLines(notices::add));
    assertThat(part.getParent()).isEmptyDirectory();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aBaseThatAnEarlierReleaseHasMappedShouldStay() throws IOException {
    Path base = file(base(1), 1);
    try (Arena arena = Arena.ofConfined();
        FileChannel in = FileChannel.open(base)) {
      var _ = in.map(FileChannel.MapMode.READ_ONLY, 0, SIZE, arena);
      cache(0).trim(Notices.asLines(notices::add));
      assertThat(base).exists();
    }
    cache(0).trim(Notices.asLines(notices::add));
    assertThat(base).doesNotExist();
  }

  @Test
  void aUseShouldLastAsLongAsItsMappings() throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    List<MemorySegment> held = new ArrayList<>();
    held.add(Cache.arenaUntil(ended::countDown).allocate(8).asSlice(4));
    System.gc();
    assertThat(ended.await(50, TimeUnit.MILLISECONDS)).isFalse();
    held.clear();
    do {
      System.gc();
    } while (!ended.await(50, TimeUnit.MILLISECONDS));
  }

  @Test
  void filesOfOthersShouldStay() throws IOException {
    tokens(1);
    fetched(1, 1);
    List<Path> others = new ArrayList<>();
    for (String name :
        List.of(
            "cache/thesis.txt",
            "cache/peers/python/libpython.so",
            "cache/bases/mine.q4_0",
            "cache/digests/list.txt",
            "cache/jdks/" + "3".repeat(32) + "/bin/java",
            "cache/toy-12.4/libtoy.so.12",
            "cache/toy/onednn-3/libdnnl.so",
            "cache/tokenizers-0.40.0/mine.so/a.txt",
            "cache/files/" + "3".repeat(32) + "/content/mine.txt",
            "cache/tokenizers-0.40.0/README.md",
            "cache/token-folders/mine",
            "cache/files/" + "1".repeat(32) + "/mine.txt",
            "cache/files/" + "2".repeat(32) + "/mine.txt",
            "runs/tokens/mine/training.bin",
            "runs/tokens/" + "a".repeat(20) + "/mine.bin")) {
      others.add(file(name, 1));
    }
    others.add(Files.write(dir.resolve("cache/digests/" + "4".repeat(32)), new byte[10 * SIZE]));
    assertThat(cache(0).clean(_ -> true, Notices.asLines(notices::add)))
        .isNotEmpty()
        .allMatch(Cleaned::removed);
    assertThat(others).allMatch(Files::exists);
    assertThat(cache(0).list()).isEmpty();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS) // Making a link needs a privilege there.
  void nothingShouldBeCountedOrRemovedThroughALink() throws IOException {
    Path fetched = fetched(1, 1);
    tokens(1);
    Files.move(dir.resolve("runs"), dir.resolve("moved"));
    List<Path> outside =
        List.of(
            file("outside/content/a.txt", 1),
            file("outside/" + "1".repeat(32) + ".q4_0", 1),
            dir.resolve("moved/tokens/" + "a".repeat(20) + "/training.bin"));
    for (Path link :
        List.of(
            fetched.resolveSibling("link"),
            dir.resolve("cache/files/" + "2".repeat(32)),
            dir.resolve("cache/bases"))) {
      Files.createSymbolicLink(link, dir.resolve("outside"));
    }
    Files.createSymbolicLink(dir.resolve("runs"), dir.resolve("moved"));
    assertThat(cache(0).list()).extracting(Listed::bytes).containsExactly((long) SIZE);
    assertThat(cache(0).links()).containsExactly(dir.resolve("cache/bases"));
    cache(0).clean(_ -> true, Notices.asLines(notices::add));
    assertThat(fetched.getParent()).doesNotExist();
    assertThat(outside).allMatch(Files::exists);
  }

  @Test
  void aMissingCacheShouldBeEmptyAndStayMissing() throws IOException {
    assertThat(cache(0).list()).isEmpty();
    assertThat(cache(0).clean(_ -> true, Notices.asLines(notices::add))).isEmpty();
    assertThat(dir).isEmptyDirectory();
  }
}
