package org.estafette.training.invitation;

import java.io.IOException;
import java.nio.file.Path;
import org.estafette.cache.UserCache;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;

/** The folder for what a user keeps between runs and cannot get again, unlike the cache. */
final class UserSettings {
  private static final String VARIABLE = "XDG_CONFIG_HOME";

  private UserSettings() {}

  /** It need not exist yet. Windows has it in the home too, because AppData may be copied. */
  static Path folder() {
    String named = System.getenv().getOrDefault(VARIABLE, "").strip();
    Path home = Platform.current().files().home(System.getenv().getOrDefault("HOME", "").strip());
    return (named.isEmpty() ? home.resolve(".config") : Path.of(named))
        .resolve("estafette")
        .toAbsolutePath();
  }

  static IOException unusable(Path place, IOException cause) {
    return new IOException(
        Texts.format(
            "%s cannot be used: %s (expected a place that this user can write); %s names another"
                + " folder",
            place, UserCache.reason(cause), VARIABLE),
        cause);
  }
}
