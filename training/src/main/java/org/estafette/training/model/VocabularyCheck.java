package org.estafette.training.model;

import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;

/**
 * Checks that a pretrained model has a row for each token of the data. Its tokenizer may have more:
 * Gemma 3's ends with a token for images, and others were given one for padding.
 */
public final class VocabularyCheck {
  private VocabularyCheck() {}

  /** Refuses data with a token that has no row. Reads it only if the tokenizer has more tokens. */
  public static void check(RunConfig config, Dataset data, Consumer<Notice> notices) {
    String architecture = BaseSettings.architecture(config);
    if (architecture.isEmpty() || !config.model().kind().name().equals(PretrainedProvider.KIND)) {
      return;
    }
    int rows = ModelArchitecture.parse(architecture).vocabulary();
    Tokenizer tokenizer = data.tokenizer();
    if (tokenizer.vocabulary() <= rows) {
      return;
    }
    String sizes =
        Texts.format(
            "the tokenizer has %,d tokens, but the model has embeddings for %,d",
            tokenizer.vocabulary(), rows);
    List<Integer> surplus = IntStream.range(rows, tokenizer.vocabulary()).boxed().toList();
    List<Integer> lacking = surplus.stream().filter(used(data)::get).toList();
    if (lacking.isEmpty()) {
      notices.accept(
          Notice.note(
              sizes + "; the data does not use " + AdapterSettings.names(surplus, tokenizer)));
      return;
    }
    boolean own =
        List.of(config.model().init(), config.model().adapter())
                .contains(BaseSettings.tokenizer(config))
            || Set.copyOf(TokenizerFolder.addedTokens(tokenizer).values()).containsAll(surplus);
    throw new ConfigException(
        sizes
            + ", and the data uses "
            + AdapterSettings.names(lacking, tokenizer)
            + " (expected only tokens that have an embedding); "
            + (own
                ? "keep such tokens out of the data and the chat template, or add"
                    + " embeddings in Python with model.resize_token_embeddings(len(tokenizer))"
                    + " and save the model"
                : "use the model's own tokenizer"));
  }

  /** Refuses a prompt with a token that has no row. */
  public static void checkPrompt(int[] prompt, int rows, Tokenizer tokenizer) {
    List<Integer> lacking = IntStream.of(prompt).filter(t -> t >= rows).distinct().boxed().toList();
    if (!lacking.isEmpty()) {
      throw new ConfigException(
          "the prompt has "
              + AdapterSettings.names(lacking, tokenizer)
              + ", which only the tokenizer knows (expected tokens for which the model has"
              + " an embedding); keep such tokens out of the prompt and the chat template");
    }
  }

  private static BitSet used(Dataset data) {
    if (data instanceof TokenDataset text) {
      return text.usedTokens();
    }
    BitSet used = new BitSet();
    if (data instanceof ExampleDataset chats) {
      Stream.concat(chats.examples().training().stream(), chats.examples().validation().stream())
          .flatMapToInt(example -> IntStream.range(0, example.length()).map(example::token))
          .forEach(used::set);
    } else {
      // Other data cannot be searched, and may have any token that stands for text.
      IntStream.range(0, data.tokenizer().vocabulary())
          .filter(token -> !data.tokenizer().decode(token).isEmpty())
          .forEach(used::set);
    }
    return used;
  }
}
