package org.estafette.training.invitation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The text of an invitation, and what people and programs do to it. */
final class InvitationTest {
  private static final Invitation ONE = to("192.168.1.10");
  private static final String TEXT = ONE.text();

  /** Its bytes are fixed, so that no test depends on luck. */
  static Invitation to(String... addresses) {
    byte[] fingerprint = new byte[Invitation.FINGERPRINT_BYTES];
    byte[] secret = new byte[Invitation.SECRET_BYTES];
    for (int i = 0; i < fingerprint.length; i++) {
      fingerprint[i] = (byte) (i * 37);
      secret[i % secret.length] = (byte) (i * 101);
    }
    return new Invitation(
        Stream.of(addresses).map(a -> GatewayAddress.parse(a, 25443)).toList(),
        fingerprint,
        secret);
  }

  private static String refusal(String text) {
    String message =
        catchThrowableOfType(ConfigException.class, () -> Invitation.parse(text)).getMessage();
    for (int i = 4; i + 6 <= TEXT.length(); i++) {
      assertThat(message).doesNotContain(TEXT.substring(i, i + 6));
    }
    return String.valueOf(message);
  }

  @Test
  void shouldKeepEveryKindOfAddress() {
    Invitation all =
        to("10.0.0.1:1", "[2001:db8::7]:65535", "lab.example", "https://ml.example:8443/a/b");
    assertThat(all.text()).matches("est1[A-Za-z0-9]+");
    Invitation read = Invitation.parse(all.text());
    assertThat(read).isEqualTo(all);
    assertThat(read.addresses().stream().map(GatewayAddress::proxy))
        .containsExactly(false, false, false, true);
  }

  @Test
  void shouldKeepItsForm() {
    assertThat(TEXT)
        .isEqualTo(
            "est11O35fx1bJiq3Ng7xahk2IA0vFOzPpfiXo6nLMQYD89sG3qDFiDI2XcU80ujTruNhaNqJ7tB6jam1tOuIYy");
  }

  @Test
  void shouldNotShowItsSecret() {
    assertThat(ONE.toString()).isEqualTo("invitation " + ONE.id() + " to 192.168.1.10:25443");
    assertThat(ONE.secret()).hasSize(32).doesNotContain(ONE.id());
    assertThat(Secrets.hidden("cannot use '" + TEXT + "' at est1-node"))
        .isEqualTo("cannot use 'est1… at est1-node");
  }

  @Test
  void shouldSayThatItWasCutOffWhereverThatHappened() {
    for (int length = 4; length < TEXT.length(); length++) {
      assertThat(refusal(TEXT.substring(0, length))).contains("it was cut off");
    }
  }

  @Test
  void shouldSayThatACharacterIsMistypedWhereverItIs() {
    for (int i = 4; i < TEXT.length(); i++) {
      char wrong = TEXT.charAt(i) == 'O' ? '0' : 'O';
      assertThat(refusal(TEXT.substring(0, i) + wrong + TEXT.substring(i + 1)))
          .contains("a character is mistyped");
    }
  }

  @Test
  void shouldRecogniseOtherDamageAndNameIt() {
    List<List<String>> cases =
        List.of(
            List.of(TEXT + "x", "something was added"),
            List.of(TEXT.substring(3), "lacks its beginning"),
            List.of(TEXT.toLowerCase(Locale.ROOT), "only one case"),
            List.of(TEXT.substring(0, 30) + "…", "ellipsis"),
            List.of("est1…", "ellipsis"),
            List.of(TEXT.substring(0, 40) + "-\n" + TEXT.substring(40), "position 41"),
            List.of("est2" + TEXT.substring(4), "newer release"),
            List.of(TEXT + "A".repeat(100_000), "at most 1000"));
    for (List<String> one : cases) {
      assertThat(Invitation.looksLike(one.get(0))).as(one.get(1)).isTrue();
      assertThat(refusal(one.get(0))).contains(one.get(1));
    }
  }

  @Test
  void shouldSurviveWrappingQuotesAndACapital() {
    for (String text :
        List.of(
            TEXT.substring(0, 40) + "\r\n  " + TEXT.substring(40),
            TEXT.substring(0, 40) + (char) 0x200B + TEXT.substring(40),
            "“" + TEXT + "”",
            "`" + TEXT + "`.",
            "E" + TEXT.substring(1))) {
      assertThat(Invitation.looksLike(text)).isTrue();
      assertThat(Invitation.parse(text)).isEqualTo(ONE);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "est1",
        "est1:25520",
        "est1.example.org",
        "est1-gpu-cluster-node-17",
        "EST1-Workstation-Room12:25520",
        "est1,est2",
        "file:est1",
        "192.168.1.10:25520"
      })
  void shouldLeaveHostsAlone(String host) {
    assertThat(Invitation.looksLike(host)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "Lab.Example, lab.example:25443, https://lab.example:25443",
    "10.0.0.1:443, 10.0.0.1:443, https://10.0.0.1",
    "2001:DB8:0:0:0:0:0:7, [2001:db8::7]:25443, https://[2001:db8::7]:25443",
    "[::1]:9, [::1]:9, https://[::1]:9",
    "https://ml.example/run/, https://ml.example/run, https://ml.example/run",
    "https://[fd00::]:8443, https://[fd00::]:8443, https://[fd00::]:8443"
  })
  void shouldReadAnAddress(String given, String written, String uri) {
    GatewayAddress address = GatewayAddress.parse(given, 25443);
    assertThat(address).hasToString(written).isEqualTo(GatewayAddress.parse(written, 1));
    assertThat(address.uri()).hasToString(uri);
    assertThat(address.uri().getHost()).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0.0.0.0",
        "10.1",
        "300.1.1.1",
        "a:0",
        "a:70000",
        "a/path",
        "a b",
        "http://a",
        "https://user@a",
        "https://a/../b",
        "https://a/b?c",
        "fe80::1%eth0"
      })
  void shouldRefuseWhatCannotBeDialled(String address) {
    assertThatThrownBy(() -> GatewayAddress.parse(address, 25443))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("HOST:PORT");
  }
}
