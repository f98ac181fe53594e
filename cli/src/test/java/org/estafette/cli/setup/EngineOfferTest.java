package org.estafette.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.cache.UserCache;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dialogue, with a script on the PATH in place of uv. */
final class EngineOfferTest {
  private static final String QUESTION = "/n] ";

  @TempDir Path dir;
  private final Map<String, String> environment = new HashMap<>();
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private final Deque<Integer> typed = new ArrayDeque<>();
  private @Nullable String cache;
  private boolean enterAgrees = true;

  @BeforeEach
  void useOwnCacheAndUv() throws IOException {
    cache = System.setProperty(UserCache.VARIABLE, dir.resolve("cache").toString());
    script("python", "printf 'estafette-has %s\\n' 'torch 2.16' 'transformers 5.27' 'peft 0.22'");
    script(
        "uv",
        """
        for last; do :; done
        case $1 in
          --version) echo uv 0.13.999 ;;
          venv) mkdir -p "$last/bin" && cp "${0%uv}python" "$last/bin" ;;
          pip) [ -z "$FAIL" ] || { echo error: no route; exit 2; } ;;
        esac
        """);
    environment.put("PATH", dir + ":/usr/bin:/bin");
    environment.put("UV_DEFAULT_INDEX", "none"); // So that no real uv is ever fetched.
  }

  @AfterEach
  void restore() {
    System.getProperties().compute(UserCache.VARIABLE, (_, _) -> cache);
  }

  private void script(String name, String text) throws IOException {
    Path file = Files.writeString(dir.resolve(name), "#!/bin/sh\n" + text);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  /** A new process, whose user gives an answer to each question. */
  private EngineOffer offer(String... answers) {
    screen.reset();
    Deque<String> left = new ArrayDeque<>(List.of(answers));
    InputStream keyboard =
        new InputStream() {
          @Override
          public int available() {
            if (!left.isEmpty() && questions() > answers.length - left.size()) {
              (left.pop() + "\n").chars().forEach(typed::add);
            }
            return typed.size();
          }

          @Override
          public int read() {
            return typed.pop();
          }
        };
    PrintStream out = new PrintStream(screen, true, UTF_8);
    return new EngineOffer(environment, keyboard, out, true, enterAgrees, Duration.ofMillis(100));
  }

  private int questions() {
    return screen.toString(UTF_8).split("\\Q" + QUESTION, -1).length - 1;
  }

  @Test
  void shouldSayWhyAndHowMuchAndInstallAfterAYes() {
    assertThat(offer("what?", "Y").test("this machine has a GPU", true)).isTrue();
    assertThat(screen.toString(UTF_8))
        .containsSubsequence("this machine has a GPU", "build", "to download", QUESTION, "ready");
    assertThat(questions()).isEqualTo(2);
    assertThat(offer().test("again", true)).isTrue();
    assertThat(screen.size()).isZero();
  }

  @Test
  void shouldNotAskAgainAfterANo() {
    assertThat(offer("n").test("why", true)).isFalse();
    assertThat(screen.toString(UTF_8)).contains("`estafette engine install`");
    assertThat(offer("y").test("why", true)).isFalse();
    assertThat(screen.size()).isZero();
  }

  @Test
  void shouldGoOnWithoutAnAnswerAndAskOnlyTheNextProcess() {
    typed.add((int) '\n'); // Typed before the question.
    EngineOffer first = offer();
    assertThat(first.test("why", true)).isFalse();
    assertThat(first.test("another worker", true)).isFalse();
    assertThat(questions()).isOne();
    assertThat(offer("").test("why", true)).isTrue();
  }

  @Test
  void aFailedInstallationShouldBeACaution() {
    environment.put("FAIL", "1");
    assertThat(offer("y").test("why", true)).isFalse();
    assertThat(screen.toString(UTF_8)).containsSubsequence("caution", "error: no route");
  }

  @Test
  void shouldNotOfferWhatWouldNotBeUsed() {
    environment.put("ESTAFETTE_PYTHON", "python3");
    assertThat(offer("y").test("why", true)).isFalse();
    assertThat(screen.size()).isZero();
  }

  @Test
  void afterATimeoutOnlyARunThatNeedsItShouldAskAgain() {
    assertThat(offer().test("a GPU", false)).isFalse();
    assertThat(questions()).isOne();
    EngineOffer next = offer("y");
    assertThat(next.test("a GPU", false)).isFalse();
    assertThat(screen.size()).isZero();
    assertThat(next.test("another family", true)).isTrue();
  }

  @Test
  void aNodeShouldNotTakeEnterForAYes() {
    enterAgrees = false;
    assertThat(offer("", "n").test("why", true)).isFalse();
    assertThat(questions()).isEqualTo(2);
  }

  @Test
  void aCoordinatorsWordsShouldNotSteerTheTerminal() {
    assertThat(offer("n").test("lacks\u001b[2J\n  ready", true)).isFalse();
    assertThat(screen.toString(UTF_8).lines().findFirst()).hasValue("  engine    lacks [2J ready");
  }
}
