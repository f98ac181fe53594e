package org.estafette.format.data.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.format.data.corpus.TextPart;
import org.estafette.format.data.folder.DocumentCandidate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenCacheTest {
  @TempDir Path folder;

  private final AtomicInteger made = new AtomicInteger();

  @Test
  void shouldBeCreatedOnceForConcurrentCallers() throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      Callable<TokenCorpus> get = () -> cache().get("a", "", this::make);
      for (Future<TokenCorpus> one : threads.invokeAll(List.of(get, get, get, get))) {
        assertThat(one.get().training().length()).isEqualTo(10_000);
      }
    }
    assertThat(made).hasValue(1);
    assertThat(names()).isEqualTo("a");
  }

  @Test
  void shouldRemovePartialEntriesAfterAFailureOrCrash() throws IOException {
    assertThatThrownBy(() ->
            cache()
                .get(
                    "a",
                    "",
                    into -> {
                      Files.writeString(into.resolve("training.bin"), "half");
                      throw new IOException("No space left on device");
                    }))
        .hasMessage("No space left on device");
    assertThat(names()).isEqualTo("a.lock");
    Files.createDirectories(folder.resolve("a.part-1/deep"));
    Files.createDirectories(folder.resolve("b.part-1"));
    cache().get("a", "", this::make);
    assertThat(names()).isEqualTo("a b.part-1");
  }

  @Test
  void shouldKeepWhatAnotherHostIsWritingUntilItIsOld() throws IOException {
    String ofOtherHost = "a.part-" + "0".repeat(32) + "-";
    Files.createDirectories(folder.resolve(ofOtherHost + 1));
    Files.setLastModifiedTime(
        Files.createDirectories(folder.resolve(ofOtherHost + 2)), FileTime.fromMillis(0));
    cache().get("a", "", this::make);
    assertThat(names()).isEqualTo("a " + ofOtherHost + 1);
  }

  @Test
  void shouldKeepAnEntryThatAnotherHostHasFinishedFirst() throws IOException {
    Path theirs = folder.resolve("a/theirs");
    cache()
        .get(
            "a",
            "",
            into -> {
              make(into);
              make(Files.createDirectory(theirs.getParent()));
              Files.createFile(theirs);
            });
    assertThat(theirs).exists();
    assertThat(names()).isEqualTo("a");
  }

  @Test
  void shouldRebuildAnIncompleteEntry() throws IOException {
    cache().get("a", "", this::make);
    cache().get("a", "", this::make);
    assertThat(made).hasValue(1);
    try (FileChannel file =
        FileChannel.open(folder.resolve("a/training.bin"), StandardOpenOption.WRITE)) {
      file.truncate(100);
    }
    assertThat(cache().get("a", "", this::make).training().length()).isEqualTo(10_000);
    assertThat(made).hasValue(2);
  }

  @Test
  void shouldStoreTokensAndTheirBlocks() throws IOException {
    TokenCorpus corpus = cache().get("a", "", this::make);
    int[] tokens = new int[10_000];
    corpus.training().copy(0, tokens.length, tokens, 0);
    assertThat(tokens).isEqualTo(IntStream.range(0, 10_000).toArray());
    assertThat(corpus.blocks()).containsExactly(0, 6000);
    assertThat(corpus.sources()).containsExactly("one", "two");
    assertThat(corpus.sourceOf()).containsExactly(0, 1);
    assertThat(corpus.validation().length()).isEqualTo(3);
    assertThat(corpus.validationBytes()).isEqualTo(7);
  }

  private TokenCache cache() {
    return new TokenCache(folder, null, notice -> {});
  }

  private void make(Path into) throws IOException {
    made.incrementAndGet();
    try (TokenFolder tokens = new TokenFolder(into, 70_000, TokenBlocks.of(4096))) {
      tokens.add(IntStream.range(0, 6000).toArray(), part("one", true));
      tokens.add(IntStream.range(6000, 10_000).toArray(), part("two", true));
      tokens.add(new int[] {1, 2, 69_999}, part("two", false));
      tokens.finish(TokenTrace.UNKNOWN);
    }
  }

  private static TextPart part(String source, boolean training) {
    DocumentCandidate file =
        new DocumentCandidate(source, 7, 0, () -> new byte[7], InputStream::nullInputStream);
    return new TextPart(new byte[7], training, new TextPart.Origin(file, source, 1), 0, true);
  }

  private String names() throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.map(p -> p.getFileName().toString()).sorted().collect(Collectors.joining(" "));
    }
  }
}
