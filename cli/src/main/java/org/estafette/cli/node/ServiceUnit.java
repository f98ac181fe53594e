package org.estafette.cli.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.cli.process.ExitStatus;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.Network;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;

/**
 * The file with which systemd or launchd keeps a paired machine waiting. It holds no secret.
 *
 * @param command the launcher by its full path, and its arguments
 * @param folder in which it starts, and writes its logs
 * @param home the user's home folder
 */
record ServiceUnit(List<String> command, Path folder, Path home, Map<String, String> environment) {
  /** A service starts without the variables of the user's shell. Proxies may hold passwords. */
  private static final Pattern KEPT =
      Pattern.compile(
          "PATH|JAVA_HOME|SSL_CERT_FILE|XDG_(CACHE|CONFIG|DATA)_HOME|\\w+_VISIBLE_DEVICES"
              + "|CUDA_DEVICE_ORDER|ZE_AFFINITY_MASK|ONEAPI_DEVICE_SELECTOR"
              + "|ESTAFETTE_(CACHE|CLASSPATH|JAVA_HOME|OPTS|PYTHON)");

  /** Who starts the service. */
  enum Manager {
    SYSTEMD,
    LAUNCHD,
    /** That of this system. */
    AUTO
  }

  /** For this installation, in the current folder and environment. */
  static ServiceUnit of(List<String> arguments) {
    Map<String, String> environment = new TreeMap<>(System.getenv());
    String launcher =
        environment.getOrDefault(
            "ESTAFETTE_COMMAND", System.getProperty("estafette.command", "./estafette"));
    Path program =
        launcher.contains("/")
            ? Path.of(launcher)
            : Platform.current().tools(environment).find(launcher).orElse(Path.of(launcher));
    List<String> command = new ArrayList<>(arguments);
    command.addFirst(program.toAbsolutePath().normalize().toString());
    environment.keySet().removeIf(name -> !KEPT.matcher(name).matches());
    Path home = Path.of(System.getProperty("user.home", ""));
    return new ServiceUnit(command, Path.of("").toAbsolutePath(), home, environment);
  }

  String text(Manager manager, Platform platform) {
    if (manager == Manager.AUTO && platform.os() == Platform.Os.WINDOWS) {
      throw new ConfigException(
          platform.unsupported(
              "--service",
              "it has neither systemd nor launchd; let the Task Scheduler start `estafette node`"
                  + " when you log in"));
    }
    return manager == Manager.LAUNCHD || isAgentOnMac(manager, platform) ? launchd() : systemd();
  }

  private static boolean isAgentOnMac(Manager manager, Platform platform) {
    return manager != Manager.SYSTEMD && platform.os() == Platform.Os.MACOS;
  }

  /** What may keep the service from starting. Whether the user has granted access is unknown. */
  List<Notice> cautions(Manager manager, Platform platform) {
    if (!isAgentOnMac(manager, platform)) {
      return List.of();
    }
    return Stream.concat(
            ifProtected(Path.of(command.getFirst()), "move Estafette to"),
            ifProtected(folder, "run this command in"))
        .toList();
  }

  private Stream<Notice> ifProtected(Path path, String remedy) {
    return Stream.of("Desktop", "Documents", "Downloads")
        .map(home::resolve)
        .filter(denied -> path.startsWith(denied) || real(path).startsWith(real(denied)))
        .map(denied ->
            Notice.caution(
                Texts.format(
                    "the service needs %s, but unless you have granted access, macOS keeps services"
                        + " out of %s; if it does not start, %s another folder, such as"
                        + " ~/estafette",
                    path, denied.getFileName(), remedy)));
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path;
    }
  }

  private String systemd() {
    return Texts.format(
        """
        # Save as ~/.config/systemd/user/estafette.service, and run:
        #   systemctl --user enable --now estafette
        #   loginctl enable-linger
        [Unit]
        Description=Estafette, waiting for runs

        [Service]
        ExecStart=%s
        WorkingDirectory=%s
        %sNice=10
        # The node submits its round when it is stopped.
        KillMode=mixed
        SuccessExitStatus=%d
        Restart=on-failure
        RestartSec=10
        # A wrong setting, or a machine that was removed.
        RestartPreventExitStatus=%d %d

        [Install]
        WantedBy=default.target
        """,
        command.stream()
            .map(word -> quoted(word).replace("$", "$$"))
            .collect(Collectors.joining(" ")),
        folder.toString().replace("%", "%%").replace("\n", "\\n"),
        environment.entrySet().stream()
            .map(e -> "Environment=" + quoted(e.getKey() + "=" + e.getValue()) + "\n")
            .collect(Collectors.joining()),
        ExitStatus.INTERRUPTED.code(),
        ExitStatus.USAGE.code(),
        ExitStatus.JOIN.code());
  }

  private static String quoted(String word) {
    String escaped =
        word.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("%", "%%");
    return word.matches("[\\w@+=:,./-]+") ? word : '"' + escaped + '"';
  }

  private String launchd() {
    Map<String, String> marked = new TreeMap<>(environment);
    marked.put(Network.LAUNCHD_AGENT, "1");
    return Texts.format(
        """
        <?xml version="1.0" encoding="UTF-8"?>
        <!-- Save as ~/Library/LaunchAgents/org.estafette.node.plist, and run:
             launchctl bootstrap gui/$UID ~/Library/LaunchAgents/org.estafette.node.plist -->
        <plist version="1.0">
        <dict>
          <key>Label</key><string>org.estafette.node</string>
          <key>ProgramArguments</key>
          <array>
        %s  </array>
          <key>WorkingDirectory</key>%s
          <key>EnvironmentVariables</key>
          <dict>
        %s  </dict>
          <key>StandardOutPath</key>%4$s
          <key>StandardErrorPath</key>%4$s
          <!-- Otherwise macOS throttles it. -->
          <key>ProcessType</key><string>Interactive</string>
          <key>Nice</key><integer>10</integer>
          <key>KeepAlive</key><true/>
          <key>ThrottleInterval</key><integer>300</integer>
        </dict>
        </plist>
        """,
        command.stream().map(word -> "    " + string(word) + "\n").collect(Collectors.joining()),
        string(folder.toString()),
        marked.entrySet().stream()
            .map(e -> "    <key>" + e.getKey() + "</key>" + string(e.getValue()) + "\n")
            .collect(Collectors.joining()),
        string(folder.resolve("estafette-node.out").toString()));
  }

  private static String string(String text) {
    return "<string>"
        + text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
        + "</string>";
  }
}
