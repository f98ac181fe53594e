package org.estafette.training.security;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Names of the files of a key folder. */
final class KeyFiles {
  /** Trusted certificates, PEM. */
  static final String CA_CERTIFICATE = "ca.crt";

  /** The node's certificate and any intermediate ones, PEM. */
  static final String CERTIFICATE = "tls.crt";

  /** Private key of the node's certificate, PEM. */
  static final String KEY = "tls.key";

  /** The secret from which the keys for tensor frames are derived: 32 bytes in base64. */
  static final String CHANNEL_KEY = "channel.key";

  /** The password of the management endpoints, one line. */
  static final String PASSWORD = "management.password";

  /**
   * Marks keys that protect only the cluster, and have no management password. It is a file of its
   * own, so that a password that was merely lost never opens the management.
   */
  static final String CLUSTER_ONLY = "cluster-only";

  /**
   * Private key of the authority. It is in a subfolder so that it is not included when the files of
   * the key folder are copied, for example into a Kubernetes secret.
   */
  static final String CA_KEY = "ca/ca.key";

  /** The files that only their owner may read. */
  static final List<String> SECRET = List.of(KEY, CHANNEL_KEY, PASSWORD, CA_KEY);

  /** Length of the channel key in bytes. */
  static final int CHANNEL_KEY_BYTES = 32;

  private KeyFiles() {}

  static boolean clusterOnly(Path folder) {
    return Files.exists(folder.resolve(CLUSTER_ONLY)) && !Files.exists(folder.resolve(PASSWORD));
  }

  static Path caKey(Path folder) {
    return folder.resolve(CA_KEY);
  }
}
