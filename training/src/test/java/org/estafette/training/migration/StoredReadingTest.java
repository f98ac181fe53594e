package org.estafette.training.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.CountedValidation;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.IndexedDataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.DataFiles;
import org.estafette.format.data.SampleFile;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.format.model.TinyFolders;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.Datasets;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Holds each version of {@code data.rules} and {@code data.chat-rules} to the digests that release
 * 0.8.0 has given for it. They are never recorded anew.
 */
class StoredReadingTest {
  @TempDir static Path inputs;
  @TempDir Path dir;

  @BeforeAll
  static void writeInputs() throws IOException {
    ReadingInputs.write(inputs);
  }

  /**
   * @param keys of the section data, where @ stands for the folder of the inputs
   */
  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/reading/digests.txt", delimiter = '|')
  void aStoredRunAndItsNodesShouldKeepTheirShardsAndTheirHeldOutData(String keys, String digests)
      throws IOException {
    RunConfig run = stored(keys);
    assertThat(digests(run)).isEqualTo(digests);
    RunConfig node = ConfigReader.joined(ConfigWriter.renderForNodes(run), Settings.NONE);
    assertThat(digests(node.with(copyOfData(run)))).as("on a node").isEqualTo(digests);
  }

  @Test
  void aResumeShouldKeepTheReadingWhateverItsFileSays() throws IOException {
    RunConfig run = stored("path=@book.txt rules=3");
    Path conf = Files.writeString(dir.resolve("config.conf"), ConfigWriter.render(run));
    Path file = Files.writeString(dir.resolve("a.conf"), "estafette.data.reading = \"\"");
    assertThat(digests(Request.of(file, Settings.NONE).resuming(conf).resolve()))
        .isEqualTo(digests(run));
  }

  @Test
  void aNewRunFromTheSettingsOfAStoredOneShouldReadAsUsual() throws IOException {
    RunConfig run = stored("path=@book.txt rules=3");
    Path copy = Files.writeString(dir.resolve("copy.conf"), ConfigWriter.render(run));
    assertThat(run.data().reading()).isNotEmpty();
    assertThat(ConfigReader.read(copy, Map.of()).data().reading()).isEmpty();
  }

  @Test
  void aStoredRunShouldKeepTheDefaultTemplateForChatsWithTools() throws IOException {
    Path model = TinyFolders.model(inputs.resolve("named"), "");
    String turns = "{% for m in messages %}{{ m.role }}: {{ m.content }}</s>{% endfor %}";
    Files.writeString(model.resolve("chat_template.jinja"), turns);
    String chat =
        "{'tools': [{'name': 'f'}], 'messages': [{'role': 'user', 'content': 'Tom %d?'}, {'role':"
            + " 'assistant', 'content': 'No.'}]}";
    Files.write(
        inputs.resolve("tools.jsonl"),
        IntStream.range(0, 30).mapToObj(i -> chat.formatted(i).replace('\'', '"')).toList());
    RunConfig run = stored("path=@tools.jsonl tokenizer=@named rules=8 chat-rules=4");
    String trained = digests(run);
    Path named = Files.createDirectory(model.resolve("additional_chat_templates"));
    Files.writeString(named.resolve("tool_use.jinja"), "{{ tools | tojson }}" + turns);
    assertThat(digests(run)).isEqualTo(trained);
    assertThat(digests(run.with(Settings.NONE.withDerived("data.reading", "", "as a new run"))))
        .isNotEqualTo(trained);
  }

  @Test
  void aUserShouldNotChooseAnotherSplit() {
    for (String key : List.of("data.rules", "data.chat-rules")) {
      assertThatThrownBy(() -> ConfigReader.read(null, Map.of(key, "3")))
          .hasMessageContainingAll(key, "remove it");
    }
    assertThatThrownBy(() -> ConfigReader.set(Map.of("data", "{reading = whole-documents}")))
        .hasMessageContainingAll("data.reading", "leave the key out");
  }

  @Test
  void aRunOfTheFirstReleaseShouldRefuseDataThatItCannotRead() throws IOException {
    RunConfig run = stored("path=[@book.txt,@other.txt]");
    assertThatThrownBy(() -> digests(run)).hasMessageContaining("has several paths of data");
  }

  private RunConfig stored(String keys) throws IOException {
    String data =
        keys.replace(' ', '\n')
            .replaceAll("@([\\w.]+)", ConfigUtil.quoteString(inputs + "/$1").replace("\\", "/"));
    String text =
        """
        estafette {
          seed = 3, tuning = off, workers.count = %d, model.context = %d
          shards.choice = least-visited
          run.folder = %s
          data { cache = %s, validation = 0.1, chat-date = "2026-01-01"
            %s
          }
        }
        """
            .formatted(
                keys.contains("json.parquet") ? 1 : 3,
                keys.contains("chat-rules") ? 192 : 32,
                ConfigUtil.quoteString(dir.resolve("runs").toString()),
                ConfigUtil.quoteString(dir.resolve("tokens").toString()),
                data);
    return ConfigReader.recorded(Files.writeString(dir.resolve("config.conf"), text));
  }

  /** A node has only the samples that the coordinator serves, and a cache of its own. */
  private Settings copyOfData(RunConfig run) throws IOException {
    Settings own = Settings.NONE.withDerived("data.cache", dir.resolve("node").toString(), "test");
    if (DataFiles.isStreamed(run.source().getString("estafette.data.stream"))) {
      return own;
    }
    Path copy = dir.resolve(SampleFile.NAME);
    SampleFile.write(Datasets.open(run, ReadProgress.NONE, _ -> {}), copy);
    return own.withDerived("data.path", copy.toString(), "test");
  }

  /** Those of the shards with the order of their steps, and of the held-out data. */
  private static String digests(RunConfig config) throws IOException {
    Dataset data = Datasets.open(config, ReadProgress.NONE, _ -> {});
    try {
      Batch.Tokens batch = (Batch.Tokens) data.newBatch(1);
      int training = data.tokenizer().vocabulary();
      for (int shard = 0; shard < data.shards(); shard++) {
        training = 31 * training + (int) data.shardTokens(shard);
        for (long step = 0; step < 20 + data.shardTokens(shard) / batch.length(); step++) {
          data.fill(batch, shard, step);
          training = hash(training, batch);
        }
        if (data instanceof IndexedDataset indexed) {
          for (long sample = 0; sample < indexed.samples(shard); sample++) {
            indexed.copySample(shard, sample, 0, batch, 0);
            training = hash(training, batch);
          }
        }
      }
      int heldOut = Double.hashCode(data.bytesPerToken());
      for (long step = 0; step < data.validationBatches(1); step++) {
        data.fillValidation(batch, step);
        heldOut = hash(heldOut, batch);
      }
      if (data instanceof CountedValidation counted && counted.validationTail().isPresent()) {
        heldOut = hash(heldOut, counted.validationTail().get());
      }
      return "%d %08x %08x".formatted(data.shards(), training, heldOut);
    } finally {
      StreamedCorpus.close(data);
    }
  }

  private static int hash(int before, Batch.Tokens batch) {
    return Arrays.hashCode(
        new int[] {before, Arrays.hashCode(batch.inputs()), Arrays.hashCode(batch.targets())});
  }
}
