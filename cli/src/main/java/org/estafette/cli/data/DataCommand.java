package org.estafette.cli.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.cli.options.BaseOption;
import org.estafette.cli.options.ChatOptions;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.print.ReadProgressPrinter;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.progress.ProgressDisplay;
import org.estafette.cli.train.TrainingOptions;
import org.estafette.format.chat.ChatTally;
import org.estafette.format.chat.EncodedRecord;
import org.estafette.format.chat.EncodedRecord.Fate;
import org.estafette.format.data.chat.ChatData;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.Datasets;
import org.estafette.training.model.ChatSettings;
import org.estafette.training.model.DataSettings;
import org.estafette.training.model.FoundSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code estafette data}: looks at data without training on it. */
@Command(
    name = "data",
    description = "Shows training data as a model sees it.",
    mixinStandardHelpOptions = true,
    subcommands = DataCommand.Show.class,
    synopsisSubcommandLabel = "COMMAND",
    footer = {"", "Example:", DataCommand.EXAMPLE})
public final class DataCommand {
  static final String EXAMPLE = "  estafette data show --model Qwen/Qwen3-0.6B --data chats.jsonl";

  private DataCommand() {}

  @Command(
      name = "show",
      description = {
        "Prints examples as the model sees them, with the tokens that count in the loss marked.",
        "It checks every record, and loads no weights."
      },
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", EXAMPLE})
  static final class Show implements Callable<Integer> {
    @Option(
        names = "--data",
        paramLabel = "PATH",
        required = true,
        description = "Chats or text, as for `train`; may be repeated.")
    List<String> data = List.of();

    @Option(
        names = "--model",
        paramLabel = "MODEL",
        description = "The model whose tokenizer and chat template are used.")
    @Nullable Path model;

    @Mixin BaseOption base = new BaseOption();

    @Option(
        names = "--tokenizer",
        paramLabel = "PATH",
        description = "A tokenizer, as for `train`. Default: that of --model, or else bytes.")
    @Nullable Path tokenizer;

    @Mixin ChatOptions chats = new ChatOptions();

    @Option(
        names = "--context",
        paramLabel = "N",
        description = "Tokens to which examples are cut. Default: what `train` would choose.")
    @Nullable Integer context;

    @Option(
        names = {"-n", "--count"},
        paramLabel = "N",
        description = "Number of records to print. Default: ${DEFAULT-VALUE}.")
    int count = 3;

    @Option(
        names = "--set",
        paramLabel = "key=value",
        description = "Sets a configuration key; may be repeated.")
    List<String> set = List.of();

    @Option(names = "--plain", description = "No colours.")
    boolean plain;

    @Option(names = "--json", description = "Print JSON, with tokens and masks.")
    boolean json;

    @Override
    public Integer call() throws IOException {
      TypedValues.atLeast(0, "--count", count);
      RunConfig config = config();
      PrintStream notes = json ? System.err : System.out;
      ReadProgressPrinter progress = new ReadProgressPrinter(System.err, plain);
      // Data that holds no chats is opened twice.
      Consumer<Notice> once = Notices.once(Notices.printer(notes));
      try (ChatData found = ChatSettings.open(config, false, progress, once).orElse(null)) {
        if (found != null) {
          showChats(found, config.model().context());
        } else {
          showText(Datasets.open(config, progress, once));
        }
      } catch (IllegalArgumentException e) {
        throw new ConfigException(String.valueOf(e.getMessage()), e);
      }
      return ExitStatus.OK.code();
    }

    /** The configuration that {@code train} would have. */
    private RunConfig config() throws IOException {
      TrainingOptions options = new TrainingOptions();
      options.data = data;
      options.model = model;
      options.base = base;
      options.tokenizer = tokenizer;
      options.chats = chats;
      options.set = set;
      if (context != null) {
        TypedValues.atLeast(2, "--context", context);
      }
      Request request = options.request();
      request =
          request.withGiven(request.given().withOption("--context", ChatSettings.CONTEXT, context));
      if (model != null) {
        request = options.withModel(request);
      }
      request = FoundSettings.withStreaming(request);
      return FoundSettings.ofData(request.withFound(DataSettings.commits(request.resolve())))
          .resolve();
    }

    private void showChats(ChatData found, int length) throws IOException {
      List<EncodedRecord> shown = new ArrayList<>();
      Set<Fate> seen = EnumSet.of(Fate.WHOLE);
      // Beside the first records, one of each kind that is cut or left out.
      ChatTally tally =
          found.inspect(record -> {
            boolean newKind = seen.add(record.fate(length));
            if (shown.size() < count || (newKind && count > 0 && !json)) {
              shown.add(record);
            }
          });
      ExamplePrinter printer =
          new ExamplePrinter(found.tokenizer(), length, !plain && ProgressDisplay.hasColours());
      if (json) {
        ObjectNode all = summary(tally, length);
        ArrayNode examples = all.putArray("examples");
        shown.forEach(record -> printer.addTo(examples, record));
        System.out.println(all);
        return;
      }
      System.out.printf(
          Locale.ROOT,
          "  examples  %,d, with %,d tokens, of which %,d count: those in [[ ]]%n  lengths   %,d to"
              + " %,d tokens, median %,d; the context is %,d, so %,d are cut and %,d left out%n",
          tally.records(),
          tally.tokens(),
          tally.counted(),
          tally.length(0),
          tally.length(1),
          tally.length(0.5),
          length,
          tally.count(Fate.CUT),
          tally.count(Fate.TOO_LONG) + tally.count(Fate.ALIKE));
      shown.forEach(record -> printer.print(record, System.out));
    }

    private static ObjectNode summary(ChatTally tally, int length) {
      return JsonNodeFactory.instance
          .objectNode()
          .put("kind", "chats")
          .put("context", length)
          .put("records", tally.sources())
          .put("tokens", tally.tokens())
          .put("counted_tokens", tally.counted())
          .put("shortest", tally.length(0))
          .put("median", tally.length(0.5))
          .put("longest", tally.length(1))
          .put("cut", tally.count(Fate.CUT))
          .put("too_long", tally.count(Fate.TOO_LONG))
          .put("alike", tally.count(Fate.ALIKE))
          .put("nothing_to_learn", tally.count(Fate.NOTHING_TO_LEARN));
    }

    private void showText(Dataset dataset) {
      if (!(dataset.newBatch(1) instanceof Batch.Tokens batch)) {
        throw new ConfigException("data show with other data than chats or text");
      }
      ObjectNode all = JsonNodeFactory.instance.objectNode().put("kind", "text");
      ArrayNode windows = all.put("context", batch.length()).putArray("examples");
      StringBuilder text = new StringBuilder();
      for (int step = 0; step < count; step++) {
        dataset.fill(batch, 0, step);
        String window = dataset.tokenizer().decode(batch.inputs());
        ArrayNode tokens = windows.addObject().put("text", window).putArray("tokens");
        for (int token : batch.inputs()) {
          tokens.add(token);
        }
        text.append("\nwindow ").append(step + 1).append('\n');
        text.append(ExamplePrinter.lines(window).indent(4));
      }
      if (json) {
        System.out.println(all);
      } else {
        System.out.printf(
            Locale.ROOT,
            "  data      %s%n  text      no chats: it is read in windows of %,d tokens, and every"
                + " token counts%n%s",
            dataset,
            batch.length(),
            text);
      }
    }
  }
}
