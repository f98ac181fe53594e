package org.estafette.cli.model;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.estafette.actor.session.RecommendedModel;
import org.estafette.actor.session.StoredModel;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cli.options.BaseOption;
import org.estafette.cli.options.ProvidedOptions;
import org.estafette.cli.print.JoinLines;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.ModelFileException;
import org.estafette.format.gguf.GgufModel;
import org.estafette.format.gguf.GgufType;
import org.estafette.format.gguf.NeedsConverterException;
import org.estafette.format.model.BaseFormat;
import org.estafette.format.model.BaseWeights;
import org.estafette.format.model.HubModel;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.ModelTerms;
import org.estafette.format.model.ProcessorFiles;
import org.estafette.format.model.TransformersFiles;
import org.estafette.format.safetensors.Dtype;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.tokenizer.ChatTemplates;
import org.estafette.format.tokenizer.PortableTokenizer;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.GgufExport;
import org.estafette.training.checkpoint.ModelExport;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.model.TrainedTemplate;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code checkpoint export}: writes a folder or a GGUF file that other programs can load. */
@Command(
    name = "export",
    description =
        "Writes a language model as a folder for transformers, or as a GGUF file for llama.cpp and"
            + " Ollama. Adapters are merged into the model.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette checkpoint export runs/run-20261120-190000 my-model --dtype bfloat16",
      "  estafette checkpoint export runs/run-20261120-190000 my.gguf --dtype q8_0",
    })
