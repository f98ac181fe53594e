package org.estafette.training.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** A self-signed certificate with its key, for a server that clients know by its fingerprint. */
public final class ServerCertificate {
  private final X509Certificate certificate;
  private final PrivateKey key;

  private ServerCertificate(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  public static ServerCertificate create() {
    CertificateAuthority.Issued issued = CertificateAuthority.selfSigned(Instant.now());
    return new ServerCertificate(issued.certificate(), issued.key());
  }

  /** The one in a folder. A folder that is missing or has none gets a new one. */
  public static ServerCertificate in(Path folder) throws IOException {
    try {
      if (Files.notExists(folder.resolve(KeyFiles.CERTIFICATE))
          && Files.notExists(folder.resolve(KeyFiles.KEY))) {
        ServerCertificate made = create();
        KeyFolderWriter.write(
            folder,
            Map.of(
                KeyFiles.CERTIFICATE, Pem.write(made.certificate),
                KeyFiles.KEY, Pem.write(made.key)),
            !KeyFolderWriter.isFree(folder),
            "is not needed");
        return made;
      }
      return new ServerCertificate(
          Pem.certificates(folder.resolve(KeyFiles.CERTIFICATE)).getFirst(),
          Pem.privateKey(folder.resolve(KeyFiles.KEY)));
    } catch (BadKeyFileException e) {
      throw new IOException(e.text(), e);
    }
  }

  /** TLS for the server, which requires no client certificate. */
  public SSLContext tls() {
    return KeyFolder.context(KeyFolder.keyManagers(key, List.of(certificate)), null);
  }

  /** The SHA-256 of the certificate. */
  public byte[] fingerprint() {
    return CertificateInfo.digest(certificate);
  }
}
