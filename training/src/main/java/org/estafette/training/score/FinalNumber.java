package org.estafette.training.score;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the number that a text gives as its answer: that of the last box, or else the one that it
 * announces, or else its last. It has none if that number is part of something else, such as a
 * formula, a time of day or a choice of several.
 *
 * <p>math-verify 0.9 agreed with it on all of 200 answers of SmolLM2-135M-Instruct to GSM8K (5 were
 * right), and on 397 of 400 of GSM8K's solutions without their {@code ####} line.
 *
 * <p>Each of {@code $1,200.00}, {@code 1 200}, {@code 1.200,00}, {@code 1.2e3}, {@code 1.2 \times
 * 10^{3}} and {@code 1.2 thousand} is 1200. Each of {@code 7,5}, {@code 15/2}, {@code 7 1/2} and
 * {@code \frac{15}{2}} is 7.5. As in English, {@code 1,200} is 1200 and {@code 1.200} is 1.2. Units
 * are not compared, and {@code 50%} is 50 or 0.5, whichever the other answer has.
 */
final class FinalNumber {
  /** Characters on each side of a number that decide whether it stands alone. */
  private static final int REACH = 40;

  /** The "x = " that may stand before a number. */
  private static final String NAMED = "(?:\\p{L} ?= ?)?";

  /** GSM8K's mark, unless it begins a heading, or words. */
  private static final Pattern ANNOUNCEMENT =
      Pattern.compile(
          "(?i)(?:####(?! ?\\d+[.)] \\p{L})|\\banswer(?: is\\b|\"? ?[:=]| ?\\R))[\\s:\"]*+"
              + "(?:(?:about|approximately) |\\p{L} ?= ?)?");

  private static final Pattern FORMULA_BEFORE =
      anyOf(
          "(?:[+*/^±√<>≤≥≠]|[<>!]=|\\S ?-|\\\\[a-zA-Z]+) ?[({\\[]* ?\\z", // x + 1, \sqrt{3}
          "\\b(?:sqrt|log|ln|sin|cos|tan) ?[({\\[]* ?\\z",
          "\\b(?:not|half of|(?:more|less|greater|fewer) than) \\z",
          "(?:[(\\[]-?[\\d.]+, |}, ?)\\z", // (3, 3)
          "(?:\\d:|[\\d%] )\\z", // 4:30, 1 2
          "(?:\\w[(\\[]|-\\(|\\||[}\\]]\\{|_\\{?|\\)\\(?)\\z"); // f(3), -(5), \frac{x}{2}

  /** An equation such as "2x + y = 0" that is all of a text or a box is itself the answer. */
  private static final Pattern EQUATION_BEFORE =
      Pattern.compile(
          "(?:\\A|⟦)(?=[^=]*[-+^/])(?=[^=]*[a-cx-z])"
              + "(?:[-+*/^()\\d.\\s]|[a-z]{1,2}(?![a-z]))++= ?\\z");

  private static final Pattern FORMULA_AFTER =
      anyOf(
          "[)}]* ?(?:[+*^±√π<>≤≥]|\\.?\\\\[a-zA-Z])", // 1 + x, 3\pi
          "[)}]* ?(?:[-/] ?[\\d(\\\\]|- [a-z]\\b|/[a-cnx-z]\\b)", // 3-4 and 3/x, but not 3/h
          " ?(?:pi|sqrt|squared|cubed|dozen|thousand|million|or (?:more|less|fewer))\\b",
          " (?:and a half|halves|thirds|fourths|fifths|tenths)\\b",
          "[a-cikMnx-z]{1,2}\\b(?<!in|cc)", // 2x and 5k, but not 5kg
          ":\\d| \\d|\\(|}\\{");

  /** Between two numbers that are both offered. */
  private static final Pattern CHOICE =
      anyOf(
          "(?i)[^\\s\\d]* ?\\p{L}*[,.?]? \\(?(?:(?:or|maybe|perhaps|possibly) )+" + NAMED + "⟦?",
          "(?i)⟧?,? (?:and|to|plus|times|over|out of|divided by|:) " + NAMED + "⟦?",
          "⟧[,; ]*⟦",
          "[,;] ?\\p{L}{1,2} ?= ?"); // a = 4, b = 5

  /** Between the parts of one quantity, as in "2 hours 30 minutes" or "5 feet and 3 inches". */
  private static final Pattern COMPOUND =
      anyOf(
          "(?i) ?(?:year|month|week|day|hour|hr|h|minute|min)s?(?: and)? ?",
          "(?i) ?(?:dollar|euro|pound|lb|kg|meter|metre|km|m|feet|foot|ft|°)s?(?: and)? ?");

  /** Before a number that only qualifies the one before it, as in "18 eggs in 3 days". */
  private static final Pattern QUALIFIER =
      Pattern.compile("[\\p{L} ]* (?:(?:in|for|per|after|over|every|on|at) |[(\\[][\\p{L} ]*)");

  private static final Pattern RETRACTION =
      Pattern.compile("(?is)\\b(?:no,|wait,|actually\\b).{0,200}\\d");
  private static final Pattern LIST = Pattern.compile(" ?[,;] ?");
  private static final Pattern BRACKET = Pattern.compile("[)\\]}]");
  private static final Pattern WORD = Pattern.compile(" \\p{L}");
  private static final Pattern CALCULATION = Pattern.compile("[-+*/=() ]++");

