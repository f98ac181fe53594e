package org.estafette.training.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.stages.StageChoice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class PlannerTest {
  private static final Path ROOT = Path.of(System.getProperty("estafette.root", ".."));
  private static final CombinationsDoc DOC = new CombinationsDoc();

  private static RunConfig config(String... settings) {
    Map<String, String> all = new LinkedHashMap<>(Map.of("tuning", "off"));
    for (int i = 0; i < settings.length; i += 2) {
      all.put(settings[i], settings[i + 1]);
    }
    return ConfigReader.read(null, all);
  }

  private static List<Choice> allChoices() {
    return Stream.concat(
            ChoiceExample.USUAL.stream(), ChoiceExample.ALL.stream().map(ChoiceExample::choice))
        .map(choice -> ((Enum<?>) choice).getDeclaringClass())
        .distinct()
        .flatMap(question -> Stream.of(question.getEnumConstants()))
        .map(Choice.class::cast)
        .toList();
  }

  @Test
  void aPlainRunShouldHaveOneChoiceForEachQuestion() {
    RunPlan plan = Planner.plan(config(), Facts.NONE);
    assertThat(plan.choices().stream().map(choice -> choice.terms().question()))
        .containsExactly(Question.values());
    assertThat(plan)
        .hasToString(
            "built-in engine, shards, cross-entropy, whole model, async, one exchange, no"
                + " protection");
  }

  /** Written by hand, so that a change to the generated page cannot take away a pair unnoticed. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PyTorch engine | epochs, preferences, rewards, async, sync, regions, gossip or relay, your own strategy, several exchanges, differential privacy, secure aggregation, personal tensors
          your own program | async, sync, gossip or relay, your own strategy, differential privacy, secure aggregation, personal tensors
          stages | epochs, async, sync, your own strategy, differential privacy, secure aggregation, personal tensors
          core model | weak workers, epochs, preferences, other losses, partial pushes, async, sync, regions, gossip or relay, your own strategy, differential privacy, secure aggregation, personal tensors
          weak workers | epochs, preferences, other losses, partial pushes, async, sync, personal tensors
          epochs | preferences, rewards, other losses, partial pushes, async, sync, gossip or relay, several exchanges
          preferences | partial pushes, paths, async, sync, regions, gossip or relay, your own strategy, several exchanges, differential privacy, secure aggregation, personal tensors
          rewards | partial pushes, async, sync, regions, gossip or relay, your own strategy, differential privacy, secure aggregation, personal tensors
          partial pushes | async, sync, personal tensors
          paths | async, sync
          async | regions, personal tensors
          sync | several exchanges, differential privacy, secure aggregation, personal tensors
          your own strategy | personal tensors
          differential privacy | secure aggregation, personal tensors
          secure aggregation | personal tensors
          """)
  void eachFeatureShouldGoWithTheseAndNoOthers(String feature, String others) {
    ChoiceExample example =
        ChoiceExample.MAIN.stream().filter(e -> e.name().equals(feature)).findFirst().orElseThrow();
    List<ChoiceExample> later =
        ChoiceExample.MAIN.subList(
            ChoiceExample.MAIN.indexOf(example) + 1, ChoiceExample.MAIN.size());
    assertThat(later)
        .filteredOn(other -> DOC.pairing(example, other).verdict() == Pairing.Verdict.TOGETHER)
        .extracting(ChoiceExample::name)
        .containsExactly(others.split(", "));
  }

  @Test
  void aNeedThatAChoiceHasNotThoughtOfShouldBeRefused() {
    // The program's terms say nothing about the moments of paths.
    assertThat(EngineKind.SCRIPT.terms().lacks()).doesNotContainKey(Capability.NEW_MOMENTS);
    assertThat(Planner.denies(EngineKind.SCRIPT, Capability.NEW_MOMENTS)).isTrue();
    assertThat(Planner.denies(EngineKind.JAVA, Capability.NEW_MOMENTS)).isFalse();
    RunConfig paths = config("paths.modules", "2");
    assertThatThrownBy(() -> Planner.plan(paths, Facts.NONE.with(Circumstance.PROGRAM, true)))
        .hasMessageContaining("--paths 2 with a program of your own: ");
  }

  @Test
  void aChoiceShouldOfferOnlyWhatItsQuestionIsAskedFor() {
    for (Choice choice : allChoices()) {
      Terms terms = choice.terms();
      assertThat(terms.offers())
          .as(terms.name())
          .allMatch(offer -> offer.question() == terms.question());
      assertThat(terms.lacks().keySet())
          .as(terms.name())
          .allMatch(lack -> lack.question() == terms.question() && !terms.offers().contains(lack));
    }
  }

  @ParameterizedTest
  @EnumSource(Capability.class)
  void everyCapabilityShouldBeNeededAndOffered(Capability capability) {
    assertThat(allChoices())
        .anyMatch(choice -> choice.terms().needs().containsKey(capability))
        .anyMatch(choice -> choice.terms().offers().contains(capability));
  }

  @Test
  void allReasonsShouldBeGivenAtOnceAndEachPairOnlyOnce() {
    RunConfig config = config("paths.modules", "2", "strategy", "gossip", "model.kind", "process");
    assertThatThrownBy(() -> Planner.plan(config, Facts.NONE))
        .isInstanceOf(ConfigException.class)
        .satisfies(e ->
            assertThat(
                    String.valueOf(e.getMessage())
                        .lines()
                        .map(line -> line.strip().replaceFirst(":.*", "")))
                .containsExactly(
                    "--paths 2 with a program of your own", "--paths 2 with strategy = gossip"));
  }

  @Test
  void epochsShouldGiveWayOnlyIfNobodyHasAskedForThem() {
    assertThat(Planner.plan(config("epochs", "auto"), Facts.NONE).feed())
        .isEqualTo(FeedKind.EPOCHS);
    assertThat(Planner.plan(config("epochs", "auto", "shards.count", "3"), Facts.NONE).feed())
        .isEqualTo(FeedKind.SHARDS);
    assertThat(Planner.refusals(config("epochs", "2", "shards.count", "3"), Facts.NONE))
        .extracting(PlanRefusal::other)
        .containsExactly(FeedKind.EPOCHS);
  }

  @Test
  void stagesThatWereNotAskedForShouldOnlyBeRuledOut() {
    Facts model = Facts.NONE.with(new Facts.Model(true, 4, false));
    assertThat(StageChoice.isAllowedIn(Planner.plan(config(), model))).isTrue();
    assertThat(StageChoice.isAllowedIn(Planner.plan(config("strategy", "gossip"), model)))
        .isFalse();
    assertThat(StageChoice.isAllowedIn(Planner.plan(config("stages.count", "1"), model))).isFalse();
    assertThat(
            StageChoice.isAllowedIn(
                Planner.plan(config(), Facts.NONE.with(new Facts.Model(false, 0, false)))))
        .isFalse();
  }

  @Test
  void everyChoiceShouldHaveAnExample() {
    assertThat(
            Stream.concat(
                ChoiceExample.USUAL.stream(),
                ChoiceExample.ALL.stream().map(ChoiceExample::choice)))
        .containsExactlyInAnyOrderElementsOf(allChoices());
  }

  @Test
  void thePageAndTheCrossedRunsShouldHaveThePlannersAnswers() throws IOException {
    String page = Files.readString(ROOT.resolve(CombinationsDoc.PAGE));
    String advice = "out of date: run dev/docs and commit what it changes";
    assertThat(page).as(advice).isEqualTo(DOC.page(page));
    assertThat(Files.readString(ROOT.resolve(CombinationsDoc.DATA)))
        .as(advice)
        .isEqualTo(DOC.data());
  }
}
