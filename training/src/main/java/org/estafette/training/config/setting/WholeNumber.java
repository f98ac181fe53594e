package org.estafette.training.config.setting;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whole numbers as people write them: {@code 4000000}, {@code 4_000_000}, {@code 4e6}, {@code 4M}.
 */
public final class WholeNumber {
  private static final Pattern FORM =
      Pattern.compile("([-+]?[0-9][0-9_]*(?:\\.[0-9]+)?(?:[eE][-+]?[0-9]{1,3})?)([kKmMgGbB]?)");

  private WholeNumber() {}

  /** Throws a {@link NumberFormatException} if the text is not a whole number, or too large. */
  public static long parse(String text) {
    Matcher form = FORM.matcher(text.strip());
    if (form.matches()) {
      int zeros =
          switch (form.group(2).toLowerCase(Locale.ROOT)) {
            case "k" -> 3;
            case "m" -> 6;
            case "g", "b" -> 9;
            default -> 0;
          };
      try {
        return new BigDecimal(form.group(1).replace("_", ""))
            .scaleByPowerOfTen(zeros)
            .longValueExact();
      } catch (ArithmeticException e) {
        // Reported below.
      }
    }
    throw new NumberFormatException(
        "'" + text + "' (expected a whole number, for example 4000000, 4e6 or 4M)");
  }
}
