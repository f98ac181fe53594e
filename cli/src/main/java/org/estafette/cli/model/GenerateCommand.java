package org.estafette.cli.model;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.commons.io.function.Uncheck;
import org.estafette.actor.session.RecommendedModel;
import org.estafette.actor.session.StoredModel;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.GrowingStreamer;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.SlidingWindow;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.DocumentMarks;
import org.estafette.algorithm.tokenizer.TokenStream;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cli.options.BaseOption;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.process.ExitStatus;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.answer.AnswerStream;
import org.estafette.format.answer.ParsedAnswer;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.TransformersFiles;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.kernel.KernelWarmUp;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.platform.ConsoleInput;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.MappedModel;
import org.estafette.training.engine.torch.TorchDevices;
import org.estafette.training.engine.torch.TorchSearch;
import org.estafette.training.engine.torch.TorchText;
import org.estafette.training.machine.EngineChoice;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.model.TrainedTemplate;
import org.estafette.training.model.VocabularyCheck;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Generates text with a language model. */
@Command(
    name = "generate",
    description = "Continues a text with a language model, or chats with it.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette generate runs/run-20261120-190000 --prompt \"public class \"",
      "  estafette generate runs/run-20261120-190000 --tokens 500 --temperature 0.5",
      "  estafette generate runs/run-20261120-190000/best --chat",
      "  estafette generate HuggingFaceTB/SmolLM2-135M-Instruct --chat",
    })
public final class GenerateCommand implements Callable<Integer> {
  /** The default prompt of a byte-level model. */
  private static final String BYTE_PROMPT = "\n";

  @Parameters(
      paramLabel = "MODEL",
      description =
          "A checkpoint, a run folder for the one that its verdict recommends, a model's folder, or"
              + " org/name.")
  Path path = Path.of("");

  @Mixin BaseOption base = new BaseOption();

  @Mixin InferenceOptions inference = new InferenceOptions();

  @Option(
      names = "--prompt",
      paramLabel = "TEXT",
      description = "Text to continue. Default: none, or a line break for a byte-level model.")
  String prompt = "";

  @Option(names = "--chat", description = "Answer the prompt, or each input line if there is none.")
  boolean chat;

  @Option(
      names = "--system",
      paramLabel = "TEXT",
      description = "System message for --chat. Default: that of the chat template, if any.")
  String system = "";

  @Option(
      names = "--tokens",
      paramLabel = "N",
      description = "Maximum number of new tokens. Default: ${DEFAULT-VALUE}.")
  int tokens = 400;

  @Option(
      names = "--temperature",
      paramLabel = "T",
      description =
          "Sampling temperature; 0 always takes the likeliest token. Default: ${DEFAULT-VALUE}.")
  double temperature = 0.8;

  @Option(
      names = "--top-k",
      paramLabel = "K",
      description =
          "Only the K likeliest tokens are eligible; 0 for all. Default: ${DEFAULT-VALUE}.")
  int topK = 40;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(
      names = "--speed",
      description = "Print the weights' format, and the tokens per second, on standard error.")
  boolean speed;

  @Mixin
  ProvidedOptions<ModelPart.OfGenerate> parts = new ProvidedOptions<>(ModelPart.OfGenerate.class);

  @Override
  public Integer call() throws Exception {
    path = new RecommendedModel(path).orLast(GenerateCommand::tell);
    try (var _ = inference.begin();
        var _ = KernelWarmUp.ofGeneration(inference.given().orElse(WeightFormat.BFLOAT16));
        ModelPart part = ModelPart.chosen(parts.all(), path, base.folder)) {
      generate(part);
    }
    return ExitStatus.OK.code();
  }

