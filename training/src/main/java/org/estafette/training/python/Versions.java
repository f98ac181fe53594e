package org.estafette.training.python;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares versions by their leading numbers, so that 2.14.0a0+git counts as 2.14.0. */
final class Versions {
  private static final Pattern NUMBERS = Pattern.compile("\\d{1,9}(\\.\\d{1,9})*");

  private Versions() {}

  /** False for what is no version. */
  static boolean atLeast(String version, String least) {
    return Arrays.compare(numbers(version), numbers(least)) >= 0;
  }

  /** Whether two versions differ only after their second number. */
  static boolean sameSeries(String one, String other) {
    return Arrays.equals(Arrays.copyOf(numbers(one), 2), Arrays.copyOf(numbers(other), 2));
  }

  private static int[] numbers(String version) {
    Matcher found = NUMBERS.matcher(version);
    return found.lookingAt()
        ? Arrays.stream(found.group().split("\\.", -1)).mapToInt(Integer::parseInt).toArray()
        : new int[0];
  }
}
