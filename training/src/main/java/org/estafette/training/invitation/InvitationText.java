package org.estafette.training.invitation;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The text of an invitation: {@code est1}, its length in two digits, and these bytes as one number.
 * The base is 62, because letters and digits need no quotes, and a double click selects them all.
 *
 * <pre>
 * number of addresses   1 byte
 * each address          kind (1), host (4, 16 or a text), port (2), and a proxy's prefix (a text)
 * fingerprint           32
 * secret                16
 * CRC-32 of the above   4
 * </pre>
 *
 * A text is its length in one byte, then ASCII. The length at the start tells an invitation that
 * was cut off from one that was mistyped.
 */
final class InvitationText {
  static final String PREFIX = "est1";

  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());
  private static final int HEAD = PREFIX.length() + 2;
  private static final int MAX_LENGTH = 1000;

  private static final int NAME = 0;
  private static final int IP4 = 1;
  private static final int IP6 = 2;
  private static final int PROXY = 3;

  /** What mail and chat programs put into a long word. */
  private static final Pattern BREAKS = Pattern.compile("[\\s\\p{Z}\\p{Cf}]+");

  /**
   * No name of a host has more than 63 characters without a dot, or begins like an invitation and
   * goes on in mixed case for so long.
   */
  private static final Pattern MEANT =
      Pattern.compile(
          "[A-Za-z0-9]{64,}|[\"'`<“‘]?(?i:est)[0-9]"
              + "(?:(?=.{0,11}[A-Z])[^.:,]{12}[^:]*|[^.:,]{60}.*|\\w*(?:…|\\.\\.\\.).*)");

  private InvitationText() {}

  static boolean looksLike(String text) {
    return MEANT.matcher(unwrapped(text)).matches();
  }

  /** Whether more characters could make an invitation of it. */
  static boolean isCutOff(String given) {
    String text = unwrapped(given);
    return text.matches("\\p{Alnum}*")
        && (text.length() < HEAD || text.length() < statedLength(text));
  }

  static String write(List<GatewayAddress> addresses, byte[] fingerprint, byte[] secret) {
    ByteBuffer out = ByteBuffer.allocate(4096).put((byte) addresses.size());
    addresses.forEach(address -> put(out, address));
    out.put(fingerprint).put(secret);
    out.putInt(checksum(out.array(), out.position()));
    StringBuilder digits = new StringBuilder();
    BigInteger rest = new BigInteger(1, Arrays.copyOf(out.array(), out.position()));
    for (; rest.signum() > 0; rest = rest.divide(BASE)) {
      digits.append(DIGITS.charAt(rest.mod(BASE).intValue()));
    }
    int length = HEAD + digits.length();
    if (length > MAX_LENGTH) {
      throw ConfigException.formatted(
          "an invitation with these addresses has %s characters (expected at most %s); name"
              + " fewer or shorter ones",
          length, MAX_LENGTH);
    }
    return PREFIX
        + DIGITS.charAt(length / DIGITS.length())
        + DIGITS.charAt(length % DIGITS.length())
        + digits.reverse();
  }

  static Invitation read(String given) {
    String text = unwrapped(given).replaceAll("^[\"'`<“‘]|[\"'`>”’]?[.,;]?$", "");
    checkCharacters(text);
    int stated = text.length() < HEAD ? -1 : statedLength(text);
    Invitation read = stated == text.length() ? decode(number(text.substring(HEAD))) : null;
    if (read == null) {
      throw damaged(cause(text, stated));
    }
    return read;
  }

  /** The length that a text states, which has at least the first characters of an invitation. */
  private static int statedLength(String text) {
    return number(text.substring(PREFIX.length(), HEAD)).intValue();
  }

  private static String unwrapped(String text) {
    return BREAKS.matcher(text).replaceAll("");
  }

  private static void checkCharacters(String text) {
    if (text.length() > MAX_LENGTH) {
      throw damaged("has " + text.length() + " characters (expected at most " + MAX_LENGTH + ")");
    }
    // Phones begin a message with a capital.
    if (!text.regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
      throw text.matches("est[2-9].*")
          ? ConfigException.formatted(
              "the invitation begins with %s (expected %s); if a newer release of Estafette"
                  + " made it, install that release here",
              text.substring(0, PREFIX.length()), PREFIX)
          : damaged("lacks its beginning (expected " + PREFIX + "…)");
    }
    if (text.contains("…") || text.contains("...")) {
      throw damaged("is shortened with an ellipsis (expected all of its characters)");
    }
    for (int i = 0; i < text.length(); i++) {
      if (DIGITS.indexOf(text.charAt(i)) < 0) {
        throw damaged("has a stray character at position " + (i + 1) + " (expected A-Z, a-z, 0-9)");
      }
    }
  }

  private static String cause(String text, int stated) {
    String rest = text.substring(PREFIX.length());
    if (rest.length() > 40
        && (rest.equals(rest.toLowerCase(Locale.ROOT))
            || rest.equals(rest.toUpperCase(Locale.ROOT)))) {
      return "has letters of only one case (expected small and capital ones, as printed)";
    }
    String lengths = "has " + text.length() + " characters (expected ";
    if (stated < 0) {
      return lengths + "more than 80): it was cut off";
    }
    // If all else is intact, the wrong character is in the length itself.
    if (stated == text.length() || decode(number(text.substring(HEAD))) != null) {
      return "does not match its checksum: a character is mistyped";
    }
    return lengths
        + stated
        + (text.length() < stated
            ? "): it was cut off, or wrapped onto a second line"
            : "): something was added to it");
  }

  private static ConfigException damaged(String how) {
    return new ConfigException(
        "the invitation "
            + how
            + ". Copy it again, or copy invitation.txt from the run's folder and use --join"
            + " file:invitation.txt");
  }

  private static BigInteger number(String digits) {
    BigInteger number = BigInteger.ZERO;
    for (int i = 0; i < digits.length(); i++) {
      number = number.multiply(BASE).add(BigInteger.valueOf(DIGITS.indexOf(digits.charAt(i))));
    }
    return number;
  }

  /** Null if these are not the bytes of an invitation. */
  private static @Nullable Invitation decode(BigInteger number) {
    ByteBuffer in = ByteBuffer.wrap(number.toByteArray());
    int end = in.limit() - Integer.BYTES;
    if (end < 1 || in.getInt(end) != checksum(in.array(), end)) {
      return null;
    }
    try {
      List<GatewayAddress> addresses = new ArrayList<>();
      for (int left = in.get(); left > 0; left--) {
        addresses.add(address(in));
      }
      byte[] fingerprint = bytes(in, Invitation.FINGERPRINT_BYTES);
      byte[] secret = bytes(in, Invitation.SECRET_BYTES);
      return in.position() == end ? new Invitation(addresses, fingerprint, secret) : null;
    } catch (BufferUnderflowException | IllegalArgumentException | UnknownHostException e) {
      return null;
    }
  }

  private static void put(ByteBuffer out, GatewayAddress address) {
    InetAddress ip = address.proxy() ? null : address.ip();
    if (ip == null) {
      put(out.put((byte) (address.proxy() ? PROXY : NAME)), address.host());
    } else {
      out.put((byte) (ip.getAddress().length == 4 ? IP4 : IP6)).put(ip.getAddress());
    }
    out.putShort((short) address.port());
    if (address.proxy()) {
      put(out, address.prefix());
    }
  }

  private static GatewayAddress address(ByteBuffer in) throws UnknownHostException {
    int kind = in.get();
    String host =
        switch (kind) {
          case NAME, PROXY -> text(in);
          case IP4 -> InetAddress.getByAddress(bytes(in, 4)).getHostAddress();
          case IP6 -> InetAddress.getByAddress(bytes(in, 16)).getHostAddress();
          default -> throw new IllegalArgumentException("kind=" + kind);
        };
    int port = Short.toUnsignedInt(in.getShort());
    return new GatewayAddress(host, port, kind == PROXY ? text(in) : "", kind == PROXY);
  }

  private static void put(ByteBuffer out, String text) {
    out.put((byte) text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static String text(ByteBuffer in) {
    return new String(bytes(in, Byte.toUnsignedInt(in.get())), StandardCharsets.US_ASCII);
  }

  private static byte[] bytes(ByteBuffer in, int count) {
    byte[] bytes = new byte[count];
    in.get(bytes);
    return bytes;
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32 crc = new CRC32();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
