package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Example;
import org.estafette.format.chat.EncodedRecord.Fate;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.notice.Topic;

/** Counts records by what becomes of them, and their tokens. */
public final class ChatTally {
  private final int context;
  private final Map<Fate, Integer> counts = new EnumMap<>(Fate.class);
  private final Map<Fate, String> firstPlaces = new EnumMap<>(Fate.class);
  private int[] lengths = new int[1024];
  private int records;
  private int sources;
  private long source = -1;
  private long tokens;
  private long counted;

  public ChatTally(int context) {
    this.context = context;
  }

  /** Counts a record, and returns its examples as they are trained on; none if it is left out. */
  public List<Example> add(EncodedRecord record) {
    Fate fate = record.fate(context);
    counts.merge(fate, 1, Integer::sum);
    firstPlaces.putIfAbsent(fate, record.place());
    if (records == lengths.length) {
      lengths = Arrays.copyOf(lengths, 2 * records);
    }
    lengths[records++] = record.length();
    sources += record.record() == source ? 0 : 1;
    source = record.record();
    List<Example> kept = fate == Fate.WHOLE || fate == Fate.CUT ? record.cut(context) : List.of();
    for (Example example : kept) {
      tokens += example.length();
      counted += example.counted();
    }
    return kept;
  }

  /** Examples or pairs, with those that are left out. */
  public int records() {
    return records;
  }

  /** The number of records in the files that the examples come from. */
  public int sources() {
    return sources;
  }

  public int count(Fate fate) {
    return counts.getOrDefault(fate, 0);
  }

  /** The records that give no example. */
  public int leftOut() {
    return count(Fate.TOO_LONG) + count(Fate.NOTHING_TO_LEARN) + count(Fate.ALIKE);
  }

  /** Tokens of the examples that are kept. */
  public long tokens() {
    return tokens;
  }

  /** The kept tokens that count in the loss. */
  public long counted() {
    return counted;
  }

  /** The length that this share of the records does not exceed before it is cut. */
  public int length(double share) {
    int[] sorted = IntStream.of(lengths).limit(records).sorted().toArray();
    return records == 0 ? 0 : sorted[Math.max(0, (int) Math.ceil(share * records) - 1)];
  }

  /** A line for each kind of record that is not trained on as it is. */
  public List<Notice> notices() {
    List<Notice> lines = new ArrayList<>();
    String tooLong = Texts.format("the context of %,d tokens (model.context)", context);
    add(Fate.CUT, "cut", "to " + tooLong, lines);
    add(Fate.TOO_LONG, "left out", "whose answer begins beyond " + tooLong, lines);
    add(Fate.NOTHING_TO_LEARN, "left out", "with nothing to learn", lines);
    add(Fate.ALIKE, "left out", "whose two answers are the same within " + tooLong, lines);
    return lines;
  }

  private void add(Fate fate, String done, String why, List<Notice> lines) {
    if (count(fate) > 0) {
      lines.add(
          Notice.caution(
                  Texts.format(
                      "%s %,d of %,d examples %s; the first is in %s",
                      done, count(fate), records, why, firstPlaces.get(fate)))
              .about(fate == Fate.CUT ? Topic.GENERAL : Topic.SKIPPED_RECORDS));
    }
  }
}
