package org.estafette.training.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;

/** Creates key folders. */
public final class KeyFolderGenerator {
  private static final int PASSWORD_BYTES = 18;
  private static final Map<String, String> CLUSTER_ONLY =
      Map.of(KeyFiles.CLUSTER_ONLY, "These keys protect the cluster, and not its management.\n");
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
    create(folder, Map.of(KeyFiles.PASSWORD, password() + "\n"), hosts, days, force);
  }

  /** A new password or token for the management, which can stand in a URL. */
  public static String password() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(random(PASSWORD_BYTES));
  }

  /** As {@link #create}, but the keys protect only the cluster, and not the management. */
  public static void createForCluster(Path folder) throws IOException {
    create(folder, CLUSTER_ONLY, List.of(), CertificateAuthority.MIN_DAYS, false);
  }

  private static void create(
      Path folder, Map<String, String> management, List<String> hosts, int days, boolean force)
      throws IOException {
    Instant now = Instant.now();
    CertificateAuthority authority = CertificateAuthority.create(days, now);
    Map<String, String> files = new LinkedHashMap<>(management);
    byte[] channelKey = random(KeyFiles.CHANNEL_KEY_BYTES);
    List<X509Certificate> trusted = List.of(authority.certificate());
    files.putAll(node(channelKey, trusted, () -> authority.issue(hosts, days, now)));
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
    if (!canIssue(from)) {
      throw new ConfigException(
          KeyFiles.caKey(from)
              + " is missing (expected the folder that `estafette keys create` made: only that one"
              + " holds the authority's key, which signs new nodes' certificates)");
    }
    Map<String, String> files = another(from, a -> a.issue(hosts, days, Instant.now()));
    try {
      files.putAll(
          KeyFiles.clusterOnly(from)
              ? CLUSTER_ONLY
              : Map.of(
                  KeyFiles.PASSWORD, KeyContents.password(from.resolve(KeyFiles.PASSWORD)) + "\n"));
    } catch (BadKeyFileException e) {
      throw new ConfigException(e.text());
    }
    KeyFolderWriter.write(
        folder, files, force, "replaces its certificate with a new one for the same cluster");
  }

  /**
   * Gives a folder a certificate for these hosts. It keeps its authority and password, or gets
   * them.
   */
  public static void renewFor(Path folder, List<String> hosts) throws IOException {
    if (canIssue(folder) && Files.exists(folder.resolve(KeyFiles.PASSWORD))) {
      add(folder, folder, hosts, CertificateAuthority.MIN_DAYS, true);
    } else {
      create(folder, hosts, CertificateAuthority.MIN_DAYS, true);
      Platform.current().files().deleteIfExists(folder.resolve(KeyFiles.CLUSTER_ONLY));
    }
  }

  /** Whether a folder has the authority's key. */
  public static boolean canIssue(Path folder) {
    return Files.exists(KeyFiles.caKey(folder));
  }

  /**
   * The files of an invited node, by name. The management password is not among them.
   *
   * @param invitation the id that the node's certificate names
   * @throws ConfigException if {@code from} has no authority key or cannot be used
   */
  public static Map<String, String> forInvited(Path from, String invitation) {
    return another(from, authority -> authority.issueInvited(invitation, Instant.now()));
  }

  /**
   * Writes what {@link #forInvited} made on another machine. Files with other names are left out.
   *
   * @throws ConfigException if the folder exists
   */
  public static void writeInvited(Path folder, Map<String, String> received) throws IOException {
    Map<String, String> files = new LinkedHashMap<>(CLUSTER_ONLY);
    for (String name :
        List.of(
            KeyFiles.CA_CERTIFICATE, KeyFiles.CERTIFICATE, KeyFiles.KEY, KeyFiles.CHANNEL_KEY)) {
      files.put(name, Objects.requireNonNullElse(received.get(name), ""));
    }
    KeyFolderWriter.write(folder, files, false, "is not needed");
  }

  /**
   * How far this machine's clock is behind that of the machine that has just made these keys; empty
   * unless that keeps them from being valid here.
   */
  public static Optional<Duration> clockBehind(Path invited) {
    Instant now = Instant.now();
    return KeyInspector.inspect(invited, now).certificates().stream()
        .map(CertificateInfo::from)
        .filter(now::isBefore)
        .max(Comparator.naturalOrder())
        .map(from -> Duration.between(now, from).plus(CertificateAuthority.BACKDATED));
  }

  /** The channel key and the certificates of one more node. */
  private static Map<String, String> another(
      Path from, Function<CertificateAuthority, CertificateAuthority.Issued> issue) {
    try {
      List<X509Certificate> authorities = Pem.certificates(from.resolve(KeyFiles.CA_CERTIFICATE));
      CertificateAuthority authority = authority(from, authorities);
      byte[] channelKey = KeyContents.channelKey(from.resolve(KeyFiles.CHANNEL_KEY));
      return node(channelKey, authorities, () -> issue.apply(authority));
    } catch (BadKeyFileException e) {
      throw new ConfigException(e.text());
    }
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
    throw ConfigException.formatted(
        "%s is not the key of %s (expected a matching key and certificate)",
        file, from.resolve(KeyFiles.CA_CERTIFICATE));
  }

  private static Map<String, String> node(
      byte[] channelKey,
      List<X509Certificate> authorities,
      Supplier<CertificateAuthority.Issued> issue) {
    try {
      CertificateAuthority.Issued issued = issue.get();
      Map<String, String> files = new LinkedHashMap<>();
      files.put(KeyFiles.CHANNEL_KEY, Base64.getEncoder().encodeToString(channelKey) + "\n");
      files.put(
          KeyFiles.CA_CERTIFICATE,
          authorities.stream().map(Pem::write).collect(Collectors.joining()));
      files.put(KeyFiles.CERTIFICATE, Pem.write(issued.certificate()));
      files.put(KeyFiles.KEY, Pem.write(issued.key()));
      return files;
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    }
  }

  private static byte[] random(int bytes) {
    byte[] random = new byte[bytes];
    RANDOM.nextBytes(random);
    return random;
  }
}
