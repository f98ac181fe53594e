package org.estafette.actor.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.estafette.actor.checkpoint.ModelExport;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.run.BaseSettings;
import org.estafette.format.model.GenerationConfig;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.Transformers;
import org.estafette.format.safetensors.Dtype;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code checkpoint export}: writes a folder that other programs can load. */
@Command(
    name = "export",
    description =
        "Writes a language model as a folder that transformers, llama.cpp's converter and others"
            + " load. Adapters are merged into the model.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Example:",
      "  estafette checkpoint export runs/run-20261120-190000 my-model --dtype bfloat16",
    })
final class ExportCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "MODEL",
      description = "A checkpoint, a run folder for its newest, a model's folder, or org/name.")
  Path path = Path.of("");

  @Parameters(index = "1", paramLabel = "DIR", description = "The new folder.")
  Path target = Path.of("");

  @Mixin BaseOption base = new BaseOption();

  @Option(
      names = "--dtype",
      paramLabel = "T",
      description =
          "float32, float16 or bfloat16. Default: the original model's type, float32 for a new"
              + " one.")
  @Nullable String dtype;

  @Override
  public Integer call() throws Exception {
    ModelFolder folder = StoredModel.open(path, base.folder);
    ModelArchitecture form = folder.form();
    String type = dtype == null ? originalDtype(folder) : dtype;
    Dtype written = dtype(type); // Fail before reading the weights, which can take minutes.
    Map<String, Object> config = form.content(type);
    Map<String, byte[]> tokenizer = Map.of();
    if (folder.hasTokenizer()) {
      tokenizer = folder.tokenizer().files();
    } else {
      System.err.println(
          "  caution   " + folder.path() + " has no tokenizer, so the export has none");
    }
    new ModelExport(
            form.layout(),
            folder.parameters(),
            Transformers.names(),
            config,
            GenerationConfig.complete(tokenizer, config))
        .write(target, written);
    System.out.println("  model     " + target + ", " + type);
    return ExitStatus.OK.code();
  }

  private static String originalDtype(ModelFolder folder) {
    String type = folder.form().dtype();
    // The checkpoints of release 1e0611e0 all say float32, but their run knows better.
    Path conf = folder.path().toAbsolutePath().normalize().resolve("../../config.conf").normalize();
    if (type.equals("float32")
        && !StoredModel.isExternal(folder.path())
        && Files.isRegularFile(conf)) {
      String begun = BaseSettings.architecture(ConfigReader.recorded(conf, Map.of()));
      type = begun.isEmpty() ? type : ModelArchitecture.parse(begun).dtype();
    }
    return type.equals("float16") || type.equals("bfloat16") ? type : "float32";
  }

  private static Dtype dtype(String name) {
    return switch (name) {
      case "float32" -> Dtype.F32;
      case "float16" -> Dtype.F16;
      case "bfloat16" -> Dtype.BF16;
      default ->
          throw new ConfigException("--dtype " + name + " (expected float32, float16 or bfloat16)");
    };
  }
}