  private void generate(ModelPart part) throws IOException {
    TypedValues.atLeast(0, "--tokens", tokens);
    TypedValues.atLeast(0, "--temperature", temperature);
    TypedValues.atLeast(0, "--top-k", topK);
    if (!chat && !system.isEmpty()) {
      throw new ConfigException("--system without --chat (expected both, or neither)");
    }
    ModelFolder folder = part.cut(part.open());
    Optional<Path> conf = StoredModel.runConfig(path);
    Tokenizer tokenizer =
        TransformersFiles.withStops(
            folder.form().content(), TrainedTemplate.tokenizer(folder, conf));
    int context = folder.form().positions();
    int room = context - Math.min(tokens, context / 4);
    Conversation conversation = chat ? new Conversation(tokenizer, system, room, System.err) : null;
    checkForm(conf, tokenizer);
    boolean bytes = tokenizer instanceof ByteTokenizer;
    String start = prompt.isEmpty() && bytes ? BYTE_PROMPT : prompt;
    int[] text = chat ? new int[0] : beginning(tokenizer, start);
    int rows = folder.form().vocabulary();
    VocabularyCheck.checkPrompt(text, rows, tokenizer);
    int seen = chat ? context : Math.clamp((long) text.length + tokens, 1, context);
    PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);

    try (LoadedModel model = new LoadedModel(seen, !bytes && !StoredModel.isFromScratch(path))) {
      if (part.byPrompt().isEmpty()) {
        model.load(folder);
      }
      if (conversation == null) {
        TextGenerator generator = model.generator(part, text);
        out.print(start);
        // A byte-level model continues past the end of a document.
        Set<Integer> stops = bytes ? Set.of() : tokenizer.stops();
        TokenStream stream = new TokenStream(tokenizer, text);
        complete(generator, seen, text, stops, new Printer(stream::next, stream::end, out));
      } else {
        AnswerParser parser = new AnswerParser(tokenizer);
        talk(
            conversation,
            input -> {
              VocabularyCheck.checkPrompt(input, rows, tokenizer);
              return answer(model.generator(part, input), seen, parser, input, out);
            },
            out);
      }
    }
    out.flush();
  }

  /** A model that is asked in another form than it has learned seems to have learned nothing. */
  private void checkForm(Optional<Path> conf, Tokenizer tokenizer) {
    if (!chat && TrainedTemplate.wasAllowed(conf) && ChatTokenizer.hasTemplate(tokenizer)) {
      tell(Notice.note("this model was trained on chats; add --chat to ask it that way"));
    }
  }

  /** The model on its device. One that depends on the prompt is loaded for the first prompt. */
  private final class LoadedModel implements AutoCloseable {

    private final int context;
    private final boolean pretrained;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private @Nullable TextGenerator generator;

    /** Closes the built-in model, which is replaced when a text outgrows it. */
    private Runnable closeSized = () -> {};

    LoadedModel(int context, boolean pretrained) {
      this.pretrained = pretrained;
      this.context = context;
    }

    void load(ModelFolder folder) throws IOException {
      // On a GPU, float32 would double the memory of a model that is stored in 16 bits.
      Processors asked = inference.processors(null);
      Processors exact = inference.processors(ComputePrecision.FLOAT32);
      boolean ours = !pretrained && folder.form().whyNotBuiltIn().isEmpty();
      EngineChoice choice = EngineChoice.of(asked, ours ? null : folder.form());
      if (choice.want() == EngineChoice.Want.NOT) {
        load(folder, WorkerDevices.open(exact, GenerateCommand::tell));
        return;
      }
      try (TorchSearch search = new TorchSearch(choice, asked, GenerateCommand::tell)) {
        Optional<TorchDevices> found = search.devices(false);
        if (found.isPresent()) {
          load(folder, found.get());
        } else {
          load(folder, search.builtIn(exact));
        }
      }
    }

    private void load(ModelFolder folder, TorchDevices devices) throws IOException {
      closers.push(devices::close);
      if (speed) {
        tell(Notice.of(Label.DEVICE, String.valueOf(devices.facts(1).get("device"))));
      }
      generator = inTorch(devices, map(folder));
    }

    private void load(ModelFolder folder, WorkerDevices devices) throws IOException {
      closers.push(devices::close);
      generator = builtIn(devices.of(0), map(folder));
    }

    private MappedModel map(ModelFolder folder) throws IOException {
      MappedModel weights = inference.map(folder);
      closers.push(weights::close);
      if (speed) {
        tell(Notice.of(Label.BASE, weights.describe()));
      }
      return weights;
    }

    private TextGenerator inTorch(TorchDevices devices, MappedModel weights) throws IOException {
      TorchText text =
          new TorchText(devices, weights, context, inference.threadCount(), GenerateCommand::tell);
      closers.push(text::close);
      return text.generator();
    }

    private TextGenerator builtIn(Device on, MappedModel weights) throws IOException {
      closers.push(() -> closeSized.run());
      Float32Vector parameters = weights.parameters();
      return new SlidingWindow(
          context, new GrowingStreamer(context, length -> sized(on, weights, parameters, length)));
    }

    private Generator sized(Device on, MappedModel weights, Float32Vector parameters, int length) {
      closeSized.run();
      closeSized = () -> {};
      LoraModel model = weights.create(on, weights.form().create(on, TextLimits.ofOneText(length)));
      closeSized = model::close;
      DeviceArena arena = on.allocate("adapters", model.layout().length());
      closeSized =
          () -> {
            arena.close();
            model.close();
          };
      DeviceVector adapters = arena.all().slice(0, model.layout().length());
      on.upload(parameters, adapters);
      return model.generator(adapters);
    }

    TextGenerator generator(ModelPart part, int[] text) {
      if (generator == null) {
        Uncheck.run(() -> load(part.byPrompt().orElseThrow().apply(text)));
      }
      return Objects.requireNonNull(generator);
    }

    @Override
    public void close() {
      closers.forEach(Runnable::run);
    }
  }

  private static void tell(Notice notice) {
    System.err.println(notice.indented());
  }

  private static int[] beginning(Tokenizer tokenizer, String start) {
    int[] text = new DocumentMarks(tokenizer).begun(tokenizer.encode(start));
    // Without a BOS token, a text starts after the EOS token of the previous one.
    return text.length == 0 ? tokenizer.end().stream().toArray() : text;
  }

  @SuppressWarnings("SystemConsoleNull") // null is possible if jdk.console names another provider
  private void talk(Conversation conversation, Conversation.Answer answer, PrintStream out)
      throws IOException {
    if (prompt.isEmpty()) {
      BufferedReader in = new BufferedReader(ConsoleInput.open());
      Console console = System.console();
      conversation.run(in, out, console != null && console.isTerminal(), answer);
    } else {
      conversation.send(prompt, answer);
    }
  }

  /** Streams an answer, and returns it as the chat's history keeps it. */
  private String answer(
      TextGenerator generator, int context, AnswerParser parser, int[] input, PrintStream out) {
    AnswerStream stream = new AnswerStream(parser, input);
    int[] written =
        complete(
            generator, context, input, parser.stops(), new Printer(stream::next, stream::end, out));
    ParsedAnswer answer = parser.parse(input, written);
    if (written.length == tokens) {
      tell(Notice.caution("the answer was cut off; --tokens sets the limit"));
    } else if (answer.result().isEmpty()) {
      tell(Notice.caution("the answer is empty: the model has ended its turn without a text"));
    }
    return answer.content();
  }

  /** Streams the continuation of a text, followed by a line break, and returns its tokens. */
  private int[] complete(
      TextGenerator generator, int context, int[] text, Set<Integer> stops, Printer printer) {
    int read = Math.min(text.length, context);
    if (read < text.length) {
      tell(
          Notice.caution(
              Texts.format(
                  "the prompt has %,d tokens, and the model's context %,d: it reads only the"
                      + " end",
                  text.length, context)));
    }
    GenerationSpeed timed = new GenerationSpeed(read, System::nanoTime);
    int[] answer =
        generator.generate(
            text,
            tokens,
            new Sampling(temperature, topK, seed),
            stops,
            token -> {
              timed.onToken();
              printer.print(token);
            });
    printer.end();
    if (chat && read == text.length && read + answer.length > context) {
      tell(
          Notice.caution(
              "prompt and answer exceeded the context, so the model no longer saw the"
                  + " prompt's beginning"));
    }
    if (speed) {
      System.err.println("  speed     " + timed.describe());
    }
    return answer;
  }

  /** Prints tokens as soon as their text is known. */
  private record Printer(IntFunction<String> text, Supplier<String> rest, PrintStream out) {
    void print(int token) {
      out.print(text.apply(token));
      out.flush();
    }

    void end() {
      out.println(rest.get());
      out.flush();
    }
  }
}
