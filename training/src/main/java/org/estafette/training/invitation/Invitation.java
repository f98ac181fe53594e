package org.estafette.training.invitation;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.estafette.platform.Sha256;
import org.estafette.training.config.setting.ConfigException;

/**
 * All that a node needs to join a run: where its gateway is, how to recognise it, and a secret.
 * Only {@link #text} and {@link #secret} reveal the secret. Immutable.
 *
 * <p>Its text is one word that holds up to six addresses, the SHA-256 of the gateway's certificate,
 * a secret of 128 bits and a checksum.
 */
public final class Invitation {
  /** The most addresses that an invitation holds. */
  public static final int MAX_ADDRESSES = 6;

  /** With the {@link #serviceName} before it, the address that marks a pairing. */
  static final String PAIRING_DOMAIN = ".local";

  static final int SECRET_BYTES = 16;
  static final int FINGERPRINT_BYTES = 32;

  private static final int ID_BYTES = 4;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final List<GatewayAddress> addresses;
  private final byte[] fingerprint;
  private final byte[] secret;

  Invitation(List<GatewayAddress> addresses, byte[] fingerprint, byte[] secret) {
    if (addresses.isEmpty() || addresses.size() > MAX_ADDRESSES) {
      throw new ConfigException(
          addresses.size() + " addresses for an invitation (expected 1 … " + MAX_ADDRESSES + ")");
    }
    this.addresses = List.copyOf(addresses);
    this.fingerprint = fingerprint;
    this.secret = secret;
  }

  /** An invitation with a new secret. */
  static Invitation random(List<GatewayAddress> addresses, byte[] fingerprint) {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return new Invitation(addresses, fingerprint, secret);
  }

  /**
   * Whether a text is meant as an invitation, even a damaged one, and not as the name of a host.
   * Such a text must not be shown.
   */
  public static boolean looksLike(String text) {
    return InvitationText.looksLike(text);
  }

  /**
   * Reads an invitation. Spaces and line breaks in it are ignored.
   *
   * @throws ConfigException if it is damaged; the message says how, and does not quote it
   */
  public static Invitation parse(String text) {
    return InvitationText.read(text);
  }

  /** The text {@code est1…}, which has only letters and digits. It contains the secret. */
  public String text() {
    return InvitationText.write(addresses, fingerprint, secret);
  }

  /** Where to dial, the most likely address first. */
  public List<GatewayAddress> addresses() {
    return addresses;
  }

  /** The {@link #addresses} without the mark of a pairing. */
  public List<GatewayAddress> dialable() {
    return isPairing() ? addresses.subList(0, addresses.size() - 1) : addresses;
  }

  /**
   * Whether it is for {@linkplain PairedMachines paired machines}, and not for one run. The mark is
   * a last address.
   */
  public boolean isPairing() {
    return addresses.size() > 1
        && addresses.getLast().host().equals(serviceName() + PAIRING_DOMAIN);
  }

  /** The name under which the gateway is announced by mDNS. It is no secret. */
  public String serviceName() {
    return serviceName(fingerprint);
  }

  static String serviceName(byte[] fingerprint) {
    return "estafette-" + HexFormat.of().formatHex(fingerprint, 0, ID_BYTES);
  }

  /** The SHA-256 of the gateway's certificate. */
  public byte[] fingerprint() {
    return fingerprint.clone();
  }

  /** Whether this is the certificate of the gateway. */
  public boolean pins(Certificate certificate) {
    try {
      return MessageDigest.isEqual(fingerprint, Sha256.of(certificate.getEncoded()));
    } catch (CertificateEncodingException e) {
      return false;
    }
  }

  /** What {@link Invitations#admit} expects: 32 hexadecimal digits. */
  public String secret() {
    return HexFormat.of().formatHex(secret);
  }

  /** Names the invitation without revealing it: 8 hexadecimal digits, which may be logged. */
  public String id() {
    return idOf(hash());
  }

  /** What a gateway keeps of the secret. */
  public String hash() {
    return hash(secret());
  }

  /** The same invitation for other addresses of its gateway. */
  public Invitation at(List<GatewayAddress> others) {
    return new Invitation(others, fingerprint, secret);
  }

  /** A copy with this address first. If there are then too many, another IP address is dropped. */
  Invitation preferring(GatewayAddress first) {
    List<GatewayAddress> all = new ArrayList<>(addresses);
    all.remove(first);
    if (all.size() == MAX_ADDRESSES) {
      // Those that were found come first, and the private ones are the ones that change.
      all.remove(
          all.stream()
              .filter(a -> a.ip() instanceof InetAddress ip && ip.isSiteLocalAddress())
              .findFirst()
              .orElse(all.getFirst()));
    }
    all.addFirst(first);
    return at(all);
  }

  /** The secret is random and long, so its hash needs neither salt nor stretching. */
  static String hash(String secret) {
    return HexFormat.of().formatHex(Sha256.of(secret.getBytes(StandardCharsets.UTF_8)));
  }

  static String idOf(String hash) {
    return hash.substring(0, 2 * ID_BYTES);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Invitation that
        && addresses.equals(that.addresses)
        && Arrays.equals(fingerprint, that.fingerprint)
        && MessageDigest.isEqual(secret, that.secret);
  }

  @Override
  public int hashCode() {
    return Objects.hash(addresses, id());
  }

  @Override
  public String toString() {
    return "invitation " + id() + " to " + addresses.getFirst();
  }
}
