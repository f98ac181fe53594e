package org.estafette.training.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.format.download.Retries;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Notices;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How files come into a node's cache, and leave it. */
@Timeout(60)
final class FileCacheTest {
  private static final int SIZE = 300_000;

  @TempDir Path dir;
  private TwoDisks disks;

  @BeforeEach
  void make() throws IOException {
    disks = new TwoDisks(dir);
    System.setProperty("ESTAFETTE_CACHE", dir.resolve("digests").toString());
  }

  @AfterEach
  void restore() {
    System.clearProperty("ESTAFETTE_CACHE");
  }

  private TwoDisks.Run run(int number) throws IOException {
    TwoDisks.noise(disks.a.resolve(number + ".txt"), SIZE, number);
    return disks.run("data.path", "@/" + number + ".txt");
  }

  private static Path data(NodeFiles files) {
    return Path.of(files.config().data().path());
  }

  private void assertFetches(TwoDisks.Run run) throws IOException {
    assertThat(data(run.join())).hasSameBinaryContentAs(Path.of(run.config.data().path()));
  }

  private static InputStream first(int bytes, InputStream in) throws IOException {
    try (in) {
      return new ByteArrayInputStream(in.readNBytes(bytes));
    }
  }

  /** Leaves a third of the file, as a node does that is killed. */
  private void breakOff(TwoDisks.Run run) {
    disks.link = (in, from) -> first(from == 0 ? SIZE / 3 : 0, in);
    disks.patience = Duration.ZERO;
    assertThatThrownBy(run::join).isInstanceOf(IOException.class);
    disks.link = (in, from) -> in;
  }

  @Test
  void shouldSendNothingTwiceOverALinkThatKeepsBreaking() throws IOException {
    disks.link = (in, from) -> first(70_000, in);
    assertFetches(run(1));
    assertThat(disks.sent).hasValue(SIZE);
  }

  @Test
  void shouldGoOnWhereAnEarlierNodeStopped() throws IOException {
    TwoDisks.Run run = run(1);
    breakOff(run);
    assertFetches(run);
    assertThat(disks.sent).hasValue(SIZE);
  }

  @Test
  void shouldBeginAgainIfWhatWasLeftIsDamaged() throws IOException {
    TwoDisks.Run run = run(1);
    breakOff(run);
    TwoDisks.noise(disks.cache().entry(run.listed().get(Part.DATA)).partial(0), SIZE / 3, 9);
    assertFetches(run);
  }

  @Test
  void shouldNeverUseOtherBytesThanTheListedOnes() throws IOException {
    TwoDisks.Run run = run(1);
    disks.link =
        (in, from) -> {
          in.close();
          return new ByteArrayInputStream(new byte[3 * SIZE]);
        };
    assertThatThrownBy(run::join).hasMessageContaining("1.txt of the run's data arrived twice");
    assertThat(disks.sent).hasValue(2 * SIZE);
    assertThat(disks.cache().entry(run.listed().get(Part.DATA)).fetchedBytes()).isZero();
  }

  @Test
  void shouldNotAskAgainAfterARefusal() throws IOException {
    TwoDisks.Run run = run(1);
    disks.patience = Duration.ofDays(1);
    disks.link =
        (in, from) -> {
          in.close();
          throw new ProtocolException("revoked");
        };
    assertThatThrownBy(run::join).hasMessage("revoked");
  }

  @Test
  void shouldFetchAgainWhatWasChangedInTheCache() throws IOException {
    TwoDisks.Run run = run(1);
    Path cached = TwoDisks.noise(data(run.join()), SIZE, 9);
    Files.setLastModifiedTime(cached, FileTime.fromMillis(1000));
    assertFetches(run);
  }

