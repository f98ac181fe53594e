package org.estafette.format.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.estafette.format.data.stream.ParquetRanges;
import org.estafette.format.download.Retries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file of pyarrow with 130 row groups of two numbered rows. Most of it is its footer. */
@Timeout(60)
final class ParquetRangesTest {
  private final byte[] content;

  ParquetRangesTest() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/data/groups.parquet")) {
      content = Objects.requireNonNull(in).readAllBytes();
    }
  }

  /**
   * @param before sees each request
   */
  private RangeFile file(String name, RangeFile.Ranges before) {
    return new RangeFile(
        name,
        content.length,
        0,
        DataFile.PARQUET,
        (from, length) -> {
          var _ = before.read(from, length);
          return Arrays.copyOfRange(content, (int) from, (int) from + length);
        });
  }

  private static List<Integer> rows(ParquetRanges ranges, RangeFile file, int piece, int pieces)
      throws IOException {
    List<Integer> numbers = new ArrayList<>();
    try (Records rows = ranges.piece(file, piece, pieces).open(Set.of("text"), false)) {
      while (rows.next()) {
        numbers.add(Integer.valueOf(rows.text("text").replaceAll("\\D", "")));
      }
    }
    return numbers;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 140})
  void piecesThatJumpBetweenFilesShouldNotFetchTheirFootersAgain(int pieces) throws IOException {
    AtomicLong bytes = new AtomicLong();
    RangeFile.Ranges count =
        (_, length) -> {
          bytes.addAndGet(length);
          return content;
        };
    ParquetRanges withoutRoom = new ParquetRanges(0);
    for (int piece = 0; piece < pieces; piece++) {
      List<Integer> expected =
          IntStream.range(130 * piece / pieces * 2, 130 * (piece + 1) / pieces * 2)
              .boxed()
              .toList();
      assertThat(rows(withoutRoom, file("a", count), piece, pieces)).isEqualTo(expected);
      assertThat(rows(withoutRoom, file("b", count), piece, pieces)).isEqualTo(expected);
    }
    // A footer comes once as a whole, and once in parts.
    assertThat(bytes.get()).isLessThan(2 * 2L * content.length);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void anOutageAtAnyRequestShouldNotPassForDamage(int failing) {
    AtomicInteger requests = new AtomicInteger();
    RangeFile file =
        file(
            "a",
            (_, _) -> {
              if (requests.incrementAndGet() >= failing) {
                throw new IOException("no answer");
              }
              return content;
            });
    assertThatThrownBy(() -> rows(new ParquetRanges(), file, 3, 7))
        .hasMessage("cannot read data a: no answer")
        .matches(e -> RangeFile.Outage.behind(e) != null);
  }

  @Test
  void aDamagedFooterShouldBeCalledSo() {
    Arrays.fill(content, content.length - 5000, content.length - 8, (byte) -1);
    assertThatThrownBy(() -> rows(new ParquetRanges(), file("a", (_, _) -> content), 0, 7))
        .hasMessageContaining("is damaged")
        .matches(e -> RangeFile.Outage.behind(e) == null);
  }

  @Test
  void anInterruptShouldEndTheWaitForRowsAndNotPassForTheirEnd() throws Exception {
    CountDownLatch waiting = new CountDownLatch(1);
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    RangeFile file =
        file(
            "a",
            (from, _) -> {
              if (from < 5000) {
                waiting.countDown();
                try {
                  Retries.sleep(Duration.ofMinutes(2));
                } finally {
                  ended.complete(true);
                }
              }
              return content;
            });
    FutureTask<List<Integer>> read = new FutureTask<>(() -> rows(new ParquetRanges(), file, 0, 7));
    Thread reader = Thread.ofPlatform().daemon().start(read);
    waiting.await();
    reader.interrupt();
    assertThatThrownBy(read::get).matches(e -> RangeFile.Outage.behind(e) != null);
    assertThat(ended.get()).isTrue();
  }
}
