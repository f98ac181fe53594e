package org.estafette.format.hub;

import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.ProviderException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;
import org.estafette.format.ModelFileException;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;

/**
 * The authorities that are trusted: Java's, the system's, and those that the user has given to
 * Python.
 *
 * <p>On macOS and Windows, the system's authorities are trusted too, unless Java is given a {@code
 * javax.net.ssl.trustStore} or {@code keyStore}.
 */
final class Certificates {
  private static final List<String> VARIABLES =
      List.of("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE");

  private Certificates() {}

  static OkHttpClient.Builder trustedBy(OkHttpClient.Builder client, HubSettings settings)
      throws IOException {
    Set<Certificate> given = given(settings);
    try {
      TrustManager[] trust = withDefaults(given);
      SSLContext context = SSLContext.getDefault();
      if (!given.isEmpty()) {
        context = SSLContext.getInstance("TLS");
        context.init(null, trust, null);
      }
      return client.sslSocketFactory(context.getSocketFactory(), (X509TrustManager) trust[0]);
    } catch (GeneralSecurityException e) {
      throw unreadable(e);
    }
  }

  static X509ExtendedTrustManager trust(HubSettings settings) throws IOException {
    try {
      return (X509ExtendedTrustManager) withDefaults(given(settings))[0];
    } catch (GeneralSecurityException e) {
      throw unreadable(e);
    }
  }

  private static IOException unreadable(GeneralSecurityException e) {
    return new IOException("Java's trusted certificates cannot be read: " + e.getMessage(), e);
  }

  private static Set<Certificate> given(HubSettings settings) throws ModelFileException {
    Set<Certificate> given = new HashSet<>();
    Set<String> seen = new HashSet<>();
    for (String variable : VARIABLES) {
      String path = settings.get(variable);
      if (!path.isEmpty() && seen.add(path)) {
        given.addAll(read(variable, Path.of(path)));
      }
    }
    for (String folder : settings.get("SSL_CERT_DIR").split(File.pathSeparator, -1)) {
      try {
        given.addAll(folder.isEmpty() ? List.of() : read("SSL_CERT_DIR", Path.of(folder)));
      } catch (ModelFileException unusable) {
        // OpenSSL passes over such a folder too, so environments often name one.
      }
    }
    // Whoever has given Java its stores wants exactly those.
    if (Stream.of("trustStore", "keyStore")
        .allMatch(store -> System.getProperty("javax.net.ssl." + store) == null)) {
      given.addAll(inStores(Platform.current().network().certificateStores()));
    }
    return given;
  }

  /** The authorities in the system's stores, where a company or a virus scanner puts its own. */
  private static List<Certificate> inStores(List<String> types) {
    List<Certificate> found = new ArrayList<>();
    for (String type : types) {
      try {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        for (String alias : Collections.list(store.aliases())) {
          if (store.isCertificateEntry(alias)) {
            found.add(store.getCertificate(alias));
          }
        }
      } catch (IOException | GeneralSecurityException | ProviderException unavailable) {
        // Java's own authorities remain, and a connection that fails names SSL_CERT_FILE.
      }
    }
    return found;
  }

  private static List<Certificate> read(String variable, Path path) throws ModelFileException {
    String expected = variable + "=" + path + " (expected a file of certificates in PEM format)";
    List<Certificate> found = new ArrayList<>();
    try {
      for (Path file : files(path)) {
        // The factory reads one byte at a time.
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
          found.addAll(CertificateFactory.getInstance("X.509").generateCertificates(in));
        }
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new ModelFileException(expected + ": " + e, e);
    }
    if (found.isEmpty()) {
      throw new ModelFileException(expected);
    }
    return found;
  }

  /** Python's requests also takes a folder, in which OpenSSL names each file by a hash. */
  private static List<Path> files(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    return Folders.list(path).stream()
        .filter(f -> f.getFileName().toString().matches("[0-9a-f]{8}\\.[0-9]+"))
        .toList();
  }

  private static TrustManager[] withDefaults(Set<Certificate> given)
      throws GeneralSecurityException, IOException {
    Set<Certificate> all = new HashSet<>(given);
    String algorithm = TrustManagerFactory.getDefaultAlgorithm();
    TrustManagerFactory factory = TrustManagerFactory.getInstance(algorithm);
    factory.init((KeyStore) null);
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509TrustManager x509) {
        all.addAll(List.of(x509.getAcceptedIssuers()));
      }
    }
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (Certificate certificate : all) {
      store.setCertificateEntry(String.valueOf(store.size()), certificate);
    }
    factory.init(store);
    return factory.getTrustManagers();
  }
}
