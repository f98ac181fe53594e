package org.estafette.training.config.rule;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection.Overlap;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a lone worker with rewards gets rounds that ignore the clock. */
final class RepeatableRulesTest {
  private static final String ALONE = "tuning = on, workers.count = 1, rewards.scores = [exact]";

  @Test
  void aLoneWorkerShouldHaveFixedRounds() {
    RunConfig config = request(ALONE).resolve();

    assertThat(config.localSteps().schedule().name()).isEqualTo("fixed");
    assertThat(config.exchange().codec().name()).isEqualTo("none");
    assertThat(config.exchange().overlap()).isEqualTo(Overlap.OFF);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rewards.scores = []",
        "workers.count = 2",
        "gateway.enabled = true",
        "local-steps.share = 0.1"
      })
  void otherRunsShouldKeepTheirRounds(String setting) {
    assertAdapts(request(ALONE + ", " + setting).resolve());
  }

  @Test
  void aResumeThatInvitesOthersShouldAdaptToThem() {
    Config written = ConfigFactory.parseString(ConfigWriter.render(request(ALONE).resolve()));

    assertAdapts(
        request("gateway.enabled = true")
            .withBegun(Settings.of(written.withoutPath("format"), Source.BEGUN_RUN))
            .knowing(new Known.Machine(1, "", Known.Layout.THREADS, Known.Sharing.SHARED, false))
            .resolve());
  }

  private static void assertAdapts(RunConfig config) {
    assertThat(config.localSteps().schedule().name()).isEqualTo("by-cost");
    assertThat(config.exchange().codec().name()).isEqualTo("auto");
    assertThat(config.exchange().overlap()).isEqualTo(Overlap.AUTO);
  }

  private static Request request(String settings) {
    return Request.of(
        Settings.of(ConfigFactory.parseString(settings).atKey("estafette"), Source.USER));
  }
}
