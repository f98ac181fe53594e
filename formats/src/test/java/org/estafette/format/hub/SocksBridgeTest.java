package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SocksBridgeTest {
  @Test
  void shouldServeNobodyWhoLacksItsSecret() throws IOException {
    try (LocalSocks socks = new LocalSocks(0);
        Socket other = new Socket()) {
      socks.refusing = true;
      other.connect(SocksBridge.to(URI.create("socks5h://" + socks.address())).address());
      String request = "CONNECT hub.test:443 HTTP/1.1\r\nProxy-Authorization: Bearer x\r\n\r\n";
      other.getOutputStream().write(request.getBytes(US_ASCII));
      assertThat(other.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 403");
      assertThat(socks.targets).isEmpty();
    }
  }

  @Test
  void shouldKnowTheLocalNetworkWithoutALookup() {
    assertThat(List.of("192.168.1.10", "100.101.1.2", "[fd00::1]", "desktop", "Mac.local"))
        .allMatch(SocksBridge::isLocal);
    assertThat(List.of("192.0.2.1", "[2001:db8::1]", "hub.test", "local.test", "10.hub.test"))
        .noneMatch(SocksBridge::isLocal);
  }
}
