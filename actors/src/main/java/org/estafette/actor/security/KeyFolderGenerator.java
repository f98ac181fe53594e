package org.estafette.actor.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.actor.config.ConfigException;

/** Creates key folders. */
public final class KeyFolderGenerator {
  private static final int PASSWORD_BYTES = 18;
  private static final SecureRandom RANDOM = new SecureRandom();

  private KeyFolderGenerator() {}

  /**
   * Creates a cluster's keys: an authority, a node's certificate, the channel key and the
   * management password.
   *
   * @param hosts names and addresses of the nodes that use this folder; those of the local machine
   *     are always added
   * @param days validity of the node's certificate
   * @param force whether to replace existing files
   * @throws ConfigException if the folder exists and {@code force} is not set, or a host is invalid
   */
  public static void create(Path folder, List<String> hosts, int days, boolean force)
      throws IOException {
    Instant now = Instant.now();
    CertificateAuthority authority = CertificateAuthority.create(days, now);
    Map<String, String> files = new LinkedHashMap<>();
    files.put(
        KeyFiles.CHANNEL_KEY,
        Base64.getEncoder().encodeToString(random(KeyFiles.CHANNEL_KEY_BYTES)) + "\n");
    files.put(
        KeyFiles.PASSWORD,
        Base64.getUrlEncoder().withoutPadding().encodeToString(random(PASSWORD_BYTES)) + "\n");
    node(files, List.of(authority.certificate()), authority, hosts, days, now);
    // Written last: after an interrupted replacement, the folder must not issue certificates for an
    // authority that its other files do not know.
    files.put(KeyFiles.CA_KEY, Pem.write(authority.key()));
    KeyFolderWriter.write(
        folder,
        files,
        force,
        "replaces the keys in it, and every node with the old keys is locked out");
  }

  /**
   * Creates the folder of another node of the same cluster: with a new certificate and copies of
   * the other files in {@code from}, except the authority's key.
   *
   * @throws ConfigException if {@code from} has no authority key or cannot be used, the folder
   *     exists and {@code force} is not set, or a host is invalid
   */
  public static void add(Path from, Path folder, List<String> hosts, int days, boolean force)
      throws IOException {
    Path caKey = KeyFiles.caKey(from);
    if (!Files.exists(caKey)) {
      throw new ConfigException(
          caKey
              + " is missing (expected the folder that `estafette keys create` made: only that one"
              + " holds the authority's key, which signs new nodes' certificates)");
    }
    Map<String, String> files = new LinkedHashMap<>();
    try {
      List<X509Certificate> authorities = Pem.certificates(from.resolve(KeyFiles.CA_CERTIFICATE));
      CertificateAuthority authority = authority(from, authorities);
      files.put(
          KeyFiles.CHANNEL_KEY,
          Base64.getEncoder()
                  .encodeToString(KeyContents.channelKey(from.resolve(KeyFiles.CHANNEL_KEY)))
              + "\n");
      files.put(KeyFiles.PASSWORD, KeyContents.password(from.resolve(KeyFiles.PASSWORD)) + "\n");
      node(files, authorities, authority, hosts, days, Instant.now());
    } catch (BadKeyFileException e) {
      throw new ConfigException(e.text());
    }
    KeyFolderWriter.write(
        folder, files, force, "replaces its certificate with a new one for the same cluster");
  }

  private static CertificateAuthority authority(Path from, List<X509Certificate> authorities)
      throws BadKeyFileException {
    Path file = KeyFiles.caKey(from);
    PrivateKey key = Pem.privateKey(file);
    for (X509Certificate c : authorities) {
      if (KeyInspector.matches(key, c)) {
        return new CertificateAuthority(c, key);
      }
    }
    throw new ConfigException(
        file
            + " is not the key of "
            + from.resolve(KeyFiles.CA_CERTIFICATE)
            + " (expected a matching key and certificate)");
  }

  private static void node(
      Map<String, String> files,
      List<X509Certificate> authorities,
      CertificateAuthority authority,
      List<String> hosts,
      int days,
      Instant now) {
    try {
      CertificateAuthority.Issued issued = authority.issue(hosts, days, now);
      StringBuilder all = new StringBuilder();
      for (X509Certificate c : authorities) {
        all.append(Pem.write(c));
      }
      files.put(KeyFiles.CA_CERTIFICATE, all.toString());
      files.put(KeyFiles.CERTIFICATE, Pem.write(issued.certificate()));
      files.put(KeyFiles.KEY, Pem.write(issued.key()));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a new certificate cannot be encoded", e);
    }
  }

  private static byte[] random(int bytes) {
    byte[] random = new byte[bytes];
    RANDOM.nextBytes(random);
    return random;
  }
}
