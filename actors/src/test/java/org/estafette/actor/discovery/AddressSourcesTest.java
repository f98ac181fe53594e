package org.estafette.actor.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class AddressSourcesTest {
  private static AddressSource of(String text) {
    return AddressSources.parse(text, ConfigFactory.empty());
  }

  @Test
  void shouldTakeAddressesInTheirOrder() throws Exception {
    assertThat(of("b:2, a:1,[::1]:3").lookUp())
        .containsExactly(new HostPort("b", 2), new HostPort("a", 1), new HostPort("::1", 3));
    assertThat(new HostPort("::1", 3)).hasToString("[::1]:3");
  }

  /** A node ignores messages addressed to another spelling of its address. */
  @ParameterizedTest
  @CsvSource({
    "::1, ::1",
    "0:0:0:0:0:0:0:1, ::1",
    "[FD00:0:0:0:0:0:0:2], fd00::2",
    "2001:db8:0:0:1:0:0:1, 2001:db8::1:0:0:1",
    "2001:DB8:0:1:1:1:1:1, 2001:db8:0:1:1:1:1:1",
    "1:0:0:2:0:0:0:3, 1:0:0:2::3",
    "1:2:3:4:5:6:0:0, 1:2:3:4:5:6::",
    "::, ::",
    "::ffff:10.0.0.1, 10.0.0.1",
    "fe80::1%eth0, fe80::1%eth0",
    "Node-1.example.org, Node-1.example.org"
  })
  void shouldCanonicalizeAddresses(String given, String spelled) {
    assertThat(new HostPort(given, 1).host()).isEqualTo(spelled);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "here",
        "host:",
        "host:0",
        "host:70000",
        "a:1,,b:2",
        "a b:1",
        "",
        "dns:",
        "dns:a:b:1",
        "dns:a:0",
        "file:",
        "kubernetes:",
        "::1:3"
      })
  void shouldRefuseAnInvalidAddressAndReportWhatIsExpected(String text) {
    assertThatThrownBy(() -> AddressSources.check(text))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("--join " + text)
        .hasMessageContaining("expected");
  }

  @Test
  void shouldRereadTheFileOnEachLookup(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("seeds");
    AddressSource source = of("file:" + file);
    assertThatThrownBy(source::lookUp)
        .isInstanceOf(LookupException.class)
        .hasMessageContaining(file + " does not exist yet");
    Files.writeString(file, "# none yet\n\n");
    assertThatThrownBy(source::lookUp).hasMessageContaining("contains no address");
    Files.writeString(file, "# the first\n10.0.0.1:25520  # rack 3\n\n10.0.0.2:25520\n");
    assertThat(source.lookUp())
        .containsExactly(new HostPort("10.0.0.1", 25520), new HostPort("10.0.0.2", 25520));
    Files.writeString(file, "10.0.0.1:25520\nnonsense\n");
    assertThatThrownBy(source::lookUp)
        .hasMessageContaining(file + ":2: this line is not an address")
        .hasMessageNotContaining("nonsense");
  }

  @Test
  void shouldFindTheAddressesOfANameWithAPort() throws Exception {
    assertThat(of("dns:127.0.0.9:25520").lookUp())
        .containsExactly(new HostPort("127.0.0.9", 25520));
    assertThatThrownBy(() -> of("dns:no-such-host.invalid:25520").lookUp())
        .isInstanceOf(LookupException.class)
        .hasMessageContaining("no-such-host.invalid does not resolve")
        .hasMessageContaining("getent hosts");
  }

  @Test
  void shouldFindServiceRecordsWithTheirPorts() throws Exception {
    try (FakeDns dns =
        FakeDns.start(
            "_estafette._tcp.cluster.test",
            List.of(
                new HostPort("b.cluster.test", 25521), new HostPort("a.cluster.test", 25520)))) {
      Config settings =
          ConfigFactory.parseString(
              "akka { loglevel = OFF, io.dns.async-dns.nameservers = [\"127.0.0.1:"
                  + dns.port()
                  + "\"] }");
      try (AddressSource source = AddressSources.parse("dns:cluster.test", settings)) {
        assertThat(source.lookUp())
            .containsExactly(
                new HostPort("a.cluster.test", 25520), new HostPort("b.cluster.test", 25521));
      }
      try (AddressSource source = AddressSources.parse("dns:_other._tcp.cluster.test", settings)) {
        assertThatThrownBy(source::lookUp)
            .hasMessageContaining("no SRV record _other._tcp.cluster.test");
      }
    }
  }

  @Test
  void shouldTryTheAddressesThatANameResolvesTo() {
    HostPort name = new HostPort("localhost", 25520);
    assertThat(AddressAliases.of(List.of(name), false))
        .startsWith(name)
        .contains(new HostPort("127.0.0.1", 25520));
  }

  @Test
  void shouldChooseTheAddressFromWhichTheOtherIsReached() {
    assertThat(LocalAddress.towards(new HostPort("127.0.0.1", 25520))).isEqualTo("127.0.0.1");
    assertThatThrownBy(() -> LocalAddress.towards(new HostPort("no-such-host.invalid", 1)))
        .isInstanceOf(JoinException.class)
        .hasMessageContaining("--host ADDRESS");
  }
}
