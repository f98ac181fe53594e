package org.estafette.training.invitation;

import java.math.BigInteger;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;

/**
 * Invitations: refused without being quoted, or read into one that can be written, hidden and
 * dialed.
 */
public final class InvitationFuzz {
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());
  private static final int HEAD = 6;

  private InvitationFuzz() {}

  /** Taken as a text, and also as the bytes inside one whose length and checksum are right. */
  public static void fuzzerTestOneInput(byte[] data) {
    read(new String(data, StandardCharsets.UTF_8));
    if (data.length < 800) {
      read(wrapped(data));
    }
  }

  private static void read(String text) {
    Invitation.looksLike(text);
    Secrets.hidden(text);
    Invitation invitation;
    try {
      invitation = Invitation.parse(text);
    } catch (ConfigException e) {
      if (e.getMessage().matches("(?s).*([A-Za-z0-9]{20}|\\p{Cc}).*")) {
        throw new IllegalStateException("the refusal quotes the text", e);
      }
      return;
    }
    String written = invitation.text();
    if (!Invitation.parse(written).equals(invitation)
        || !Invitation.looksLike(written)
        || Secrets.hidden("--join " + written).contains(written.substring(HEAD))) {
      throw new IllegalStateException("is not written as it was read: " + invitation);
    }
    for (GatewayAddress address : invitation.addresses()) {
      HttpRequest.newBuilder(address.uri());
      if (!GatewayAddress.parse(address.toString(), 1).equals(address)) {
        throw new IllegalStateException("is shown as another address: " + address);
      }
    }
  }

  private static String wrapped(byte[] content) {
    CRC32 crc = new CRC32();
    crc.update(content);
    ByteBuffer all = ByteBuffer.allocate(content.length + Integer.BYTES);
    all.put(content).putInt((int) crc.getValue());
    StringBuilder digits = new StringBuilder();
    for (var rest = new BigInteger(1, all.array()); rest.signum() > 0; rest = rest.divide(BASE)) {
      digits.append(DIGITS.charAt(rest.mod(BASE).intValue()));
    }
    int length = HEAD + digits.length();
    return InvitationText.PREFIX
        + DIGITS.charAt(length / DIGITS.length())
        + DIGITS.charAt(length % DIGITS.length())
        + digits.reverse();
  }

  private static byte[] content(String text) {
    BigInteger number = BigInteger.ZERO;
    for (int i = HEAD; i < text.length(); i++) {
      number = number.multiply(BASE).add(BigInteger.valueOf(DIGITS.indexOf(text.charAt(i))));
    }
    byte[] all = number.toByteArray();
    byte[] content = Arrays.copyOf(all, all.length - Integer.BYTES);
    if (!wrapped(content).equals(text)) {
      throw new IllegalStateException("the format has changed, and this target must follow");
    }
    return content;
  }

  /** Every kind of address. */
  public static List<byte[]> seeds() {
    return Stream.of(
            "192.0.2.1", "[2001:db8::1]:7,a-b.example", "https://example.org/a/b,https://[::1]:8")
        .map(all -> Stream.of(all.split(",")).map(a -> GatewayAddress.parse(a, 25443)).toList())
        .map(addresses -> new Invitation(addresses, new byte[32], new byte[16]).text())
        .flatMap(text ->
            Stream.of(content(text), ("“" + text + "”.\n").getBytes(StandardCharsets.UTF_8)))
        .toList();
  }
}
