package org.estafette.format.data.hub;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.format.ModelFileException;

/**
 * A range of a split's records, as the library {@code datasets} writes and counts it: {@code
 * train[:1000]}, {@code train[-10%:]}. Negative bounds count from the end.
 */
record SplitSlice(String split, long from, long to, Unit unit) {
  enum Unit {
    RECORDS,
    PERCENT,
    /** Hundredths of equal size, without the remainder. */
    EQUAL_PERCENT
  }

  private static final long END = Long.MAX_VALUE;
  private static final String BOUND = "\\s*(?:(-?\\d[\\d_]{0,16})%?)?\\s*";
  private static final Pattern FORM =
      Pattern.compile(
          "([^\\[\\]]*)(?:\\["
              + BOUND
              + ":"
              + BOUND
              + "](\\((?:closest|pct1_dropremainder)\\))?)?");

  static SplitSlice whole(String split) {
    return new SplitSlice(split, 0, END, Unit.RECORDS);
  }

  /** The slices of a text such as {@code train[:10]+test}. */
  static List<SplitSlice> parse(String text) throws IOException {
    List<SplitSlice> all = new ArrayList<>();
    for (String part : text.split("\\+", -1)) {
      Matcher form = FORM.matcher(part.strip());
      if (!form.matches()) {
        throw malformed(part);
      }
      long from = form.group(2) == null ? 0 : Long.parseLong(form.group(2).replace("_", ""));
      long to = form.group(3) == null ? END : Long.parseLong(form.group(3).replace("_", ""));
      boolean percent = part.contains("%");
      boolean rounding = form.group(4) != null;
      if (percent ? Math.abs(from) > 100 || (to != END && Math.abs(to) > 100) : rounding) {
        throw malformed(part);
      }
      Unit share = rounding && form.group(4).contains("pct1") ? Unit.EQUAL_PERCENT : Unit.PERCENT;
      all.add(new SplitSlice(form.group(1), from, to, percent ? share : Unit.RECORDS));
    }
    return all;
  }

  private static IOException malformed(String text) {
    return new ModelFileException(
        text
            + " is not a valid slice (expected whole numbers, as in train[:1000] or"
            + " train[100:200], or whole percentages up to 100, as in train[-10%:])");
  }

  boolean isWhole() {
    return from == 0 && to == END;
  }

  boolean needsCount() {
    return unit != Unit.RECORDS || from < 0 || to < 0;
  }

  /** The index of the first record, in a split of this size. */
  long start(long count) {
    return index(from, count);
  }

  /** The index after the last record. */
  long end(long count) {
    return to == END ? count : index(to, count);
  }

  private long index(long bound, long count) {
    long index =
        switch (unit) {
          case RECORDS -> bound;
          case PERCENT -> (long) Math.rint(bound * count / 100.0); // Python rounds half to even.
          case EQUAL_PERCENT -> bound * (count / 100);
        };
    return Math.clamp(index < 0 ? count + index : index, 0, count);
  }
}