public final class ExportCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "MODEL",
      description =
          "A checkpoint, a run folder for the one that its verdict recommends, a model's folder, or"
              + " org/name.")
  Path path = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "TARGET",
      description = "The new folder, or a file that ends in .gguf.")
  Path target = Path.of("");

  @Mixin BaseOption base = new BaseOption();

  @Option(
      names = "--dtype",
      paramLabel = "T",
      description =
          "Type of the weights: f32, f16 or bf16 (or float32, float16, bfloat16), and for GGUF also"
              + " q8_0 or q4_0. Default: f16 for GGUF; for a folder the original model's type, f32"
              + " for a new one; f32 if that type would round a part of the fine-tune away.")
  @Nullable String dtype;

  @Mixin
  ProvidedOptions<ModelPart.OfExport> parts = new ProvidedOptions<>(ModelPart.OfExport.class);

  @Option(
      names = "--long-context",
      description =
          "For GGUF: keep the model's whole context, even where llama.cpp then computes it"
              + " differently.")
  boolean longContext;

  @Override
  public Integer call() throws Exception {
    path = new RecommendedModel(path).orRefuse(ExportCommand::tell);
    try (var _ = ComputeThreads.use(ConfiguredThreads.processors());
        ModelPart part = ModelPart.chosen(parts.all(), path, base.folder)) {
      if (target.toString().toLowerCase(Locale.ROOT).endsWith(".gguf")) {
        writeGguf(part);
      } else if (longContext) {
        throw new ConfigException(
            "--long-context with the folder " + target + " (expected a file that ends in .gguf)");
      } else {
        writeFolder(part);
      }
    }
    return ExitStatus.OK.code();
  }

  private static void tell(Notice notice) {
    System.err.println(notice.indented());
  }

  private static void caution(String text) {
    tell(Notice.caution(text));
  }

  private ExportType typeOf(ModelFolder full, @Nullable WeightFormat named, WeightFormat usual)
      throws IOException {
    ExportType type = ExportType.choose(path, full, named, usual);
    Optional.ofNullable(type.notice()).ifPresent(ExportCommand::tell);
    return type;
  }

  /** The tokenizer with the template that the model was trained with. */
  private Tokenizer tokenizerOf(ModelFolder folder) throws IOException {
    Tokenizer tokenizer = TrainedTemplate.tokenizer(folder, StoredModel.runConfig(path));
    if (ChatTemplates.joins(tokenizer)) {
      tell(
          Notice.note(
              "the model was trained without a chat template, so the export's passes prompts on as"
                  + " they are"));
    }
    return tokenizer;
  }

  private void writeGguf(ModelPart part) throws IOException {
    WeightFormat named = dtype == null ? null : ggufType(dtype).format();
    GgufExport export = new GgufExport(target);
    ModelFolder opened = part.open();
    // A quantized base would round back to itself in its own type, and lose the adapter. The
    // original weights round to that same base, but keep the adapter's change on average.
    boolean again =
        named != null && named.block() > 1 && BaseFormat.of(opened).equals(Optional.of(named));
    ModelFolder full = again ? opened : opened.asTrained();
    ModelFolder folder = part.cut(full);
    ExportType chosenType = typeOf(full, named, WeightFormat.FLOAT16);
    GgufType type = GgufType.of(chosenType.format());
    Tokenizer tokenizer = tokenizerOf(folder);
    Optional<Path> conf = StoredModel.runConfig(path);
    boolean chats = conf.isEmpty() || TrainedTemplate.wasAllowed(conf);
    GgufModel model;
    try {
      model = GgufModel.of(folder, tokenizer, type, longContext, chats);
    } catch (NeedsConverterException e) {
      throw needsConverter(type, e);
    }
    model.cautions().forEach(ExportCommand::caution);
    ModelCard card = new ModelCard(path, full, part.name(), chosenType, ExportCommand::caution);
    Map<String, Path> beside = export.write(model, card.text(stem(), tokenizer), card.terms());
    Optional<String> obstacle = model.whyNotForOllama();
    Path modelfile = target.resolveSibling(GgufExport.MODELFILE);
    if (obstacle.isPresent()) {
      tell(Notice.note("there is no Modelfile, so use llama-server: " + obstacle.get()));
    } else if (!modelfile.equals(beside.get(GgufExport.MODELFILE))) {
      caution(modelfile + " has other content and was left as it is");
    }
    System.out.printf(
        Locale.ROOT, "  model     %s, %s, %,.1f MB%n", target, type, Files.size(target) / 1e6);
    beside.forEach((name, file) ->
        System.out.println(
            switch (name) {
              case GgufExport.MODELFILE -> "  ollama    " + file;
              case ModelTerms.CARD -> "  card      " + file;
              default -> "  licence   " + file;
            }));
  }

  /** The target without its ending. */
  private Path stem() {
    return Path.of(target.toString().replaceFirst("(?i)\\.gguf$", ""));
  }

  /** The refusal with the commands by which llama.cpp's converter makes the file. */
  private ModelFileException needsConverter(GgufType type, NeedsConverterException cause) {
    // The converter has no q4_0.
    boolean twice = type == GgufType.Q4_0;
    String folder = JoinLines.quoted(stem().toAbsolutePath().toString());
    String file = JoinLines.quoted(target.toAbsolutePath().toString());
    String first = twice ? JoinLines.quoted(stem().toAbsolutePath() + "-f16.gguf") : file;
    String why = PlainText.line(String.valueOf(cause.getMessage()), PlainText.REASON);
    String quantize = twice ? " && llama-quantize " + first + " " + file + " q4_0" : "";
    return new ModelFileException(
        Texts.format(
            "%s cannot become a GGUF file here: %s; export it to the folder %s, and run in a"
                + " checkout of llama.cpp: python convert_hf_to_gguf.py %s --outtype %s --outfile"
                + " %s%s",
            path, why, folder, folder, twice ? GgufType.F16 : type, first, quantize),
        cause);
  }

  private void writeFolder(ModelPart part) throws IOException {
    WeightFormat named = dtype == null ? null : folderType(dtype);
    Optional<ModelExport> bare = part.bareWeights();
    if (bare.isPresent()) {
      WeightFormat format = named == null ? WeightFormat.FLOAT32 : named;
      bare.get().write(target, dtype(format));
      System.out.println("  model     " + target + ", " + format);
      return;
    }
    ModelFolder full = part.open().asTrained();
    ModelFolder folder = part.cut(full);
    ModelArchitecture form = folder.form();
    Tokenizer tokenizer = null;
    if (folder.hasTokenizer()) {
      tokenizer = tokenizerOf(folder);
      checkTokens(tokenizer, form);
    } else {
      caution(folder.path() + " has no tokenizer, so the export has none");
    }
    ExportType type = typeOf(full, named, originalType(folder));
    Map<String, Object> config = form.content(type.format().toString());
    TransformersFiles beside =
        tokenizer == null ? TransformersFiles.of(config) : TransformersFiles.of(config, tokenizer);
    Map<String, byte[]> files = new TreeMap<>(beside.files());
    ModelCard card = new ModelCard(path, full, part.name(), type, ExportCommand::caution);
    files.put(ModelTerms.CARD, card.text(target, tokenizer).getBytes(StandardCharsets.UTF_8));
    files.putAll(card.terms().files());
    if (form.isMultimodal()) {
      files.putAll(processorOf(folder));
    }
    // Most tensors of such a model have no adapter, and one may have billions of weights.
    Map<String, StoredMatrix> copied =
        form.whyNotBuiltIn().isEmpty()
            ? Map.of()
            : BaseWeights.merged(folder, form.layout(), Set.of()).copiedIn(type.format());
    SafetensorsWriter.Values tensors = tensorsOf(folder, copied.keySet());
    new ModelExport(form.layout(), tensors, copied, form.savedNames(), beside.config(), files)
        .write(target, dtype(type.format()));
    System.out.println("  model     " + target + ", " + type.format());
  }

  /** No file of a folder can keep transformers from overruling a tokenizer by the model's type. */
  private void checkTokens(Tokenizer tokenizer, ModelArchitecture form) throws ModelFileException {
    if (!PortableTokenizer.keepsTokensBeside(tokenizer, form.type())) {
      throw ModelFileException.formatted(
          "%s was trained on other tokens than Transformers finds beside a model of the type"
              + " %s, whose rules for splitting text it applies to every tokenizer (expected"
              + " the same tokens); export a GGUF file, which keeps the trained tokens, or"
              + " train it further in a new run with --model %s, which takes those of"
              + " Transformers",
          path, form.type(), path);
    }
  }

  /** Reads each tensor into the same memory, with its adapter merged into the original weights. */
  private static SafetensorsWriter.Values tensorsOf(ModelFolder folder, Set<String> copied) {
    long largest =
        folder.form().layout().tensors().stream()
            .filter(t -> !copied.contains(t.name()))
            .mapToLong(TensorSpec::size)
            .max()
            .orElse(1);
    Float32Vector buffer = Float32Vector.allocate(largest);
    return tensor -> {
      folder.readTensor(tensor, buffer);
      return buffer.view(new TensorSpec(tensor.name(), tensor.shape(), 0));
    };
  }

  /** Training leaves them alone, so they are those of the model that it began with. */
  private static Map<String, byte[]> processorOf(ModelFolder folder) throws IOException {
    if (folder.adapters() != null) {
      return processorOf(folder.adapters().base());
    }
    Path original = runOf(folder).map(run -> Path.of(run.model().init())).orElse(folder.path());
    Path found = HubModel.cachedFolder(original);
    Map<String, byte[]> files = found == null ? Map.of() : ProcessorFiles.in(found);
    if (files.isEmpty()) {
      caution(
          "found no processor_config.json or preprocessor_config.json in "
              + original
              + "; copy them from the published model if the export is to read more than text");
    }
    return files;
  }

  /** The configuration of the run in whose folder a checkpoint is. */
  private static Optional<RunConfig> runOf(ModelFolder folder) {
    Path conf = RunFolder.ofCheckpoint(folder.path()).config();
    return !StoredModel.isExternal(folder.path()) && Files.isRegularFile(conf)
        ? Optional.of(ConfigReader.recorded(conf))
        : Optional.empty();
  }

  private static WeightFormat originalType(ModelFolder folder) {
    return switch (folder.form().dtype()) {
      case "float16" -> WeightFormat.FLOAT16;
      case "bfloat16" -> WeightFormat.BFLOAT16;
      default -> WeightFormat.FLOAT32;
    };
  }

  /** The name of a type in transformers, which may be given as in llama.cpp. */
  private static String fullName(String type) {
    return type.toLowerCase(Locale.ROOT).replaceFirst("^(b?)f(16|32)$", "$1float$2");
  }

  private static GgufType ggufType(String name) {
    for (GgufType type : GgufType.values()) {
      if (fullName(type.toString()).equals(fullName(name))) {
        return type;
      }
    }
    throw new ConfigException(
        "--dtype "
            + name
            + " (expected f32, f16, bf16, q8_0 or q4_0); llama-quantize makes the other types from"
            + " a file in f16");
  }

  private static Dtype dtype(WeightFormat format) {
    return switch (format) {
      case FLOAT16 -> Dtype.F16;
      case BFLOAT16 -> Dtype.BF16;
      default -> Dtype.F32;
    };
  }

  private static WeightFormat folderType(String name) {
    return switch (fullName(name)) {
      case "float32" -> WeightFormat.FLOAT32;
      case "float16" -> WeightFormat.FLOAT16;
      case "bfloat16" -> WeightFormat.BFLOAT16;
      default ->
          throw new ConfigException(
              "--dtype "
                  + name
                  + " (expected float32, float16 or bfloat16); only a file that ends in .gguf can"
                  + " be quantized");
    };
  }
}
