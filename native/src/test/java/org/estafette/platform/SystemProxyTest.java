package org.estafette.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SystemProxyTest {
  private static Optional<SystemProxy> of(Platform.Os os, String output) {
    return SystemProxy.of(os, _ -> output.lines().toList());
  }

  @Test
  void aMacShouldHaveItsProxyForHttpsIfThatIsOn() {
    String output =
        """
        <dictionary> {
          ExceptionsList : <array> {
            0 : *.inner.test
          }
          HTTPEnable : 1
          HTTPPort : 1
          HTTPProxy : plain.test
          HTTPSEnable : 1
          HTTPSPort : 2
          HTTPSProxy : proxy.test
        }
        """;
    assertThat(of(Platform.Os.MACOS, output))
        .contains(new SystemProxy("proxy.test:2", List.of("*.inner.test")));
    assertThat(of(Platform.Os.MACOS, output.replace("SEnable : 1", "SEnable : 0"))).isEmpty();
    assertThat(of(Platform.Os.LINUX, output)).isEmpty();
  }

  @Test
  void windowsShouldHaveOneProxyForAllOrOneForEachProtocol() {
    String output =
        """
            ProxyEnable    REG_DWORD    0x1
            ProxyServer    REG_SZ    SERVER
            ProxyOverride    REG_SZ    *.inner.test;<local>
        """;
    for (String server : List.of("proxy.test:2", "http=plain.test:1;https=proxy.test:2")) {
      assertThat(of(Platform.Os.WINDOWS, output.replace("SERVER", server)))
          .contains(new SystemProxy("proxy.test:2", List.of("*.inner.test", "<local>")));
    }
    assertThat(of(Platform.Os.WINDOWS, output.replace("SERVER", "socks=a:1"))).isEmpty();
    assertThat(of(Platform.Os.WINDOWS, output.replace("0x1", "0x0"))).isEmpty();
  }
}