  @Test
  void shouldFetchOnceForTwoNodesAndLetEitherBeInterrupted() throws Exception {
    TwoDisks.Run run = run(1);
    CountDownLatch stalled = new CountDownLatch(1);
    disks.link =
        (in, from) -> {
          if (from > 0 && stalled.getCount() > 0) {
            stalled.countDown();
            in.close();
            Retries.sleep(Duration.ofDays(1));
          }
          return first(SIZE / 2, in);
        };
    List<FutureTask<NodeFiles>> nodes = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      nodes.add(new FutureTask<>(run::join));
      threads.add(Thread.ofPlatform().start(nodes.getLast()));
      stalled.await();
    }
    await().until(() -> disks.notices.stream().filter(n -> n.contains("waiting for")).count() == 2);
    for (int waitingThenFetching : new int[] {1, 0}) {
      threads.get(waitingThenFetching).interrupt();
      assertThatThrownBy(nodes.get(waitingThenFetching)::get)
          .hasCauseInstanceOf(InterruptedIOException.class);
    }
    assertThat(data(nodes.get(2).get())).hasSameBinaryContentAs(disks.a.resolve("1.txt"));
    assertThat(disks.sent).hasValue(SIZE);
  }

  /** Fetches a run's data, and leaves it as if it was last used at that second. */
  private Path useAt(int second, TwoDisks.Run run) throws IOException {
    NodeFiles files = run.join();
    files.release().run();
    Path entry = disks.cache().entry(run.listed().get(Part.DATA)).folder();
    Files.setLastModifiedTime(entry.resolve("size"), FileTime.fromMillis(1000L * second));
    return data(files);
  }

  @Test
  void shouldRemoveWhatWasUsedLongestAgoButNothingInUse() throws IOException {
    disks.bound = 2 * SIZE;
    TwoDisks.Run first = run(1);
    Path one = useAt(1, first);
    Path two = useAt(2, run(2));
    first.join().release().run();
    NodeFiles three = run(3).join();
    assertThat(one).exists();
    assertThat(two).doesNotExist();

    NodeFiles again = first.join();
    TwoDisks.Run fourth = run(4);
    assertThatThrownBy(fourth::join)
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("other nodes use 600 kB", "files.cache-size = 600 kB");
    again.release().run();
    assertFetches(fourth);
    assertThat(one).doesNotExist();
    assertThat(data(three)).exists();
  }

  @Test
  void shouldRefuseAtOnceWhatFitsNeitherTheBoundNorTheDiskAndRemoveNothing() throws IOException {
    Path old = useAt(1, run(1));
    TwoDisks.noise(disks.a.resolve("large.txt"), 2 * SIZE, 2);
    TwoDisks.Run large = disks.run("data.path", "@/large.txt");
    disks.sent.set(0);
    disks.bound = SIZE;
    assertThatThrownBy(large::join).hasMessageContaining("--set files.cache-size=1GB");
    disks.bound = 10 * SIZE;
    disks.free = SIZE - 1000;
    assertThatThrownBy(large::join).hasMessageContainingAll("room for 599 kB", "ESTAFETTE_CACHE");
    assertThat(disks.sent).hasValue(0);
    assertThat(old).exists();

    disks.free = SIZE;
    assertFetches(large);
    assertThat(old).doesNotExist();
  }

  @Test
  void shouldSayWhatToDoIfTheCacheCannotBeWritten() throws IOException {
    Files.writeString(disks.b.resolve("cache"), "a file");
    assertThatThrownBy(run(1)::join).hasMessageContaining("set ESTAFETTE_CACHE to a folder");
  }

  @Test
  void shouldReadALargeFolderOfSmallFilesOnlyOnce() throws IOException {
    List<String> names = List.of("1", "2");
    for (String name : names) {
      Path file = Files.write(disks.b.resolve(name), new byte[(int) KnownDigests.LARGE / 2]);
      Files.setLastModifiedTime(file, FileTime.fromMillis(1000));
    }
    AtomicLong read = new AtomicLong();
    String digest = LocalFiles.of(disks.b, names).digest(read::addAndGet);
    assertThat(LocalFiles.of(disks.b, names).digest(read::addAndGet)).isEqualTo(digest);
    assertThat(read).hasValue(KnownDigests.LARGE);

    TwoDisks.noise(disks.b.resolve("1"), (int) KnownDigests.LARGE / 2, 1);
    assertThat(LocalFiles.of(disks.b, names).digest(read::addAndGet)).isNotEqualTo(digest);
  }

  @Test
  void shouldTellOfAnHourInFewLines() {
    AtomicLong clock = new AtomicLong();
    FetchProgress progress =
        new FetchProgress(
            "the model", 9_000_000_000L, 0, Notices.asLines(disks.notices::add), clock::get);
    progress.begin();
    for (int second = 0; second < 3600; second++) {
      clock.addAndGet(1_000_000_000);
      progress.add(2_500_000);
    }
    progress.end();
    assertThat(disks.notices)
        .hasSizeLessThan(22)
        .startsWith(
            "fetching  the model from the coordinator: 9.0 GB",
            "fetching  the model: 0 % of 9.0 GB at 2.5 MB/s, 60 min left")
        .endsWith("fetched   the model: 9.0 GB in 60 min, 2.5 MB/s");
  }
}
