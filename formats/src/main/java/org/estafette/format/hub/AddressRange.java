package org.estafette.format.hub;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The IP addresses that share their first {@code bits} with {@code base}. */
record AddressRange(InetAddress base, int bits) {
  /** Java alone would also take "10" for an address. */
  private static final Pattern FORM =
      Pattern.compile(
          "\\[?([0-9]+(?:\\.[0-9]+){3}|[0-9a-fA-F.]*:[0-9a-fA-F:.]+)]?(?:/([0-9]{1,3}))?");

  /** Reads an address, or a range such as 10.0.0.0/8; null if the text is neither. */
  static @Nullable AddressRange parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    try {
      InetAddress base = InetAddress.ofLiteral(parts.group(1));
      int all = Byte.SIZE * base.getAddress().length;
      int bits = parts.group(2) == null ? all : Integer.parseInt(parts.group(2));
      return bits <= all ? new AddressRange(base, bits) : null;
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  /** Whether the text is a range, and the host an address within it. Names are not looked up. */
  static boolean includes(String text, String host) {
    AddressRange range = parse(text);
    AddressRange one = parse(host);
    return range != null && one != null && range.includes(one.base().getAddress());
  }

  private boolean includes(byte[] other) {
    byte[] own = base.getAddress();
    BigInteger differing = new BigInteger(1, own).xor(new BigInteger(1, other));
    return own.length == other.length && differing.bitLength() <= Byte.SIZE * own.length - bits;
  }
}
