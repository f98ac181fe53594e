package org.estafette.cli.data;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.cli.print.ReadProgressPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.data.corpus.TextReader;
import org.estafette.format.tokenizer.BpeTrainer;
import org.estafette.format.tokenizer.WordCounts;
import org.estafette.notice.Notices;
import org.estafette.training.config.setting.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code estafette tokenizer}: tokenizers for models trained from scratch. */
@Command(
    name = "tokenizer",
    description = "Creates a tokenizer for training a language model from scratch.",
    mixinStandardHelpOptions = true,
    subcommands = TokenizerCommand.Train.class,
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Example:",
      "  estafette tokenizer train --data stories --size 8192 --out stories-tokenizer",
    })
public final class TokenizerCommand {
  private TokenizerCommand() {}

  @Command(
      name = "train",
      description = {
        "Trains a byte-level BPE vocabulary on a text.",
        "Hugging Face's libraries can load the result, too."
      },
      mixinStandardHelpOptions = true,
      footer = {
        "",
        "Example:",
        "  estafette tokenizer train --data stories --size 8192 --out stories-tokenizer",
        "  estafette train --data stories --tokenizer stories-tokenizer",
      })
  static final class Train implements Callable<Integer> {
    @Option(
        names = "--data",
        paramLabel = "PATH",
        required = true,
        description = "Text in the formats that `train` reads.")
    Path data = Path.of("");

    @Option(
        names = "--field",
        paramLabel = "NAME",
        description = "The text field of JSON lines and Parquet files.")
    String field = "text";

    @Option(
        names = "--size",
        paramLabel = "N",
        description = "Number of tokens. Default: ${DEFAULT-VALUE}.")
    int size = 8192;

    @Option(
        names = "--out",
        paramLabel = "DIR",
        description = "Folder for the files. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("tokenizer");

    @Override
    public Integer call() throws Exception {
      if (Files.exists(out.resolve("tokenizer.json"))) {
        throw new ConfigException("--out " + out + " (expected a folder without a tokenizer.json)");
      }
      WordCounts words = new WordCounts();
      TextReader.read(data, field, new ReadProgressPrinter(System.out, false), words::add)
          .forEach(Notices.printer(System.out));
      Map<String, byte[]> files;
      try {
        files = BpeTrainer.train(words, size);
      } catch (IllegalArgumentException e) {
        throw new ConfigException("--" + e.getMessage());
      }
      Files.createDirectories(out);
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        Files.write(out.resolve(file.getKey()), file.getValue());
      }
      int vocabulary = Tokenizers.of(files).vocabulary();
      System.out.printf(
          Locale.ROOT,
          "%s: %,d tokens, trained on %,d bytes of text%s%n",
          out,
          vocabulary,
          words.bytes(),
          vocabulary < size ? "; no other pair occurs twice in it" : "");
      return ExitStatus.OK.code();
    }
  }
}
