package org.estafette.training.security;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.channel.FrameKey;
import org.estafette.notice.Texts;

/** Checks each file of a key folder, then whether the files match. */
final class KeyInspector {
  /** Remaining validity below which a certificate causes a warning. */
  static final Duration SOON = Duration.ofDays(30);

  private final Path folder;
  private final Instant now;
  private final List<CertificateInfo> certificates = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private KeyInspector(Path folder, Instant now) {
    this.folder = folder;
    this.now = now;
  }

  static KeyInspection inspect(Path folder, Instant now) {
    return new KeyInspector(folder, now).run();
  }

  private interface Parser<T> {
    T read(Path file) throws BadKeyFileException;
  }

  private KeyInspection run() {
    boolean authority = Files.exists(KeyFiles.caKey(folder));
    if (!Files.isDirectory(folder)) {
      problems.add(
          folder
              + (Files.exists(folder) ? " is not a folder" : " is missing")
              + " (expected a folder made by `estafette keys create`)");
      return new KeyInspection(folder, List.of(), "", authority, problems, warnings);
    }
    List<X509Certificate> authorities = read(KeyFiles.CA_CERTIFICATE, List.of(), Pem::certificates);
    List<X509Certificate> chain = read(KeyFiles.CERTIFICATE, List.of(), Pem::certificates);
    List<PrivateKey> key = read(KeyFiles.KEY, List.of(), f -> List.of(Pem.privateKey(f)));
    String fingerprint =
        read(KeyFiles.CHANNEL_KEY, "", f -> FrameKey.of(KeyContents.channelKey(f)).fingerprint());
    if (!KeyFiles.clusterOnly(folder)) {
      read(KeyFiles.PASSWORD, "", KeyContents::password);
    }
    authorities.forEach(c -> checkValidity(KeyFiles.CA_CERTIFICATE, c));
    if (!chain.isEmpty()) {
      checkValidity(KeyFiles.CERTIFICATE, chain.getFirst());
      checkConsistency(authorities, chain, key);
    }
    KeyFiles.SECRET.stream()
        .flatMap(name -> Stream.ofNullable(SecretFilePermissions.warning(folder.resolve(name))))
        .forEach(warnings::add);
    return new KeyInspection(folder, certificates, fingerprint, authority, problems, warnings);
  }

  private <T> T read(String file, T fallback, Parser<T> parser) {
    try {
      return parser.read(folder.resolve(file));
    } catch (BadKeyFileException e) {
      problems.add(e.text());
      return fallback;
    }
  }

  private void checkValidity(String file, X509Certificate certificate) {
    CertificateInfo c = CertificateInfo.of(file, certificate);
    certificates.add(c);
    String what = folder.resolve(file) + ": the certificate of " + c.subject();
    String remedy =
        file.equals(KeyFiles.CERTIFICATE)
            ? "; `estafette keys add --host … --out … --force` issues a new one"
            : "; `estafette keys create --force` creates a new authority";
    if (now.isBefore(c.from())) {
      problems.add(
          Texts.format(
              "%s is not valid before %s (now %s); set this machine's clock, or that of the one"
                  + " that made the keys",
              what, c.from(), now));
    } else if (now.isAfter(c.until())) {
      problems.add(what + " expired on " + c.until() + " (now " + now + ")" + remedy);
    } else if (now.plus(SOON).isAfter(c.until())) {
      long days = Duration.between(now, c.until()).toDays();
      warnings.add(what + " expires on " + c.until() + ", in " + days + " days" + remedy);
    }
  }

  private void checkConsistency(
      List<X509Certificate> authorities, List<X509Certificate> chain, List<PrivateKey> key) {
    X509Certificate own = chain.getFirst();
    for (PrivateKey k : key) {
      if (!matches(k, own)) {
        problems.add(
            Texts.format(
                "%s is not the key of %s (expected a matching key and certificate)",
                folder.resolve(KeyFiles.KEY), folder.resolve(KeyFiles.CERTIFICATE)));
      }
    }
    X509Certificate last = chain.getLast();
    if (!authorities.isEmpty()
        && authorities.stream().noneMatch(a -> last.equals(a) || signed(a, last))) {
      problems.add(
          folder.resolve(KeyFiles.CERTIFICATE)
              + " was issued by "
              + CertificateInfo.printable(last.getIssuerX500Principal())
              + ", which is not in "
              + folder.resolve(KeyFiles.CA_CERTIFICATE)
              + " (expected both files from the same `estafette keys create`)");
    }
  }

  static boolean signed(X509Certificate authority, X509Certificate certificate) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  static boolean matches(PrivateKey key, X509Certificate certificate) {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> key.getAlgorithm();
        };
    try {
      byte[] text = {1, 2, 3};
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(text);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update(text);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
