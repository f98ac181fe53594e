package org.estafette.training.security;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.estafette.notice.Require;

/** Issues its own certificate and those of nodes. All keys are EC P-256. */
record CertificateAuthority(X509Certificate certificate, PrivateKey key) {
  /** A name in the certificates of all nodes: a node rejects peers that share no name with it. */
  static final String NODE_NAME = "estafette";

  /** Begins the subject of an invited node. */
  private static final String INVITED = "CN=" + NODE_NAME + ",OU=invitation ";

  /** Names of the local machine, which every certificate includes. */
  private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");

  /** The validity begins in the past, because clocks may differ between machines. */
  static final Duration BACKDATED = Duration.ofHours(1);

  /**
   * Minimum validity: an authority that expired with its first nodes would have to be replaced on
   * all nodes at once.
   */
  static final int MIN_DAYS = 3650;

  private static final SecureRandom RANDOM = new SecureRandom();

  record Issued(X509Certificate certificate, PrivateKey key) {
    @Override
    public String toString() {
      return "Issued[" + certificate.getSubjectX500Principal() + "]";
    }
  }

  static CertificateAuthority create(int days, Instant now) {
    KeyPair pair = newPair();
    X500Principal name =
        new X500Principal("CN=Estafette cluster authority " + Long.toHexString(RANDOM.nextLong()));
    try {
      JcaX509v3CertificateBuilder builder =
          builder(name, name, pair, Math.max(days, MIN_DAYS), now);
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return new CertificateAuthority(sign(builder, pair.getPrivate()), pair.getPrivate());
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("cannot create a certificate with this JDK", e);
    }
  }

  /** A certificate for a server that signs it itself, and can sign no other. */
  static Issued selfSigned(Instant now) {
    KeyPair pair = newPair();
    X500Principal name = new X500Principal("CN=" + NODE_NAME);
    try {
      JcaX509v3CertificateBuilder builder = builder(name, name, pair, MIN_DAYS, now);
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.subjectAlternativeName, false, names(List.of(NODE_NAME)));
      return new Issued(sign(builder, pair.getPrivate()), pair.getPrivate());
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("cannot create a certificate with this JDK", e);
    }
  }

  /** Issues a certificate that names the invitation of a node, and no address of its choice. */
  Issued issueInvited(String invitation, Instant now) {
    Require.argument(
        invitation.matches("[0-9a-f]+"), "an invitation's id has only hexadecimal digits");
    return issueTo(INVITED + invitation, List.of(NODE_NAME), MIN_DAYS, now);
  }

  /** The id of the invitation for which a certificate was issued, if any. */
  static Optional<String> invitationOf(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    return subject.startsWith(INVITED)
        ? Optional.of(subject.substring(INVITED.length()))
        : Optional.empty();
  }

  /**
   * Issues a certificate for a node.
   *
   * @param hosts names and IP addresses of the node
   * @throws IllegalArgumentException if one is neither
   */
  Issued issue(List<String> hosts, int days, Instant now) {
    List<String> all = new ArrayList<>(hosts);
    all.add(NODE_NAME);
    return issueTo("CN=" + NODE_NAME, all, days, now);
  }

  /** Issues a certificate for any subject. */
  Issued issueTo(String subject, List<String> hosts, int days, Instant now) {
    KeyPair pair = newPair();
    try {
      JcaX509v3CertificateBuilder builder =
          builder(
              certificate.getSubjectX500Principal(), new X500Principal(subject), pair, days, now);
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(
              new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate));
      builder.addExtension(Extension.subjectAlternativeName, false, names(hosts));
      return new Issued(sign(builder, key), pair.getPrivate());
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("cannot create a certificate with this JDK", e);
    }
  }

  private static JcaX509v3CertificateBuilder builder(
      X500Principal issuer, X500Principal subject, KeyPair pair, int days, Instant now)
      throws IOException, GeneralSecurityException {
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM).add(BigInteger.ONE),
            Date.from(now.minus(BACKDATED)),
            Date.from(now.plus(Duration.ofDays(days))),
            subject,
            pair.getPublic());
    builder.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
    return builder;
  }

  private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey key)
      throws OperatorCreationException, GeneralSecurityException {
    String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
    return new JcaX509CertificateConverter()
        .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
  }

  private static GeneralNames names(List<String> hosts) {
    Set<String> all = new LinkedHashSet<>(hosts);
    all.addAll(LOCAL);
    List<GeneralName> names = new ArrayList<>();
    for (String host : all) {
      boolean address = host.matches("[0-9.]+") || host.contains(":");
      if (!address && !host.matches("(\\*\\.)?[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?")) {
        throw notAHost(host);
      }
      try {
        names.add(new GeneralName(address ? GeneralName.iPAddress : GeneralName.dNSName, host));
      } catch (IllegalArgumentException e) {
        throw notAHost(host);
      }
    }
    return new GeneralNames(names.toArray(GeneralName[]::new));
  }

  private static IllegalArgumentException notAHost(String host) {
    return new IllegalArgumentException(
        "host=" + host + " (expected a host name or an IP address, without port)");
  }

  private static KeyPair newPair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("EC P-256 is not usable in this JDK", e);
    }
  }

  @Override
  public String toString() {
    return "Authority[" + certificate.getSubjectX500Principal() + "]";
  }
}
