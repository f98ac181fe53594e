package org.estafette.algorithm.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Which windows of its sources a run has trained on. Unlike the numbers of samples, this holds
 * whatever the weights, the batch and the other sources are.
 *
 * @param sample the sample of the run with which it goes on from here
 * @param sources in the order of the run's paths, and then those that it had earlier; empty at the
 *     beginning of a run
 */
public record StreamPosition(long sample, List<Source> sources) {
  public static final StreamPosition START = new StreamPosition(0, List.of());

  /** The numbers from {@code from} to just before {@code to}. */
  public record Span(long from, long to) {
    long count() {
      return to - from;
    }
  }

  /** How the windows of a source are numbered; see {@link BlockWindows}. */
  public enum Numbering {
    COUNTED,
    ESTIMATED,
    COUNTED_LATER
  }

  /**
   * The position in one source.
   *
   * @param identity see {@link CorpusBlocks#identity}
   * @param key decides the order of its blocks and windows
   * @param length the tokens of a window
   * @param passes those that are complete
   * @param used the numbers that the present pass has taken, in ascending order
   */
  public record Source(
      String identity, long key, int length, Numbering numbering, long passes, List<Span> used) {
    private boolean hasBegun() {
      return passes > 0 || !used.isEmpty();
    }

    /** An untouched source is numbered as if it had been counted from the beginning. */
    Source counted() {
      Numbering next =
          numbering == Numbering.COUNTED || !hasBegun()
              ? Numbering.COUNTED
              : Numbering.COUNTED_LATER;
      return new Source(identity, key, length, next, passes, used);
    }

    private String encode() {
      return Texts.format(
          "%s:%s:%d:%s:%d:%s",
          identity,
          Long.toHexString(key),
          length,
          numbering.name().toLowerCase(Locale.ROOT),
          passes,
          used.stream().map(span -> span.from + "-" + span.to).collect(Collectors.joining(",")));
    }

    private static Source parse(String text) {
      String[] fields = text.split(":", -1);
      List<Span> used = new ArrayList<>();
      long end = 0;
      for (String span : fields[5].isEmpty() ? new String[0] : fields[5].split(",", -1)) {
        String[] ends = span.split("-", 2);
        long from = atLeast(end, ends[0]);
        end = atLeast(from, ends[1]);
        used.add(new Span(from, end));
      }
      return new Source(
          fields[0],
          Long.parseUnsignedLong(fields[1], 16),
          Math.toIntExact(atLeast(1, fields[2])),
          Numbering.valueOf(fields[3].toUpperCase(Locale.ROOT)),
          atLeast(0, fields[4]),
          used);
    }
  }

  /** Whether any of that source has been used. */
  public boolean hasBegun(int source) {
    return source < sources.size() && sources.get(source).hasBegun();
  }

  /** Whether it needs the true size of every block of that source. */
  public boolean needsCount(int source) {
    return source < sources.size() && sources.get(source).numbering() != Numbering.ESTIMATED;
  }

  /** As text for a configuration or a checkpoint; empty for {@link #START}. */
  public String encode() {
    return equals(START)
        ? ""
        : Stream.concat(Stream.of(String.valueOf(sample)), sources.stream().map(Source::encode))
            .collect(Collectors.joining(" "));
  }

  /**
   * Reads what {@link #encode} has written.
   *
   * @throws IllegalArgumentException if it is something else
   */
  public static StreamPosition parse(String text) {
    if (text.isEmpty()) {
      return START;
    }
    List<String> words = List.of(text.split(" ", -1));
    try {
      return new StreamPosition(
          atLeast(0, words.getFirst()), words.stream().skip(1).map(Source::parse).toList());
    } catch (IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "data.position is damaged (expected the text that the run has written); remove it, and a"
              + " resume takes the position from the checkpoint",
          e);
    }
  }

  private static long atLeast(long least, String text) {
    long number = Long.parseLong(text);
    Require.argument(number >= least, "%s (expected at least %s)", number, least);
    return number;
  }
}
