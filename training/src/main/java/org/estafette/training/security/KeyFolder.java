package org.estafette.training.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.estafette.channel.FrameKey;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one node: its certificate, the trusted authority, the channel key and the management
 * password. Read once, when opened; immutable.
 */
public final class KeyFolder {
  /** Keys whose files are gone; see {@link #keepInMemory}. */
  private static final Map<Path, KeyFolder> IN_MEMORY = new ConcurrentHashMap<>();

  private final Path path;
  private final KeyContents contents;
  private final List<String> warnings;

  private KeyFolder(Path path, KeyContents contents, List<String> warnings) {
    this.path = path;
    this.contents = contents;
    this.warnings = warnings;
  }

  /**
   * Opens a folder created by {@code estafette keys create} or {@code keys add}, or a mounted
   * secret with the same files.
   *
   * @throws ConfigException if a file is missing or invalid, a certificate has expired or is not
   *     valid yet, or the files do not match; the message names the file and the remedy
   */
  public static KeyFolder open(Path folder) {
    return open(folder, Instant.now());
  }

  static KeyFolder open(Path folder, Instant now) {
    Path path = folder.toAbsolutePath().normalize();
    KeyFolder kept = IN_MEMORY.get(path);
    if (kept != null) {
      return kept;
    }
    KeyInspection inspection = KeyInspector.inspect(path, now);
    if (!inspection.problems().isEmpty()) {
      throw new ConfigException(
          "estafette.security.keys: " + String.join("; ", inspection.problems()));
    }
    try {
      return new KeyFolder(path, KeyContents.read(path), inspection.warnings());
    } catch (BadKeyFileException e) {
      throw new ConfigException("estafette.security.keys: " + e.text());
    }
  }

  /** Lets this process find the keys at their path without their files, until the result is run. */
  public Runnable keepInMemory() {
    IN_MEMORY.put(path, this);
    return () -> IN_MEMORY.remove(path);
  }

  /** The configured folder; empty if there is none. */
  public static Optional<KeyFolder> of(SecuritySection security) {
    return security.keys().isEmpty()
        ? Optional.empty()
        : Optional.of(open(Path.of(security.keys())));
  }

  /**
   * The configured folder if it protects the management, too. The keys that a run makes for itself
   * do not: its management has a token instead.
   */
  public static Optional<KeyFolder> forManagement(SecuritySection security) {
    return of(security).filter(keys -> !keys.managementPassword().isEmpty());
  }

  /** Describes a folder without showing secrets, even if the folder cannot be used. */
  public static KeyInspection inspect(Path folder) {
    return KeyInspector.inspect(folder.toAbsolutePath().normalize(), Instant.now());
  }

  /** Absolute path of the folder. */
  public Path path() {
    return path;
  }

  /**
   * Problems that should be fixed, such as a certificate that expires soon or a secret that others
   * can read.
   */
  public List<String> warnings() {
    return warnings;
  }

  /** The node's certificate. */
  public CertificateInfo certificate() {
    return CertificateInfo.of(KeyFiles.CERTIFICATE, own());
  }

  /** Whether one of the folder's authorities has signed this certificate. */
  boolean trusts(X509Certificate certificate) {
    return contents.authorities().stream().anyMatch(a -> KeyInspector.signed(a, certificate));
  }

  X509Certificate own() {
    return contents.chain().getFirst();
  }

  /** TLS for the management server, which requires no client certificate. */
  public SSLContext managementServer() {
    return context(keyManagers(), null);
  }

  /**
   * TLS for clients of the management: trusts only the folder's authority and has no client
   * certificate.
   */
  public SSLContext client() {
    return context(null, trustManagers());
  }

  /** Mutual TLS between nodes: trusts only the folder's authority. */
  SSLContext mutual() {
    return context(keyManagers(), trustManagers());
  }

  public String managementPassword() {
    return contents.password();
  }

  /** A copy of the 32 bytes from which the keys for tensor frames are derived. */
  public byte[] channelKey() {
    return contents.channelKey().clone();
  }

  /** Identifies the channel key without revealing it. */
  public String channelFingerprint() {
    return FrameKey.of(contents.channelKey()).fingerprint();
  }

  static SSLContext context(KeyManager @Nullable [] keys, TrustManager @Nullable [] trusted) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, trusted, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not usable in this JDK", e);
    }
  }

  private KeyManager[] keyManagers() {
    return keyManagers(contents.key(), contents.chain());
  }

  static KeyManager[] keyManagers(PrivateKey key, List<X509Certificate> chain) {
    // The key store exists only in memory, so its password protects nothing.
    char[] none = {};
    try {
      KeyStore store = empty();
      store.setKeyEntry("node", key, none, chain.toArray(X509Certificate[]::new));
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, none);
      return factory.getKeyManagers();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a key in memory is not usable in this JDK", e);
    }
  }

  private TrustManager[] trustManagers() {
    try {
      KeyStore store = empty();
      for (int i = 0; i < contents.authorities().size(); i++) {
        store.setCertificateEntry("ca-" + i, contents.authorities().get(i));
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return factory.getTrustManagers();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a certificate in memory is not usable in this JDK", e);
    }
  }

  private static KeyStore empty() throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try {
      store.load(null, null);
    } catch (IOException e) {
      throw new IllegalStateException("cannot create an empty key store", e);
    }
    return store;
  }

  @Override
  public String toString() {
    return "KeyFolder[" + path + "]";
  }
}
