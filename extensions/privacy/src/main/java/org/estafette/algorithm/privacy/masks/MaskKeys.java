package org.estafette.algorithm.privacy.masks;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.HashMap;
import java.util.Map;
import javax.crypto.KDF;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * A worker's X25519 key and the mask seeds derived from it (HKDF-SHA256), using the JDK. Two
 * workers derive the same seed from each other's public key; nobody else can.
 */
final class MaskKeys {
  static final int BYTES = 32;

  private static final String CURVE = "X25519";
  private static final BigInteger BASE = BigInteger.valueOf(9);

  private final byte[] secret;
  private final PrivateKey privateKey;
  private final byte[] publicKey;
  private final Map<ByteBuffer, byte[]> agreed = new HashMap<>();

  /** The key pair of a secret of {@link #BYTES} random bytes. */
  MaskKeys(byte[] secret) {
    this.secret = secret.clone();
    try {
      this.privateKey =
          KeyFactory.getInstance(CURVE)
              .generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, secret));
      // A public key is the agreement with the curve's base point.
      this.publicKey = agree(BASE);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks " + CURVE, e);
    }
  }

  byte[] publicKey() {
    return publicKey.clone();
  }

  private byte[] agree(BigInteger u) throws GeneralSecurityException {
    PublicKey other =
        KeyFactory.getInstance(CURVE)
            .generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, u));
    KeyAgreement agreement = KeyAgreement.getInstance(CURVE);
    agreement.init(privateKey);
    agreement.doPhase(other, true);
    return agreement.generateSecret();
  }

  /** The seed of this worker's own mask in a round. */
  byte[] own(long generation, long round) {
    return derive(secret, "own", generation, round);
  }

  /**
   * The seed that this worker shares with another in a round.
   *
   * @param other its public key
   * @throws IllegalArgumentException if the key is invalid
   */
  byte[] shared(byte[] other, long generation, long round) {
    byte[] known =
        agreed.computeIfAbsent(
            ByteBuffer.wrap(other.clone()),
            key -> {
              byte[] reversed = new byte[BYTES];
              for (int i = 0; i < BYTES; i++) {
                reversed[i] = other[BYTES - 1 - i];
              }
              reversed[0] &= 0x7F;
              try {
                return agree(new BigInteger(1, reversed));
              } catch (GeneralSecurityException e) {
                throw new IllegalArgumentException("a worker's public key cannot be used", e);
              }
            });
    return derive(known, "shared", generation, round);
  }

  private static byte[] derive(byte[] from, String use, long generation, long round) {
    byte[] info =
        ByteBuffer.allocate(64)
            .put("estafette mask ".getBytes(StandardCharsets.US_ASCII))
            .put(use.getBytes(StandardCharsets.US_ASCII))
            .putLong(generation)
            .putLong(round)
            .array();
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(HKDFParameterSpec.ofExtract().addIKM(from).thenExpand(info, BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks HKDF-SHA256", e);
    }
  }
}
