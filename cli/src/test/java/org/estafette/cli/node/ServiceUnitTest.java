package org.estafette.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.estafette.notice.Notice;
import org.estafette.platform.Network;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.NodeList;

final class ServiceUnitTest {
  private static final String ODD = "--data=my \"100%\" $HOME <a&b>\nExecStop=x";
  private static final ServiceUnit UNIT =
      new ServiceUnit(
          List.of("/opt/my tools/estafette", "node", ODD),
          Path.of("work"),
          Path.of("home"),
          Map.of("ESTAFETTE_OPTS", "-Xmx1g -Da=$b"));

  @Test
  void systemdShouldGetEachWordAsItIs() {
    assertThat(UNIT.text(ServiceUnit.Manager.AUTO, Platform.LINUX_X86_64).lines())
        .contains(
            "ExecStart=\"/opt/my tools/estafette\" node"
                + " \"--data=my \\\"100%%\\\" $$HOME <a&b>\\nExecStop=x\"",
            "Environment=\"ESTAFETTE_OPTS=-Xmx1g -Da=$b\"", "RestartPreventExitStatus=2 8");
  }

  @Test
  void launchdShouldGetEachWordAsItIs() throws Exception {
    String text = UNIT.text(ServiceUnit.Manager.AUTO, Platform.MACOS_ARM64);
    NodeList strings =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))
            .getElementsByTagName("string");
    assertThat(IntStream.range(1, 4).mapToObj(i -> strings.item(i).getTextContent()))
        .isEqualTo(UNIT.command());
  }

  @Test
  void windowsShouldBeToldItsOwnWay() {
    assertThatThrownBy(() -> UNIT.text(ServiceUnit.Manager.AUTO, Platform.WINDOWS_X86_64))
        .hasMessageContaining("Task Scheduler");
  }

  @Test
  void anAgentShouldKnowThatItIsOne() {
    assertThat(UNIT.text(ServiceUnit.Manager.AUTO, Platform.MACOS_ARM64))
        .contains("<key>" + Network.LAUNCHD_AGENT + "</key>");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Desktop", "Documents", "Downloads"})
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it needs a symbolic link")
  void onlyAMacShouldWarnOfTheFoldersThatItDeniesToAgents(String name, @TempDir Path home)
      throws IOException {
    Path denied = Files.createDirectories(home.resolve(name).resolve("estafette"));
    Path link = Files.createSymbolicLink(home.resolve("link"), denied);
    Path open = home.resolve(name + "-old");
    for (Path launcher : List.of(denied, link)) {
      assertThat(cautions(launcher, open, home, Platform.MACOS_ARM64))
          .singleElement()
          .asString()
          .contains("out of " + name, "move Estafette");
    }
    assertThat(cautions(open, denied, home, Platform.MACOS_ARM64))
        .singleElement()
        .asString()
        .contains("run this command in another folder");
    assertThat(cautions(open, open, home, Platform.MACOS_ARM64)).isEmpty();
    assertThat(cautions(denied, denied, home, Platform.LINUX_X86_64)).isEmpty();
  }

  private static List<Notice> cautions(Path launcher, Path folder, Path home, Platform platform) {
    ServiceUnit unit = new ServiceUnit(List.of(launcher.toString()), folder, home, Map.of());
    assertThat(unit.text(ServiceUnit.Manager.LAUNCHD, platform)).contains("<plist");
    return unit.cautions(ServiceUnit.Manager.LAUNCHD, platform);
  }
}
