package org.estafette.training.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** A key folder that is read again when its files have changed. */
final class ReloadingKeyFolder {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingKeyFolder.class);

  private final Path path;
  private Loaded loaded;
  private List<Object> seen;

  /** Keys and the TLS context made from them. */
  record Loaded(KeyFolder folder, SSLContext context) {
    static Loaded of(Path path) {
      KeyFolder folder = KeyFolder.open(path);
      return new Loaded(folder, folder.mutual());
    }
  }

  /** Throws a {@link ConfigException} if the folder cannot be used. */
  ReloadingKeyFolder(Path path) {
    this.path = path;
    this.seen = fileStamps(path);
    this.loaded = Loaded.of(path);
  }

  /** The current keys; the previous ones while the folder cannot be used. */
  synchronized Loaded now() {
    List<Object> current = fileStamps(path);
    if (!current.equals(seen)) {
      seen = current;
      try {
        loaded = Loaded.of(path);
        LOG.info(
            "{} has changed; new connections use the certificate {}",
            path,
            loaded.folder().certificate().fingerprint());
      } catch (ConfigException e) {
        // A node that rejoins deletes its former keys while their connections are still closing.
        LOG.atLevel(Files.exists(path) ? Level.ERROR : Level.WARN)
            .log(
                "{} has changed and cannot be used; keeping the previous keys: {}",
                path,
                e.getMessage());
      }
    }
    return loaded;
  }

  /** Attributes that change when a file is replaced. */
  private static List<Object> fileStamps(Path path) {
    List<Object> found = new ArrayList<>();
    for (String file : List.of(KeyFiles.CA_CERTIFICATE, KeyFiles.CERTIFICATE, KeyFiles.KEY)) {
      try {
        BasicFileAttributes a = Files.readAttributes(path.resolve(file), BasicFileAttributes.class);
        String identity = Platform.current().files().identity(path.resolve(file));
        found.add(List.of(a.lastModifiedTime(), a.size(), identity));
      } catch (IOException e) {
        found.add(file);
      }
    }
    return found;
  }
}
