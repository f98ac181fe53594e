package org.estafette.training.config.section;

import java.nio.file.Path;
import java.util.OptionalInt;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.management}. An empty port is "auto": 8558, or a free one if that is in use. */
public record ManagementSection(
    boolean enabled,
    String host,
    OptionalInt port,
    boolean writes,
    String user,
    String passwordFile) {
  /** The file in a run's folder with the password that the run has made for itself. */
  public static final String TOKEN_FILE = "management.token";

  private static final Option<Boolean> ENABLED = Option.flag("management.enabled", true, "");
  private static final Option<String> HOST =
      Option.text(
          "management.host", "127.0.0.1", "Any but a loopback address needs security.keys.");
  private static final Option<OptionalInt> PORT =
      ClusterSection.portOrAuto(
          "management.port", "\"auto\": 8558, or a free one if that is taken; 0: a free one.");
  private static final Option<Boolean> WRITES =
      Option.flag("management.writes", false, "Accept commands that change the run.");
  private static final Option<String> USER = Option.text("management.user", "estafette", "");
  private static final Option<String> PASSWORD_FILE =
      Option.text(
          "management.password-file",
          "",
          "One line. Empty: the password in security.keys, or else a token in the run's folder.");

  public static final Keys KEYS =
      new Keys()
          .section("management", "HTTP, metrics and dashboard of this node (docs/management.md).")
          .add(ENABLED, HOST, PORT, WRITES, USER, PASSWORD_FILE)
          .scope("management", Scope.MACHINE);

  public static ManagementSection read(SectionReader v) {
    return new ManagementSection(
        v.get(ENABLED), v.get(HOST), v.get(PORT), v.get(WRITES), v.get(USER), v.get(PASSWORD_FILE));
  }

  /** Whether the password is the run's own token, which may stand in the dashboard's address. */
  public boolean hasToken() {
    return Path.of(passwordFile).endsWith(TOKEN_FILE);
  }
}
