package org.estafette.training.invitation;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.io.function.Uncheck;
import org.estafette.notice.Texts;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.KeyFolderGenerator;
import org.estafette.training.security.SecretFiles;

/**
 * The keys with which an invited node becomes a member: a certificate of its own, which names its
 * invitation, and the channel key. The management password and the authority's key are never among
 * them.
 *
 * <p>A member gets them from the gateway, and keeps them only in memory.
 */
public final class NodeKeys implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int MAX_BYTES = 64 * 1024;

  private final Path temporary;
  private Runnable forget = () -> {};

  private NodeKeys(Path temporary) {
    this.temporary = temporary;
  }

  /**
   * At the gateway: makes keys for one more node.
   *
   * @param security that of the gateway's node
   * @param invitation the id of the node's invitation
   * @throws IOException if this node cannot; the message is for the invited node and has no path
   */
  public static byte[] issue(SecuritySection security, String invitation) throws IOException {
    if (security.keys().isEmpty()) {
      throw new IOException("the run has no keys to give to a member");
    }
    Path folder = Path.of(security.keys());
    if (!KeyFolderGenerator.canIssue(folder)) {
      throw new IOException(
          "the run's --keys lack the authority's key, so it cannot make keys for this node; to"
              + " join as a member, give this node --keys of its own");
    }
    try {
      return JSON.writeValueAsBytes(KeyFolderGenerator.forInvited(folder, invitation));
    } catch (ConfigException e) {
      throw new IOException(
          "the run's keys cannot be used to make more; `estafette keys show` there says why", e);
    }
  }

  /**
   * At the node: reads what {@link #issue} made. The keys pass through a temporary folder, and then
   * stay only in memory.
   *
   * @throws IOException if they cannot be stored or used; the message can follow "because"
   */
  public static NodeKeys unpack(byte[] issued) throws IOException {
    Map<String, String> files;
    try {
      files =
          issued.length > MAX_BYTES
              ? null
              : JSON.readValue(issued, new TypeReference<Map<String, String>>() {});
    } catch (IOException e) {
      files = null; // The cause would quote the keys.
    }
    if (files == null) {
      throw new IOException("the gateway's answer holds no keys");
    }
    NodeKeys keys = store(files);
    try {
      KeyFolder read = KeyFolder.open(keys.folder());
      SecretFiles.delete(keys.temporary); // Now, because a process that is killed cannot.
      keys.forget = read.keepInMemory();
      return keys;
    } catch (ConfigException e) {
      Optional<Duration> behind = KeyFolderGenerator.clockBehind(keys.folder());
      keys.close();
      throw new IOException(
          behind
              .map(NodeKeys::wrongClock)
              .orElse("the keys from the gateway cannot be used: " + e.getMessage()),
          e);
    }
  }

  private static NodeKeys store(Map<String, String> files) throws IOException {
    NodeKeys keys = null;
    try {
      keys = new NodeKeys(Files.createTempDirectory("estafette-keys-"));
      KeyFolderGenerator.writeInvited(keys.folder(), files);
      return keys;
    } catch (IOException | ConfigException e) {
      if (keys != null) {
        keys.close();
      }
      throw new IOException("this node cannot store its keys: " + e.getMessage(), e);
    }
  }

  private static String wrongClock(Duration behind) {
    return Texts.format(
        "this machine's clock is %,.1f hours behind the coordinator's, so its certificate is not"
            + " valid yet; set the clock that is wrong",
        behind.toSeconds() / 3600.0);
  }

  /** The value for {@code security.keys}, in this process. */
  public Path folder() {
    return temporary.resolve("keys");
  }

  /** Forgets the keys. */
  @Override
  public void close() {
    forget.run();
    Uncheck.run(() -> SecretFiles.delete(temporary));
  }
}
