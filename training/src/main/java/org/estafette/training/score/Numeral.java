package org.estafette.training.score;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A number as it stands in a {@linkplain MathText#plain plain} text.
 *
 * @param end the index after it
 * @param value null if its digits are no number, as in "1.2.3" or "1/0"
 */
record Numeral(int start, int end, @Nullable BigDecimal value, boolean percent) {
  private static final int MAX_LENGTH = 1000;

  private static final String DIGITS =
      "\\d{1,3}(?: \\d{3}(?![\\d/]))++(?:[.,]\\d++)?|\\d++(?:[.,'’_]\\d++)*+|(?<![.)])\\.\\d++";

  /** The sign does not follow a word or a number, as it does in "3-4". */
  private static final Pattern NUMERAL =
      Pattern.compile(
          "(?:(?<![\\w)}])(?<sign>[-+])|(?<spaced>(?<=[=⟦] ?)- |\\b(?i:negative|minus) ))?"
              + "(?<![A-Za-z\\d])(?:(?<whole>\\d{1,9}) (?:and )?(?=\\d++/\\d))?"
              + ("(?<digits>" + DIGITS + ")")
              + ("(?: ?/ ?(?<below>-?(?:" + DIGITS + "))")
              + "|(?:[eE]| ?\\* ?10\\^)(?<exponent>[-+]?\\d{1,3}(?!\\d))"
              + "|\\^(?<power>[-+]?\\d{1,3}(?![.,]?\\d)))?"
              + "(?: ?(?<scale>(?i:hundred|thousand|million|billion|trillion)\\b|万|亿))?"
              + "(?<percent> ?(?:%|per ?cent\\b))?");

  private static final Map<String, Integer> SCALES =
      Map.of(
          "hundred", 2, "thousand", 3, "万", 4, "million", 6, "亿", 8, "billion", 9, "trillion", 12);

  /** Commas before three digits group them, as in English; India has pairs before those. */
  private static final Pattern WITH_POINT =
      Pattern.compile(
          "-?(?:\\d*+|[1-9]\\d{0,2}(?:[, '’_]\\d{3})++|[1-9]\\d?(?:,\\d\\d(?=,))++,\\d{3})"
              + "(?:\\.\\d++)?");

  private static final Pattern WITH_COMMA =
      Pattern.compile("-?(?:\\d++|[1-9]\\d{0,2}(?:[. '’]\\d{3})++)(?:,\\d++)?");

  static List<Numeral> allIn(String text) {
    return NUMERAL
        .matcher(text)
        .results()
        .map(m -> new Numeral(m.start(), m.end(), valueOf(m), m.group("percent") != null))
        .toList();
  }

  private static @Nullable BigDecimal valueOf(MatchResult parts) {
    if (parts.group().length() > MAX_LENGTH) {
      return null;
    }
    BigDecimal above = decimal(parts.group("digits"));
    BigDecimal below =
        parts.group("below") == null ? BigDecimal.ONE : decimal(parts.group("below"));
    if (above == null || below == null) {
      return null;
    }
    above = above.add(below.multiply(BigDecimal.valueOf(integer(parts.group("whole"), 0))));
    int power = integer(parts.group("power"), 1);
    below = power < 0 ? above.pow(-power) : below;
    above = above.pow(Math.max(0, power));
    if (below.signum() == 0) {
      return null;
    }
    String scale = String.valueOf(parts.group("scale")).toLowerCase(Locale.ROOT);
    BigDecimal value =
        (below.equals(BigDecimal.ONE) ? above : above.divide(below, MathContext.DECIMAL128))
            .scaleByPowerOfTen(integer(parts.group("exponent"), 0) + SCALES.getOrDefault(scale, 0));
    return "-".equals(parts.group("sign")) || parts.group("spaced") != null
        ? value.negate()
        : value;
  }

  private static int integer(@Nullable String digits, int otherwise) {
    return digits == null ? otherwise : Integer.parseInt(digits);
  }

  private static @Nullable BigDecimal decimal(String digits) {
    if (WITH_POINT.matcher(digits).matches()) {
      return new BigDecimal(digits.replaceAll("[^-.\\d]", ""));
    }
    return WITH_COMMA.matcher(digits).matches()
        ? new BigDecimal(digits.replaceAll("[^-,\\d]", "").replace(',', '.'))
        : null;
  }

  /** Whether both have the same value. "50 %" answers both "What percentage?" and "What share?". */
  boolean agreesWith(Numeral other) {
    if (value == null || other.value == null) {
      return false;
    }
    int shift = (other.percent ? 2 : 0) - (percent ? 2 : 0);
    return value.compareTo(other.value) == 0
        || value.scaleByPowerOfTen(shift).compareTo(other.value) == 0;
  }
}