  private final String text;
  private final List<Numeral> numerals;

  private FinalNumber(String text) {
    this.text = text;
    this.numerals = Numeral.allIn(text);
  }

  static Optional<Numeral> of(String text) {
    FinalNumber in = new FinalNumber(MathText.plain(text));
    return in.choose().filter(in::standsAlone).map(in.numerals::get);
  }

  /** Stricter, because a wrong reading of an expected answer would make wrong answers right. */
  static Optional<Numeral> ofExpected(String text) {
    FinalNumber in = new FinalNumber(MathText.plain(text));
    return in.choose()
        .filter(index -> in.standsAlone(index) && !QUALIFIER.matcher(in.gap(index - 1)).matches())
        .map(in.numerals::get);
  }

  private static Pattern anyOf(String... patterns) {
    return Pattern.compile("(?:" + String.join(")|(?:", patterns) + ")");
  }

  private Optional<Integer> choose() {
    int box = text.lastIndexOf(MathText.BOX);
    if (box >= 0) {
      return boxed(box);
    }
    Optional<Integer> announced = announced();
    if (announced.isPresent() || numerals.isEmpty()) {
      return announced;
    }
    return Optional.of(numerals.size() - 1);
  }

  /** The only number of a box, or of the right side of an equation in it. */
  private Optional<Integer> boxed(int box) {
    int end = text.indexOf(MathText.BOX_END, box);
    int start = Math.max(box, text.lastIndexOf('=', end));
    List<Integer> inside = startingIn(start, end);
    boolean equations = text.substring(box, start).matches("(?s).*=.*(?:, |;|and).*");
    return inside.size() == 1 && !equations ? Optional.of(inside.getFirst()) : Optional.empty();
  }

  /**
   * The number right after the last announcement, or the end of a calculation that begins there.
   */
  private Optional<Integer> announced() {
    int at = ANNOUNCEMENT.matcher(text).results().mapToInt(MatchResult::end).max().orElse(-1);
    List<Integer> next = startingIn(at, at + 1);
    if (next.isEmpty()) {
      return Optional.empty();
    }
    int index = next.getFirst();
    while (CALCULATION.matcher(gap(index)).matches() && !gap(index).equals(" (")) {
      index++;
    }
    // "Answer:" also introduces whole solutions, which may happen to begin with a number.
    String rest = text.substring(numerals.get(index).end());
    boolean solution = rest.contains("=") && !rest.matches("(?s)(?: \\p{L}+)?(?:[.,!\\n]| \\().*");
    boolean steps = text.startsWith("1. ", at) && rest.contains("2. ");
    return solution || steps || RETRACTION.matcher(rest).find()
        ? Optional.empty()
        : Optional.of(index);
  }

  private List<Integer> startingIn(int from, int to) {
    return IntStream.range(0, numerals.size())
        .filter(i -> numerals.get(i).start() >= from && numerals.get(i).start() < to)
        .boxed()
        .toList();
  }

  private boolean standsAlone(int index) {
    Numeral own = numerals.get(index);
    String before = text.substring(Math.max(0, own.start() - REACH), own.start());
    // The dash of "- 5" may be a sign or a bullet.
    boolean dashed = before.matches("(?s)(?:.*\\n)? ?- ") && !isFollowedBy(WORD, own);
    String written = text.substring(own.start(), own.end());
    boolean pair =
        before.matches("(?s).*[(\\[{]")
            && written.matches("-?\\d+,\\d{1,2}")
            && isFollowedBy(BRACKET, own);
    return own.value() != null
        && !pair
        && !EQUATION_BEFORE.matcher(own.start() > REACH ? "…" + before : before).find()
        && !dashed
        && !FORMULA_BEFORE.matcher(before).find()
        && !isFollowedBy(FORMULA_AFTER, own)
        && !competesWithNext(index - 1)
        && !competesWithNext(index);
  }

  private boolean competesWithNext(int index) {
    String gap = gap(index);
    if (gap.isEmpty() || numerals.get(index).agreesWith(numerals.get(index + 1))) {
      return false;
    }
    // "On day 3, 5 apples are left" is no list.
    return CHOICE.matcher(gap).matches()
        || COMPOUND.matcher(gap).matches()
        || (LIST.matcher(gap).matches()
            && (!isFollowedBy(WORD, numerals.get(index + 1))
                || LIST.matcher(gap(index - 1)).matches()));
  }

  /** The text between a number and the next; empty if there is none nearby. */
  private String gap(int index) {
    if (index < 0 || index + 1 >= numerals.size()) {
      return "";
    }
    String gap = text.substring(numerals.get(index).end(), numerals.get(index + 1).start());
    return gap.length() > REACH ? "" : gap;
  }

  private boolean isFollowedBy(Pattern pattern, Numeral numeral) {
    int end = Math.min(text.length(), numeral.end() + REACH);
    return pattern.matcher(text.substring(numeral.end(), end)).lookingAt();
  }
}
