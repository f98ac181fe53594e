package org.estafette.training.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;
import org.estafette.training.method.ConfiguredMailbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The name of a built-in mailbox selects its method. */
final class MailboxNamesTest {
  @TempDir Path dir;

  private static RunConfig read(String settings) {
    Map<String, String> all = new LinkedHashMap<>();
    for (String setting : ("workers.count=4 " + settings).split(" ", 0)) {
      all.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    RunConfig config = ConfigReader.read(null, all);
    ConfiguredMailbox.check(config);
    return config;
  }

  @ParameterizedTest
  @CsvSource({
    "mailbox=delayed-nesterov, outer.rule=delayed-nesterov, tuning=on",
    "mailbox=delayed-nesterov, outer.rule=delayed-nesterov, tuning=on outer.momentum=0.9",
    "mailbox=sync, strategy=sync, tuning=on",
    "mailbox=sync, strategy=sync, tuning=off",
    "mailbox=gossip, strategy=gossip, tuning=on",
    "mailbox=gossip, strategy=gossip, tuning=off gossip.asynchronous=true",
    "mailbox=relay, strategy=relay, tuning=on",
    "mailbox=relay, strategy=relay, tuning=off relay.asynchronous=true"
  })
  void shouldGiveTheRunOfItsMethod(String mailbox, String method, String rest) {
    RunConfig named = read(mailbox + " " + rest);
    RunConfig expected = read(method + " " + rest);
    assertThat(named.settings().without("mailbox"))
        .isEqualTo(expected.settings().without("mailbox"));
    assertThat(ConfiguredMailbox.create(named)).hasSameClassAs(ConfiguredMailbox.create(expected));
  }

  @Test
  void synchronousRoundsShouldBeRefusedForAnotherStrategy() {
    assertThatThrownBy(() -> read("mailbox=sync strategy=async"))
        .hasMessageContaining("mailbox = sync; expected");
  }

  @Test
  void onlyANamedDelayedNesterovShouldReplaceTheDefault() {
    assertThat(ConfiguredMailbox.method(read("tuning=on"))).isSameAs(Mailbox.ON_ARRIVAL);
    assertThat(ConfiguredMailbox.method(read("tuning=on mailbox=delayed-nesterov")))
        .isEqualTo(new DelayedNesterov(1, 0.5, 4, 0));
    RunConfig both = read("mailbox=delayed-nesterov outer.rule=sgd");
    assertThat(both.server().outer().rule().name()).isEqualTo("sgd");
    assertThat(ConfiguredMailbox.method(both)).isSameAs(Mailbox.ON_ARRIVAL);
  }

  @Test
  void aStoredRunShouldKeepItsMethod() throws IOException {
    String plain = ConfigWriter.render(read("tuning=on"));
    Path named =
        Files.writeString(
            dir.resolve("named.conf"), plain.replace("mailbox=auto", "mailbox=delayed-nesterov"));
    Settings again =
        Settings.of(ConfigFactory.parseString("estafette.mailbox = delayed-nesterov"), Source.USER);
    for (Settings given : new Settings[] {Settings.NONE, again}) {
      RunConfig resumed = Request.of(given).resuming(named).resolve();
      assertThat(resumed.mailbox().name()).isEqualTo("delayed-nesterov");
      assertThat(resumed.server().outer().rule().name()).isEqualTo("sgd");
      assertThat(ConfiguredMailbox.method(resumed)).isSameAs(Mailbox.ON_ARRIVAL);
    }
    Path unnamed = Files.writeString(dir.resolve("unnamed.conf"), plain);
    assertThatThrownBy(() -> Request.of(again).resuming(unnamed).resolve())
        .hasMessageContaining("mailbox = delayed-nesterov with outer.rule = sgd");
  }
}
