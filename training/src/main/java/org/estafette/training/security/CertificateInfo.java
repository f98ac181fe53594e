package org.estafette.training.security;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.estafette.platform.Sha256;
import org.estafette.training.record.PlainText;

/**
 * A certificate's data for display.
 *
 * @param names subject alternative names: host names and IP addresses
 * @param from beginning of its validity
 * @param until end of its validity
 * @param fingerprint SHA-256 of the certificate, as shown by {@code openssl x509 -fingerprint}
 */
public record CertificateInfo(
    String file,
    String subject,
    String issuer,
    List<String> names,
    Instant from,
    Instant until,
    String fingerprint) {

  static CertificateInfo of(String file, X509Certificate c) {
    return new CertificateInfo(
        file,
        printable(c.getSubjectX500Principal()),
        printable(c.getIssuerX500Principal()),
        names(c).stream().map(CertificateInfo::printable).toList(),
        c.getNotBefore().toInstant(),
        c.getNotAfter().toInstant(),
        HexFormat.ofDelimiter(":").withUpperCase().formatHex(digest(c)));
  }

  /** The SHA-256 of a certificate. */
  static byte[] digest(X509Certificate c) {
    try {
      return Sha256.of(c.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a parsed certificate cannot be encoded", e);
    }
  }

  /** A certificate may come from another machine, and have control characters in its names. */
  static String printable(String name) {
    return PlainText.line(name, PlainText.REASON);
  }

  static String printable(X500Principal name) {
    return printable(name.getName());
  }

  /** Host names and IP addresses in a certificate; empty if there are none. */
  static List<String> names(X509Certificate c) {
    List<String> names = new ArrayList<>();
    try {
      Collection<List<?>> all = c.getSubjectAlternativeNames();
      if (all != null) {
        for (List<?> name : all) {
          int kind = (Integer) name.get(0);
          if (kind == 2 || kind == 7) { // DNS name, IP address
            names.add(String.valueOf(name.get(1)));
          }
        }
      }
    } catch (CertificateParsingException e) {
      // Invalid names are ignored.
    }
    return names;
  }
}
