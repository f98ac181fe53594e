package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.actor.log.RedactingLayout;
import org.estafette.training.config.setting.Secrets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No message quotes a secret that was put in the wrong place. */
public class SecretArgumentsTest {
  /** To 192.168.1.10, so no test may join with it. */
  public static final String INVITATION =
      "est11O35fx1bJiq3Ng7xahk2IA0vFOzPpfiXo6nLMQYD89sG3qDFiDI2XcU80ujTruNhaNqJ7tB6jam1tOuIYy";

  private static final String PIECE = "XcU80ujT";
  private static final String KEY = "q3Ng7x/hk2IA0vFOz+pfiXo6nLMQYD8/sG3" + PIECE + "=";
  private static final List<String> SECRETS =
      List.of(
          INVITATION,
          INVITATION.substring(0, 70),
          "ets1" + INVITATION.substring(4),
          "hf_" + PIECE.repeat(4),
          KEY);

  @TempDir Path dir;

  private static void expectRefusal(String line, Object value) {
    InProcessCli.Result result =
        InProcessCli.call(
            Stream.of(line.split(" "))
                .map(word -> word.replace("?", value.toString()))
                .toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isEqualTo(2);
    assertThat(result.out() + result.err()).doesNotContain(PIECE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "node ?",
        "node --key ?",
        "node --port ?",
        "node --jion=?",
        "train ?",
        "train --dry-run --out ?",
        "simulate --set seed=?",
        "checkpoint verify ?"
      })
  void aSecretAsTheWrongArgumentIsRefused(String line) {
    SECRETS.forEach(secret -> expectRefusal(line, secret));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"train ?", "train --data ?", "simulate --faults ?", "simulate --set data.path=?"})
  void aFileWithASecretIsNotReadAsSomethingElse(String line) throws IOException {
    for (String secret : List.of(INVITATION, KEY, "-----BEGIN PRIVATE KEY-----\n" + PIECE)) {
      expectRefusal(line, Files.writeString(dir.resolve("copy"), secret + "\n"));
    }
    expectRefusal(line, Files.writeString(dir.resolve("management.password"), PIECE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"estafette.name = ?", "estafette { ? }", "? = 1", "a = ${?}"})
  void aConfigurationDoesNotGiveAnInvitationAway(String text) throws IOException {
    expectRefusal(
        "train --dry-run ?",
        Files.writeString(dir.resolve("a.conf"), text.replace("?", INVITATION)));
  }

  @Test
  void theEndOfAnInvitationAndAPasswordAreNotQuoted() {
    expectRefusal("node ?", INVITATION.substring(50));
    expectRefusal("node ?", "Kzj1A" + PIECE + "-TxgQfvKvyU");
    expectRefusal("status --password ?", PIECE);
  }

  @Test
  void theLogHidesSecretsInStackTracesToo() {
    LoggerContext context = new LoggerContext();
    RedactingLayout layout = new RedactingLayout();
    layout.setContext(context);
    layout.setPattern("%msg%n");
    layout.start();
    Exception cause = new IOException("http://me:" + PIECE + "@proxy");

    assertThat(
            layout.doLayout(
                new LoggingEvent(
                    "",
                    context.getLogger("a"),
                    Level.WARN,
                    "at {}",
                    cause,
                    new Object[] {SECRETS})))
        .contains("at [est1…", "@proxy")
        .doesNotContain(PIECE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "meta-llama/Llama-4-Scout-17B-16E-Instruct",
        "Qwen2VLForConditionalGeneration",
        "GPTNeoXJapaneseForCausalLM",
        "12fd25f77366fa6b3b4b768ec3050bf629380bac",
        "/drive/1A0vFOzPpfiXo6nLMQYD89sG3qDFiDI2/chats.jsonl",
        "runs/test1WithAVeryLongNameOfItsOwn",
        "est1-node:25520"
      })
  void namesAndDigestsAreNoSecrets(String name) {
    assertThat(Secrets.hidden(name)).isEqualTo(name);
    assertThat(Secrets.areIn(name)).isFalse();
  }
}
