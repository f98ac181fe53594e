package org.estafette.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheEntry;
import org.estafette.cache.CacheKind;
import org.estafette.cache.UserCache;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.model.TinyFolders;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code estafette cache}, and the bound of a run. "@" is the test's folder. */
@Tag("system")
final class CacheCommandTest {
  @TempDir Path dir;
  private final Properties before = (Properties) System.getProperties().clone();

  @BeforeEach
  void useOwnFolders() {
    System.setProperty(UserCache.VARIABLE, dir.resolve("cache").toString());
    System.setProperty("HF_HUB_CACHE", dir.resolve("hub").toString());
  }

  @AfterEach
  void restore() {
    System.clearProperty(UserCache.VARIABLE);
    System.clearProperty("HF_HUB_CACHE");
    System.getProperties().compute(UserCache.PROGRAMS_PROPERTY, (key, _) -> before.get(key));
    UserCache.limit(Long.MAX_VALUE);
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

  private Path file(String name, int bytes) throws IOException {
    Files.createDirectories(dir.resolve(name).resolveSibling(""));
    return Files.write(dir.resolve(name), new byte[bytes]);
  }

  private Path base(int digit, int bytes) throws IOException {
    return file("cache/bases/" + String.valueOf(digit).repeat(32) + ".q4_0", bytes);
  }

  @Test
  void anEngineShouldStandOutsideOfTheBoundAndGoOnlyByName() throws IOException {
    Path library = file("cache/engines/torch-cu132-0123abcd/venv/lib/torch.so", 5000);
    Path mark = file("cache/engines/torch-cu132-0123abcd/complete", 0);
    Path base = base(1, 1000);
    UserCache.limit(2000);
    UserCache.get().trim(_ -> {});
    assertThat(base).exists();
    assertThat(run("cache"))
        .contains("the PyTorch engine, build cu132\n", "1 kB in the cache", "is not counted");
    run("cache clean");
    assertThat(base).doesNotExist();
    assertThat(library).exists();
    assertThat(run("cache clean engine")).contains("freed 5 kB");
    assertThat(mark.getParent()).doesNotExist();
  }

  @Test
  void aRunShouldKeepItsBaseAndTokensAndRemoveTheRestBeyondItsBound() throws IOException {
    Path old = base(1, 1000);
    TinyFolders.model(dir.resolve("base"), "'hidden_size': 32, 'intermediate_size': 64");
    Files.writeString(dir.resolve("text.txt"), "A robot liked to count.\n".repeat(200));
    run(
        "simulate --model @/base --data @/text.txt --tokens 32 --workers 1 --plain --rank 2"
            + " --base-format q8_0 --batch 1 --context 16 --set run.folder=@/runs"
            + " --set evaluation.batches=1 --set evaluation.sample=0 --set files.cache-size=1kB");

    assertThat(old).doesNotExist();
    JsonNode listing = new ObjectMapper().readTree(run("cache --json"));
    assertThat(listing.get("bound_bytes").asLong()).isEqualTo(1000);
    assertThat(listing.get("entries").findValuesAsText("what"))
        .containsExactlyInAnyOrder(
            dir.resolve("base") + " in q8_0", dir.resolve("text.txt").toString());
  }

  @Test
  void aDryRunShouldRemoveNothingAndLeaveTheBoundOfTheLastRun() throws IOException {
    Path old = base(1, 3000);
    Path bound = Files.writeString(file("cache/files/bound", 0), "2000");
    TinyFolders.model(dir.resolve("base"), "'hidden_size': 32, 'intermediate_size': 64");
    Files.writeString(dir.resolve("text.txt"), "A robot liked to count.\n".repeat(200));
    run(
        "train --dry-run --model @/base --data @/text.txt --tokens 32 --workers 1 --plain --rank 2"
            + " --base-format q8_0 --batch 1 --context 16 --set run.folder=@/runs"
            + " --set files.cache-size=1kB");

    assertThat(old).exists();
    assertThat(bound).hasContent("2000");
    UserCache.get().trim(_ -> {});
    assertThat(old).doesNotExist();
  }

  @Test
  void cleanShouldRemoveWhatIsNamedOrAllButNothingInUseNorOfTheHub() throws IOException {
    Path first = base(1, 2000);
    Path second = base(2, 3000);
    Path used = base(3, 4000);
    System.setProperty(UserCache.PROGRAMS_PROPERTY, dir.resolve("cache").toString());
    Path archive = file("cache/classes-app-jdk-25.jsa", 5000);
    Path model = file("hub/models--a--b/blobs/1", 6000);
    Cache.Claim claim = new Cache.Claim(new CacheEntry(CacheKind.BASE, used), 4000, "a\u001b[2Jb");
    Runnable release = UserCache.get().reserve(List.of(claim), _ -> {});
    assertThat(run("cache"))
        .containsPattern("33333333 +base +4 kB +in use +a\\\\u001b")
        .containsPattern("11111111 +base +2 kB +just now +a model in q4_0")
        .contains("14 kB in the cache", "6 kB from the Hub");

    InProcessCli.Result typo = call("cache clean 11111111 bases");
    assertThat(typo.status()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(typo.err()).contains("the cache has no bases", "nothing was removed");
    assertThat(run("cache clean 11111111 classes")).contains("freed 7 kB");
    assertThat(List.of(first, archive)).noneMatch(Files::exists);
    assertThat(second).exists();
    assertThat(call("cache clean 33333333").status()).isEqualTo(ExitStatus.REFUSED.code());

    JsonNode all = new ObjectMapper().readTree(run("cache clean --json"));
    assertThat(all.get("freed_bytes").asLong()).isEqualTo(3000);
    assertThat(all.at("/kept/0/reason").asText()).isEqualTo("in use");
    assertThat(List.of(used, model)).allMatch(Files::exists);
    release.run();
  }
}
