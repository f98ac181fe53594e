package org.estafette.training.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.Nullable;

/** Reads and writes PEM files. Error messages never quote a key file. */
final class Pem {
  private static final Pattern PKCS8 =
      Pattern.compile(
          "-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----\\s*");

  private Pem() {}

  /** All certificates in a file, in order; a {@link BadKeyFileException} if there is none. */
  static List<X509Certificate> certificates(Path file) throws BadKeyFileException {
    try (ByteArrayInputStream in = new ByteArrayInputStream(Files.readAllBytes(file))) {
      List<X509Certificate> found =
          CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (found.isEmpty()) {
        throw new BadKeyFileException(file, "holds no certificate (expected PEM)");
      }
      return found;
    } catch (IOException e) {
      throw BadKeyFileException.unreadable(file, e);
    } catch (GeneralSecurityException e) {
      throw new BadKeyFileException(file, "is not a certificate (expected PEM)");
    }
  }

  /** An unencrypted private key: PKCS#8, or the older formats for EC and RSA. */
  static PrivateKey privateKey(Path file) throws BadKeyFileException {
    try {
      String text = Files.readString(file, StandardCharsets.US_ASCII);
      PrivateKey own = ownKey(text);
      PrivateKey key = own != null ? own : anyKey(text);
      if (key != null) {
        return key;
      }
    } catch (FileSystemException e) {
      throw BadKeyFileException.unreadable(file, e);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      // The cause is omitted because it may quote the file.
      throw new BadKeyFileException(file, "is not a private key in PEM");
    }
    throw new BadKeyFileException(
        file, "holds no private key that can be used (expected unencrypted PEM)");
  }

  /** Our own keys are read without Bouncy Castle, whose signed jars are slow to load. */
  private static @Nullable PrivateKey ownKey(String text) {
    Matcher pkcs8 = PKCS8.matcher(text);
    try {
      return pkcs8.matches()
          ? KeyFactory.getInstance("EC")
              .generatePrivate(
                  new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pkcs8.group(1))))
          : null;
    } catch (GeneralSecurityException e) {
      return null; // It is of another algorithm.
    }
  }

  private static @Nullable PrivateKey anyKey(String text)
      throws IOException, GeneralSecurityException {
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object o = parser.readObject(); o != null; o = parser.readObject()) {
        if (o instanceof PrivateKeyInfo info) {
          return key(info);
        }
        if (o instanceof PEMKeyPair pair) {
          return key(pair.getPrivateKeyInfo());
        }
      }
    }
    return null;
  }

  private static PrivateKey key(PrivateKeyInfo info) throws IOException, GeneralSecurityException {
    return KeyFactory.getInstance(info.getPrivateKeyAlgorithm().getAlgorithm().getId())
        .generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
  }

  static String write(X509Certificate certificate) {
    try {
      return write("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a new certificate cannot be encoded", e);
    }
  }

  static String write(PrivateKey key) {
    return write("PRIVATE KEY", key.getEncoded());
  }

  private static String write(String what, byte[] der) {
    String base64 =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(der);
    return "-----BEGIN " + what + "-----\n" + base64 + "\n-----END " + what + "-----\n";
  }
}
