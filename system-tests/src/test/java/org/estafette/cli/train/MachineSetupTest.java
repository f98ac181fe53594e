package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.actor.session.MachineSetup;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.Main;
import org.estafette.cli.print.ProgressPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.progress.Detail;
import org.estafette.cli.progress.ProgressDisplay;
import org.estafette.format.model.TinyFolders;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.plan.Facts;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dry runs have models of gigabytes, beside which the memory of the test's JVM is little. */
@Tag("system")
final class MachineSetupTest {
  private static final String DRY =
      "train --dry-run --data @/tiny.txt --out @/run --device cpu --set model.gpt.layers=24"
          + " --set model.gpt.width=1024 --set model.context=2048";

  @TempDir Path dir;

  @BeforeEach
  void write() throws IOException {
    TinyRuns.text(dir);
  }

  private InProcessCli.Result call(String command) {
    return InProcessCli.call(
        Arrays.stream(command.split(" "))
            .map(word -> word.replace("@", dir.toString()))
            .toArray(String[]::new));
  }

  private String run(String command) {
    InProcessCli.Result result = call(command);
    assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
    return result.out();
  }

  /** What a dry run prints, without the seconds that it takes to find the time. */
  private String planned(String command) throws IOException {
    List<String> words =
        Arrays.stream(command.split(" "))
            .dropWhile(word -> !word.equals("--data"))
            .map(word -> word.replace("@", dir.toString()))
            .toList();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    try (RunParts parts = DryRun.open(words, line -> out.println("  " + line));
        ProgressDisplay display =
            ProgressDisplay.of(out, true, Detail.VERBOSE, parts.config().tokens())) {
      ProgressPrinter.header(display, parts.overview(), Detail.VERBOSE);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }

  private long megabytes(String options) throws IOException {
    return megabytesOf(DRY + options);
  }

  private long megabytesOf(String command) throws IOException {
    String out = planned(command + " --set compute.memory=1000GB");
    Matcher line = Pattern.compile("  memory    about ([0-9.]+) GB").matcher(out);
    assertThat(line.find()).as(out).isTrue();
    return Math.round(1000 * Double.parseDouble(line.group(1)));
  }

  @Test
  void aDryRunListsTheTimeAndTheMemoryAndLeavesNoFolder() {
    assertThat(run(DRY + " --threads 3 --set compute.memory=1000GB"))
        .contains(
            "  compute   1 worker with 3 threads: one worker's threads share one copy of a"
                + " large model")
        .containsPattern(
            "  time      (about [0-9.,]+ (h|min) for the whole run|unknown .* did not settle)")
        .containsPattern("MB  worker +activations")
        .containsPattern("MB  server +parameters");
    assertThat(dir.resolve("run")).doesNotExist();
  }

  @Test
  void aDryRunSaysWhyItKnowsNoTime() {
    assertThat(run(DRY + " --set compute.memory=1000GB --nodes-only"))
        .contains("  time      unknown before the first steps, because no worker trains on this");
  }

  @Test
  void fewerWorkersGetTheirOwnShardsUnlessTheUserNamedThem() throws IOException {
    String untuned = " --set tuning=off --set model.batch=8 --set model.recompute=false";
    long between = (megabytes(untuned) + megabytes(untuned + " --workers 1")) / 2;
    String limited = DRY + untuned + " --set compute.memory=" + between + "MB";
    assertThat(planned(limited)).contains("in 1 shard", ": more workers do not fit into memory");
    InProcessCli.Result refused = call(limited + " --workers 2");
    assertThat(refused.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(refused.err()).contains("of compute.memory); it would fit with --workers 1");
  }

  @Test
  void aWorkerThatIsAloneKeepsTheRoundsThatTheUserHasSetToTheirDefault() throws IOException {
    assertThat(planned(DRY + " --set compute.memory=1000GB --set local-steps.count=20"))
        .contains("20 local steps (by-cost)");
  }

  @Test
  void activationsAreRecomputedUnlessTheUserForbidsIt() throws IOException {
    String limited = DRY + " --set compute.memory=" + (megabytes("") - 1000) + "MB";
    assertThat(planned(limited)).contains("memory    is short, so activations are recomputed");
    assertThat(call(limited + " --set model.recompute=false").err())
        .contains("fit with --set model.recompute=true, or with --context ");
  }

  @Test
  void stagesGiveUpAChosenStashBeforeAnyOtherSaving() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'max_position_embeddings': 262144");
    String chat =
        "{'messages': [{'role': 'user', 'content': 'Tom has %d'}, {'role': 'assistant', 'content':"
            + " 'Lily has %<d'}]}";
    Files.write(
        dir.resolve("chats.jsonl"),
        IntStream.range(100, 140).mapToObj(i -> chat.formatted(i).replace('\'', '"')).toList());
    String chain =
        "--data @/chats.jsonl --model @/base --lora --device cpu --stages 2 --context 262144"
            + " --set model.batch=1";
    String stash = " --set stages.schedule=stash";
    long flushed = megabytesOf(chain + " --set stages.schedule=flush");
    long stashed = megabytesOf(chain + stash);
    String limited = chain + " --set compute.memory=" + (flushed + stashed) / 2 + "MB";

    assertThat(planned(chain)).contains("stages.schedule = stash").doesNotContain("is flush");
    assertThat(planned(limited))
        .contains("is short, so stages.schedule is flush", "adamw")
        .doesNotContain("nadam", "quantized");
    String invited = chain + " --set gateway.enabled=true";
    assertThat(planned(invited)).contains("stages.schedule = stash");
    assertThat(planned(invited + " --set data.pack-tokens=64"))
        .contains("of the nodes is unknown, so stages.schedule is flush");
    assertThat(call("train --dry-run " + limited + stash + " --set stages.micro-batch=1").err())
        .contains("2 stages need at least");
  }

  @Test
  void theChoiceIsTunedForAndRecordedAndAResumedRunKeepsIt() throws IOException {
    String out =
        run(
            "train --plain --data @/tiny.txt --out @/run --device cpu --tokens 64 --threads 2"
                + " --set model.gpt.layers=1 --set model.gpt.width=256 --set model.context=16"
                + " --set model.batch=1 --set evaluation.batches=1 --set evaluation.sample=0"
                + " --set channel.term=512KiB --set akka.loglevel=WARNING"
                + " --set akka.cluster.singleton.hand-over-retry-interval=200ms");
    assertThat(out).contains("muon at rate 0.01\n").doesNotContain("benchmark");
    RunConfig recorded = ConfigReader.recorded(dir.resolve("run/config.conf"));
    assertThat(recorded.workers().count()).isOne();
    assertThat(recorded.exchange().codec().name()).isEqualTo("none");
    assertThat(Summary.read(dir.resolve("run/summary.json")).estimatedMemoryBytes()).isPositive();
    String before = Files.readString(dir.resolve("run/config.conf"));
    assertThat(run("train --resume --dry-run --out @/run --threads 5"))
        .contains("  compute   1 worker with 5 threads\n", "  time      less than a minute\n");
    assertThat(dir.resolve("run/config.conf")).hasContent(before);

    // Nodes on slow links need what a run without any did not.
    assertOpenToNodes("train", "--resume", "--out", dir + "/run", "--set", "gateway.enabled=true");
  }

  @Test
  void aRunThatInvitesNodesHasLongRoundsOnlyWhileItIsAlone() throws IOException {
    assertOpenToNodes(
        (DRY + " --set gateway.enabled=true").replace("@", dir.toString()).split(" "));
  }

  @Test
  void aChainOfNodesHasLongRoundsWhileItIsAlone() throws IOException {
    String command = DRY.replace("@", dir.toString()) + " --stages 2 --set gateway.enabled=true";
    RunConfig config = configOf(false, command.split(" "));

    assertThat(config.source().getDouble("estafette.local-steps.share-alone")).isEqualTo(0.03);
  }

  private static RunConfig configOf(boolean local, String... command) throws IOException {
    TrainingOptions options =
        (TrainingOptions)
            Main.commandLine()
                .parseArgs(command)
                .subcommand()
                .commandSpec()
                .mixins()
                .get("options")
                .userObject();
    return new MachineSetup(
            FolderChoice.start(options, options.request()), local, false, 0, Facts.NONE)
        .run()
        .config();
  }

  private static void assertOpenToNodes(String... command) throws IOException {
    RunConfig config = configOf(true, command);
    assertThat(config.workers().count()).isOne();
    assertThat(config.exchange().codec().name()).isEqualTo("auto");
    assertThat(config.exchange().overlap()).isEqualTo(ExchangeSection.Overlap.AUTO);
    assertThat(config.source().getDouble("estafette.local-steps.share")).isEqualTo(0.3);
    assertThat(config.source().getDouble("estafette.local-steps.share-alone")).isEqualTo(0.03);
  }
}
