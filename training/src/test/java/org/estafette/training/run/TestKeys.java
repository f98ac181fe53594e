package org.estafette.training.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.function.Uncheck;
import org.estafette.training.config.RunConfig;
import org.estafette.training.security.KeyFolderGenerator;
import org.estafette.training.security.SecretFiles;

/** The keys of the clusters that tests start without a run's folder. They end with the JVM. */
public final class TestKeys {
  private static final Path FOLDER = Uncheck.get(TestKeys::create);

  private TestKeys() {}

  /** For {@code security.keys}. */
  public static Path folder() {
    return FOLDER;
  }

  /** The configuration with these keys. */
  public static RunConfig in(RunConfig config) {
    return config.withDerived("security.keys", FOLDER.toString(), "a test's");
  }

  private static Path create() throws IOException {
    Path folder = Files.createTempDirectory("estafette-test-keys-");
    KeyFolderGenerator.createForCluster(folder);
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> Uncheck.run(() -> SecretFiles.delete(folder))));
    return folder;
  }
}
