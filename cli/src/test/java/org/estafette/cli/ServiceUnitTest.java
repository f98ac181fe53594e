package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Test;
import org.w3c.dom.NodeList;

final class ServiceUnitTest {
  private static final String ODD = "--data=my \"100%\" $HOME <a&b>\nExecStop=x";
  private static final ServiceUnit UNIT =
      new ServiceUnit(
          List.of("/opt/my tools/estafette", "node", ODD),
          Path.of("work"),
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
}
