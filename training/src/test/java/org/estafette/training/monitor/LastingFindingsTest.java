package org.estafette.training.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.format.data.TextProvider;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LastingFindingsTest {
  @TempDir Path dir;

  private Dataset open(Path file) {
    TextProvider provider = new TextProvider();
    Map<String, Object> options = Map.of("stream", "on", "cache", dir.resolve("c").toString());

    return provider.open(
        new DatasetRequest(
            Map.of("path", file.toString()),
            1,
            8,
            1,
            new Partition.Iid(),
            OptionValues.of(provider.methodInfo().options(), options),
            ReadProgress.NONE,
            _ -> {},
            false,
            dir.resolve("runs").toString(),
            Batching.DEFAULT));
  }

  @Test
  void theFaultsOfAStreamedTextShouldAddUpOverResumes() throws IOException {
    String line = "{\"text\": \"a short document\"}\n";
    Path file = Files.writeString(dir.resolve("a.jsonl"), "{\"te\n" + line.repeat(100));
    RunFolder folder = RunFolder.createAt(dir.resolve("run"));
    for (int start = 1; start <= 2; start++) {
      StreamedText text = (StreamedText) open(file);
      LastingFindings findings = new LastingFindings();
      findings.keepIn(folder);
      findings.follow(text);
      text.corpus().fellShort(0, 8);
      text.corpus().fellShort(0, 8);
      assertThat(findings.all())
          .extracting(Verdict.Finding::kind)
          .containsExactly("data-left-out", "data-repeated");
      assertThat(folder.path().resolve("findings.json"))
          .content()
          .contains("a.jsonl: 1 broken line of 5 bytes", "about " + 16 * start + " tokens");
      StreamedCorpus.close(text);
    }
  }
}
