package org.estafette.algorithm.method;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sizes in bytes as HOCON writes them: k, M, G with or without "i" are powers of 1024; kB is 1000.
 */
final class ByteSize {
  private static final Pattern FORM =
      Pattern.compile("(\\+?(?:[0-9]+\\.?[0-9]*|\\.[0-9]+)(?:[eE][-+]?[0-9]+)?)\\s*([A-Za-z]*)");
  private static final List<String> DECIMAL =
      List.of("kilo", "mega", "giga", "tera", "peta", "exa");

  private ByteSize() {}

  /** Null if it is not a size. */
  static @Nullable Long parse(Object given) {
    Matcher m = FORM.matcher(String.valueOf(given).strip());
    if (!m.matches()) {
      return null;
    }
    String unit = m.group(2);
    double factor = factor(unit.toLowerCase(Locale.ROOT));
    double bytes = Double.parseDouble(m.group(1)) * factor;
    return factor == 0 || bytes > Long.MAX_VALUE ? null : Long.valueOf((long) bytes);
  }

  private static double factor(String unit) {
    if (unit.isEmpty() || unit.matches("b|bytes?")) {
      return 1;
    }
    for (int power = 1; power <= DECIMAL.size(); power++) {
      String prefix = DECIMAL.get(power - 1);
      if (unit.matches(prefix.charAt(0) + "b|" + prefix + "bytes?")) {
        return Math.pow(1000, power);
      }
      if (unit.matches(prefix.charAt(0) + "(ib?)?|" + prefix.substring(0, 2) + "bibytes?")) {
        return Math.pow(1024, power);
      }
    }
    return 0;
  }
}
