package org.estafette.training.record;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads the numbers of an applied push from its line, many times faster than a JSON parser and
 * without making objects: a stored run may have tens of millions of such lines. It only knows the
 * form in which Estafette writes them, and leaves all others to the parser.
 */
final class PushLine {
  private static final byte[] SECONDS = ascii("{\"type\":\"push\",\"seconds\":");
  private static final byte[] WORKER = ascii(",\"worker\":\"");
  private static final byte[] ROUND = ascii("\",\"round\":");
  private static final byte[] ROUND_SECONDS = ascii(",\"round_seconds\":");
  private static final byte[] STEPS = ascii(",\"steps\":");
  private static final byte[] TOKENS = ascii(",\"tokens\":");
  private static final byte[] LOSS = ascii(",\"loss\":");
  private static final byte[] STALENESS = ascii(",\"staleness\":");
  private static final byte[] WEIGHT = ascii(",\"weight\":");
  private static final byte[] ACCEPTED = ascii(",\"outcome\":\"accepted\"");
  private static final byte[] MERGED = ascii(",\"outcome\":\"merged\"");
  private static final byte[] MIX = ascii(",\"mix\":{");
  private static final byte[] SHARE = ascii(",\"batch_share\":");
  private static final byte[] ANSWERS = ascii(",\"answers\":");
  private static final byte[] SUM = ascii(",\"sum\":{\"pushes\":");
  private static final byte[] BY_STALENESS = ascii(",\"by_staleness\":{");
  private static final byte[] END_OF_SUM = ascii("}}");
  private static final byte[] NULL = ascii("null");

  /** How far the decimal numbers may be off, with a wide margin. */
  private static final double ROUNDING = 1e-12;

  /** A long holds so many digits. */
  private static final int DIGITS = 18;

  private static final double[] POWERS = new double[DIGITS + 1];

  static {
    Arrays.setAll(POWERS, exponent -> Math.pow(10, exponent));
  }

  private final long[] stalenesses = new long[PushSum.MAX_STALENESSES];
  private final long[] counts = new long[PushSum.MAX_STALENESSES];
  private ByteBuffer worker = ByteBuffer.allocate(0);
  private byte[] bytes = worker.array();
  private int at;
  private int end;
  private boolean usual;

  private double seconds;
  private long round;
  private double roundSeconds;
  private int steps;
  private long tokens;
  private double loss;
  private long staleness;
  private double weight;
  private boolean merged;
  private double share;
  private long answers;
  private long pushes;
  private long stalenessSum;
  private int distinct;

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }

  /** Returns whether the line is a whole one of the usual form. */
  boolean read(byte[] buffer, int from, int to) {
    if (buffer != bytes) {
      bytes = buffer;
      worker = ByteBuffer.wrap(buffer);
    }
    at = from;
    end = to - 1;
    usual = true;
    // The line break stops every loop below.
    if (bytes[end] != '\n' || !skip(SECONDS)) {
      return false;
    }
    seconds = decimal();
    int name = after(WORKER).at;
    skipTo('"');
    worker.clear().limit(at).position(name);
    round = after(ROUND).integer();
    roundSeconds = after(ROUND_SECONDS).decimal();
    steps = Math.clamp(after(STEPS).integer(), 0, Integer.MAX_VALUE);
    tokens = after(TOKENS).integer();
    loss = after(LOSS).decimal();
    staleness = after(STALENESS).integer();
    weight = after(WEIGHT).decimal();
    merged = !skip(ACCEPTED);
    usual &= !merged || skip(MERGED);
    readOptionalFields();
    return usual && skip('}') && at == end;
  }

  private void readOptionalFields() {
    if (skip(MIX)) {
      skipTo('}');
      usual &= skip('}');
    }
    share = skip(SHARE) ? decimal() : 1;
    answers = skip(ANSWERS) ? integer() : PushSum.NO_ANSWERS;
    if (!skip(SUM)) {
      pushes = 1;
      stalenessSum = staleness;
      stalenesses[0] = staleness;
      counts[0] = 1;
      distinct = 1;
      return;
    }
    pushes = integer();
    stalenessSum = after(STALENESS).integer();
    after(BY_STALENESS);
    for (distinct = 0; distinct < counts.length && skip('"'); distinct++) {
      stalenesses[distinct] = integer();
      usual &= skip('"') && skip(':');
      counts[distinct] = integer();
      skip(',');
    }
    after(END_OF_SUM);
  }

  /** Whether it is clearly later than that. */
  boolean isAfter(double time) {
    return seconds * (1 - ROUNDING) > time;
  }

  /** Whether it is clearly earlier than that. */
  boolean isBefore(double time) {
    return seconds * (1 + ROUNDING) < time;
  }

  /** The bytes of the worker's name, until the next line is read. */
  ByteBuffer worker() {
    return worker;
  }

  void addTo(PushSums sums, String name) {
    Metric.PushStatus outcome = merged ? Metric.PushStatus.MERGED : Metric.PushStatus.ACCEPTED;
    PushSum sum = sums.of(name, outcome, null, answers != PushSum.NO_ANSWERS, steps);
    sum.addRounds(pushes, seconds, round, roundSeconds, loss);
    sum.addWork(steps, share, weight, tokens, answers);
    sum.addStaleness(stalenessSum, staleness);
    for (int i = 0; i < distinct; i++) {
      sum.countStaleness(stalenesses[i], counts[i]);
    }
  }

  private PushLine after(byte[] text) {
    usual &= skip(text);
    return this;
  }

  private boolean skip(byte[] text) {
    int next = at + text.length;
    boolean found = next <= end && Arrays.equals(bytes, at, next, text, 0, text.length);
    at = found ? next : at;
    return found;
  }

  private boolean skip(char character) {
    boolean found = bytes[at] == character;
    at += found ? 1 : 0;
    return found;
  }

  private void skipTo(char character) {
    while (at < end && bytes[at] != character) {
      at++;
    }
  }

  private long integer() {
    int i = at;
    long value = 0;
    for (int digit = bytes[i] - '0'; digit >= 0 && digit <= 9; digit = bytes[++i] - '0') {
      value = 10 * value + digit;
    }
    usual &= i > at && i - at <= DIGITS;
    at = i;
    return value;
  }

  private double decimal() {
    if (bytes[at] == 'n' && skip(NULL)) {
      return Double.NaN;
    }
    boolean negative = skip('-');
    double value = (double) integer();
    if (skip('.')) {
      // Of the zeros that lead a small number, Java writes two at the most.
      double scale = skip('0') ? (skip('0') ? 100 : 10) : 1;
      int first = at;
      if (scale == 1 || Character.isDigit(bytes[at])) {
        value += (double) integer() / POWERS[Math.min(DIGITS, at - first)] / scale;
      }
    }
    if (skip('E')) {
      value *= Math.pow(10, (double) (skip('-') ? -integer() : integer()));
    }
    return negative ? -value : value;
  }
}
